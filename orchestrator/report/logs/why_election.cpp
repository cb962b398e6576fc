// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <optional>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/logs/filter.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/story.h"
#include "orchestrator/report/logs/tenures.h"
#include "orchestrator/report/logs/why_parts.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using evidence::NodeEvent;

class Election {
 public:
  Election(raft::Term term, bool has_votes, const Layout& layout)
      : term_(term), has_votes_(has_votes), story_(layout) {}

  void on_event(const LogEvent& event) {
    if (const auto* node = std::get_if<const NodeEvent*>(&event)) {
      visit(event, **node);
    } else if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event)) {
      visit(event, **fault);
    } else if (const auto* network = std::get_if<const evidence::NetworkEvent*>(&event)) {
      const auto* message = std::get_if<evidence::MessageEvent>(&(*network)->detail);
      if (message && is_hindered_vote(*message)) story_.add(event, narrator_);
    }
    tenures_.on_event(event, narrator_.since_start(event));
    read_[where_of(event).file] = where_of(event).line;
    narrator_.on_event(event);
  }

  // The files that have fewer lines than the run has written.
  std::vector<std::string> short_logs() {
    std::vector<std::string> names;
    for (const auto& [name, lines] : closed_.lines) {
      const auto file = evidence::file_from(name);
      if (file && *file != evidence::Where::kHistory && read_[*file] < lines) names.push_back(name);
    }
    return names;
  }
  bool found() const { return !story_.empty(); }
  raft::Term last_term() const { return last_term_; }
  Answer answer() {
    if (before_ && before_->step_down) story_.add(*before_->step_down, before_->step_down_line);
    const std::vector<Tenure>& all = tenures_.all();
    const auto tenure = std::ranges::find_if(all, [this](const Tenure& one) {
      return before_ && one.node == before_->node && one.term == before_->term;
    });
    const std::vector<Answer::Line> events = story_.events();
    // After a lost election, the old leader may have gone on for any time.
    const bool has_ended = tenure != all.end() && tenure->to &&
                           *tenure->to <= (winner_ ? won_at_ : events.back().line.at);
    const auto add_facts = [&](proxy::JsonLine& json) {
      json.field("term", term_.value);
      if (winner_) {
        json.field("winner", node::node_name(*winner_))
            .field("won_at", squall::in_seconds(won_at_));
        json.array("votes", quorum_, [](raft::NodeId id) { return node::node_name(id); });
      }
      if (tenure == all.end()) return;
      tenure->add_fields(json.begin_object("before"));
      json.end_object();
    };
    return {.summary = summary() + (has_ended ? tenure->circumstances() : ""),
            .facts = facts_of(add_facts),
            .events = events};
  }

 private:
  struct Leader {
    raft::NodeId node;
    raft::Term term;
    raft::Duration since{};
    std::string end;  // how its time ended; empty while it leads
    std::optional<LogLine> step_down{};
    evidence::Where step_down_line{};
  };

  void visit(const LogEvent& event, const evidence::FaultEvent& fault) {
    if (const auto* closed = std::get_if<evidence::LogsClosed>(&fault.detail)) closed_ = *closed;
    const auto* step = std::get_if<evidence::StepFired>(&fault.detail);
    if (topic_of(fault) != Topic::fault && (step == nullptr || !step->moves_leader)) return;
    const auto* exited = std::get_if<evidence::NodeExited>(&fault.detail);
    const auto* killed = std::get_if<evidence::NodeKilled>(&fault.detail);
    const raft::NodeId node = exited ? exited->node : killed ? killed->node : raft::NodeId{};
    if (before_ && before_->end.empty() && node == before_->node && !winner_) {
      const char* const how = !killed                                       ? "ended unexpectedly"
                              : killed->how == node::ProcessEnd::terminated ? "was terminated"
                              : killed->how == node::ProcessEnd::power_lost ? "lost power"
                                                                            : "was killed";
      before_->end = fmt::format("It {} at {}.", how, clock_text(narrator_.since_start(event)));
    }
    if (!winner_) story_.add_context(event, narrator_);
  }

  void visit(const LogEvent& event, const NodeEvent& node_event) {
    if (const auto* wire = std::get_if<evidence::OnWire>(&node_event.detail))
      return visit(event, node_event.node, *wire);
    note_resignation(event, node_event);
    // A poll tells later and less than the messages.
    if (has_messages_) return;
    last_term_ = std::max(last_term_, node_event.term);
    const auto* changed = std::get_if<evidence::RoleChanged>(&node_event.detail);
    if (changed) {
      const bool asks =
          node_event.role == raft::Role::pre_candidate && node_event.term.next() == term_;
      campaigns_[node_event.node] =
          asks || (node_event.role == raft::Role::candidate && node_event.term == term_);
    }
    if (changed && before_ && before_->end.empty() && node_event.node == before_->node &&
        changed->from_role == raft::Role::leader && changed->reason != "unanswered" &&
        changed->reason != "answered") {
      before_->end =
          fmt::format("It stepped down at {}: {}.", clock_text(narrator_.since_start(event)),
                      changed->reason == "unreported" ? "the kind does not report why"
                                                      : reason_of(node_event, *changed));
      before_->step_down = narrator_.describe(event);
      before_->step_down_line = where_of(event);
      return;
    }
    const bool leads = changed && node_event.role == raft::Role::leader;
    if (leads && node_event.term < term_) {
      before_ = Leader{node_event.node, node_event.term, narrator_.since_start(event), ""};
    }
    if (!belongs_to(term_, node_event) || !is_part(node_event)) return;
    story_.add(event, narrator_);
    if (const auto* granted = std::get_if<evidence::VoteGranted>(&node_event.detail)) {
      if (!granted->pre_vote) votes_[granted->candidate].push_back(node_event.node);
    }
    if (!leads) return;
    winner_ = node_event.node;
    won_at_ = narrator_.since_start(event);
    quorum_ = changed->votes;
  }

  // No message shows that a leader gives up.
  void note_resignation(const LogEvent& event, const NodeEvent& polled) {
    const auto* changed = std::get_if<evidence::RoleChanged>(&polled.detail);
    if (!has_messages_ || changed == nullptr || !before_ || !before_->end.empty()) return;
    if (polled.node != before_->node || changed->from_role != raft::Role::leader ||
        changed->reason != "unreported")
      return;
    before_->end = fmt::format("At {} it reported that it no longer leads.",
                               clock_text(narrator_.since_start(event)));
    before_->step_down = narrator_.describe(event);
    before_->step_down_line = where_of(event);
  }

  void visit(const LogEvent& event, raft::NodeId node, const evidence::OnWire& wire) {
    const node::WireMessage& message = wire.message;
    const raft::Term term{message.term};
    const bool asks = message.type == node::WireType::request_vote;
    const bool leads = wire.is_sent && message.replicates();
    has_messages_ = has_votes_ = true;
    if (asks || leads) last_term_ = std::max(last_term_, term);
    // Each group has its own terms. The story is of the first one that has reached this term.
    if (leads && message.group.empty() && term < term_ && (!before_ || before_->term < term))
      before_ = Leader{node, term, narrator_.since_start(event), ""};
    if (message.type == node::WireType::timeout_now && term.next() == term_ && !winner_ &&
        message.group.empty())
      story_.add_context(event, narrator_);
    if (term == term_ && !group_) group_ = message.group;
    if (term != term_ || message.group != group_) return;
    if (asks || message.type == node::WireType::request_vote_reply || (leads && !winner_))
      story_.add(event, narrator_);
    const bool gets_vote = wire.is_sent ? asks || leads : message.grants_vote();
    const raft::NodeId voter = wire.is_sent ? node : wire.peer;
    if (gets_vote && std::ranges::count(votes_[node], voter) == 0) votes_[node].push_back(voter);
    if (!leads || winner_) return;
    winner_ = node;
    won_at_ = narrator_.since_start(event);
    quorum_ = votes_[node];
  }

  // A request for a vote of this election, or its answer, that the network has lost or kept back.
  bool is_hindered_vote(const evidence::MessageEvent& message) {
    const bool is_vote = message.type == proxy::MessageType::request_vote ||
                         message.type == proxy::MessageType::pre_vote;
    return is_vote && !winner_ && message.fate != evidence::MessageEvent::Fate::forwarded &&
           campaigns_[message.reply ? message.dst : message.src];
  }

  // All votes of the election, and the other events that decide it, until it is won.
  bool is_part(const NodeEvent& event) const {
    const auto* granted = std::get_if<evidence::VoteGranted>(&event.detail);
    const auto* denied = std::get_if<evidence::VoteDenied>(&event.detail);
    if (granted) return granted->candidate_term == term_;
    if (denied) return denied->candidate_term == term_;
    if (const auto* named = std::get_if<evidence::NamedLeader>(&event.detail))
      return named->term == term_;
    if (is_polled() && std::holds_alternative<evidence::TermAdvanced>(event.detail))
      return !winner_;
    return !winner_ && (std::holds_alternative<evidence::TimedOut>(event.detail) ||
                        std::holds_alternative<evidence::Transfer>(event.detail) ||
                        std::holds_alternative<evidence::RoleChanged>(event.detail));
  }

  bool is_polled() const { return (narrator_.offers() & evidence::offer::kRoles) == 0; }

  // squall sees the role of a server only when it asks, so it may miss a leader.
  std::string summary_of_polls() const {
    std::string text =
        winner_ ? fmt::format("{} reported at {} that it leads term {}.", node::node_name(*winner_),
                              clock_text(won_at_), term_.value)
                : fmt::format("No node reported that it leads term {}.", term_.value);
    text += " The kind does not report votes.";
    if (!before_) return text;
    return text + fmt::format(" Before, {} was seen to lead term {}.",
                              node::node_name(before_->node), before_->term.value);
  }

  std::string summary() const {
    if (is_polled() && !has_messages_) return summary_of_polls();
    std::string text;
    if (winner_) {
      text = fmt::format(
          "{} won the election of term {} at {}, with the votes of {}.", node::node_name(*winner_),
          term_.value, clock_text(won_at_),
          quorum_.empty() ? "nodes that it does not name" : evidence::names_of_nodes(quorum_));
    } else {
      text = fmt::format("Nobody won term {}.", term_.value);
      for (const auto& [candidate, voters] : votes_) {
        text += fmt::format(" {} had the votes of {}.", node::node_name(candidate),
                            evidence::names_of_nodes(voters));
      }
      if (!has_votes_) text += " The kind does not report votes.";
      if (has_votes_ && votes_.empty()) text += " No node became a candidate in it.";
    }
    if (!before_)
      return text +
             (has_messages_ ? " No message shows an earlier leader." : " No node had led before.");
    return text + fmt::format(" Before, {} led term {} from {} on.{}{}",
                              node::node_name(before_->node), before_->term.value,
                              clock_text(before_->since),
                              before_->end.empty() && has_messages_ ? "" : " ",
                              before_->end.empty() && !has_messages_ ? "It did not step down."
                                                                     : before_->end);
  }

  raft::Term term_;
  bool has_votes_;
  bool has_messages_ = false;  // of a server
  Story story_;
  Narrator narrator_;
  Tenures tenures_;
  raft::Term last_term_;
  evidence::LogsClosed closed_;
  std::map<std::uint32_t, std::uint32_t> read_;  // the last line of each file
  std::map<raft::NodeId, bool> campaigns_;  // whether the node now asks for votes for this term
  std::optional<std::string> group_;
  std::optional<Leader> before_;
  std::optional<raft::NodeId> winner_;
  raft::Duration won_at_{};
  std::vector<raft::NodeId> quorum_;
  std::map<raft::NodeId, std::vector<raft::NodeId>> votes_;  // by candidate
};

}  // namespace

Answers election_of(const std::filesystem::path& run, const WhyTerm& question,
                    const Layout& layout) {
  const bool has_roles = run_offers(run, evidence::offer::kRoles);
  if (!has_roles && !run_offers(run, evidence::offer::kTerms) &&
      !run_offers(run, evidence::offer::kWire))
    return squall::Error{"the kind does not report terms together with their leaders"};
  Election election(question.term, run_offers(run, evidence::offer::kStore), layout);
  Merge merge(run, {.nodes = evidence::RunFolder{run}.logged_nodes(), .history = false});
  while (const auto event = merge.next())
    election.on_event(*event);
  if (!election.found()) {
    return squall::Error{fmt::format("no node {} term {}: the last one is {}",
                                     has_roles ? "reached" : "reported", question.term.value,
                                     election.last_term().value)};
  }
  std::string warnings;
  for (const std::string& damage : merge.damage())
    warnings += hanging("This story may be incomplete: " + printable(damage), 0) + "\n\n";
  for (const std::string& file : election.short_logs())
    warnings += fmt::format("This story may be incomplete: {} ends early.\n\n", file);
  Answer answer = election.answer();
  answer.preface = warnings;
  return std::vector{answer};
}

}  // namespace report
