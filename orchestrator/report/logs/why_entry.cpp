// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/logs/entry_on_wire.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/story.h"
#include "orchestrator/report/logs/why_parts.h"
#include "orchestrator/report/logs/write_sighting.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

using evidence::LogEntry;
using evidence::NodeEvent;

// The client operation and the log entry that a story is about. Either may be missing.
struct Subject {
  std::optional<LogEntry> entry;
  std::string client{};  // empty: no client's command, or not known
  std::uint64_t request = 0;
  std::string kind{};           // of an entry that is no command: noop, configuration
  std::uint64_t others = 0;     // entries that the node had at this index before
  bool reports_entries = true;  // the kind says which operation an entry holds
  bool reports_commits = true;
  std::string preface{};
  std::optional<SeenEntry> on_wire{};  // of a server, in place of `entry`
  Sighting sighting{};
};
using Subjects = squall::Result<std::vector<Subject>>;

const LogEntry* entry_at(const evidence::EntriesAppended& appended, raft::Index index) {
  const raft::Index first = appended.entries.front().index;
  const auto at = index.value - first.value;
  return index < first || at >= appended.entries.size() ? nullptr : &appended.entries[at];
}

const evidence::AppliedEntry* entry_at(const evidence::Applied& applied, raft::Index index) {
  const raft::Index first = applied.entries.front().entry.index;
  const auto at = index.value - first.value;
  return index < first || at >= applied.entries.size() ? nullptr : &applied.entries[at];
}

// Calls `visit` with the events of all nodes, one node after the other.
template <class Visit>
void each_node_event(const std::filesystem::path& run, const Visit& visit) {
  for (const raft::NodeId node : evidence::RunFolder{run}.logged_nodes()) {
    evidence::EventReader<NodeEvent> reader(run, evidence::file_of(node));
    while (const NodeEvent* event = reader.next())
      visit(*event);
  }
}

// The only operation whose value has this name.
void find_writer(const std::filesystem::path& run, const std::string& write, Subject& subject) {
  unsigned writers = 0;
  evidence::EventReader<evidence::Operation> history(run, evidence::Where::kHistory);
  while (const evidence::Operation* operation = history.next()) {
    if (operation->phase != evidence::Operation::Phase::invoke ||
        node::write_named_in(operation->value) != write)
      continue;
    subject.client = ++writers == 1 ? operation->client : "";
    subject.request = operation->request;
  }
}

// Each entry at that index which the node has sent or got, the oldest first.
Subjects find_on_wire(const std::filesystem::path& run, const WhyEntry& question) {
  const std::string name = node::node_name(question.node);
  std::map<std::uint64_t, Subject> by_term;
  std::uint64_t last = 0;
  std::optional<std::uint64_t> snapshot;  // the first that has brought it that index
  std::optional<SeenEntry> of_others;
  each_node_event(run, [&](const NodeEvent& event) {
    const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
    if (wire == nullptr) return;
    const node::WireMessage& message = wire->message;
    const std::optional<SeenEntry> seen = entry_in(message, question.index.value);
    if (seen && (!of_others || of_others->term < seen->term)) of_others = seen;
    if (event.node != question.node) return;
    if (!message.entries.empty())
      last = std::max(last, message.log_index.value_or(0) + message.entries.size());
    if (message.type == node::WireType::install_snapshot && !wire->is_sent && !snapshot &&
        message.log_index >= question.index.value)
      snapshot = message.log_index;
    if (seen) by_term[seen->term].on_wire = seen;
  });
  if (snapshot && of_others && !by_term.contains(of_others->term)) {
    by_term[of_others->term].on_wire = of_others;
    by_term[of_others->term].preface = fmt::format(
        "{} got entry {} in a snapshot up to entry {}.\n", name, question.index.value, *snapshot);
  }
  if (by_term.empty()) {
    return squall::Error{
        fmt::format("no message from or to {} has an entry {}: {}", name, question.index.value,
                    last == 0 ? "none has any" : fmt::format("the last is {}", last))};
  }
  std::vector<Subject> subjects;
  for (auto& [term, subject] : by_term) {
    if (!subject.on_wire->write.empty()) find_writer(run, subject.on_wire->write, subject);
    subjects.push_back(std::move(subject));
  }
  return subjects;
}

// The entry with this write that was sent last.
std::optional<SeenEntry> find_write(const std::filesystem::path& run, const std::string& write) {
  std::optional<SeenEntry> found;
  each_node_event(run, [&](const NodeEvent& event) {
    const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
    if (wire == nullptr || !wire->message.log_index) return;
    const std::vector<node::WireEntry>& entries = wire->message.entries;
    for (std::size_t i = 0; i < entries.size(); ++i) {
      if (entries[i].write == write && (!found || found->term < entries[i].term))
        found = entry_in(wire->message, *wire->message.log_index + 1 + i);
    }
  });
  return found;
}

Subjects find(const std::filesystem::path& run, const WhyEntry& question) {
  if (!run_offers(run, evidence::offer::kStore)) {
    if (run_offers(run, evidence::offer::kWire)) return find_on_wire(run, question);
    return squall::Error{"the kind does not report the entries of its log, and has no `wire`"};
  }
  std::vector<Subject> subjects;                            // the oldest first
  raft::Index last;                                         // that the node ever had
  std::map<std::uint64_t, evidence::AppliedEntry> applied;  // at this index, by digest
  std::optional<raft::Index> snapshot;                      // the first that brought it the entry
  each_node_event(run, [&](const NodeEvent& event) {
    if (const auto* apply = std::get_if<evidence::Applied>(&event.detail)) {
      const auto* entry = entry_at(*apply, question.index);
      if (entry) applied.emplace(entry->entry.digest, *entry);
    }
    const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail);
    if (installed && event.node == question.node) {
      last = std::max(last, installed->last.index);
      if (!snapshot && installed->last.index >= question.index) snapshot = installed->last.index;
    }
    const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail);
    if (event.node != question.node || !appended) return;
    last = std::max(last, appended->entries.back().index);
    const LogEntry* entry = entry_at(*appended, question.index);
    if (entry && (subjects.empty() || subjects.back().entry->digest != entry->digest))
      subjects.push_back({.entry = *entry, .others = subjects.size()});
  });
  const bool has_it_committed =
      !subjects.empty() && applied.contains(subjects.back().entry->digest);
  if (snapshot && !has_it_committed && !applied.empty()) {
    subjects.push_back({.entry = applied.begin()->second.entry,
                        .others = subjects.size(),
                        .preface = fmt::format("{} got entry {} in a snapshot up to entry {}.\n",
                                               node::node_name(question.node), question.index.value,
                                               snapshot->value)});
  }
  if (subjects.empty()) {
    return squall::Error{fmt::format(
        "{} never appended an entry {}: {}", node::node_name(question.node), question.index.value,
        last == raft::Index{} ? "it appended none"
                              : fmt::format("its last one is {}", last.value))};
  }
  for (Subject& subject : subjects) {
    const auto known = applied.find(subject.entry->digest);
    if (known == applied.end()) continue;
    subject.client = known->second.client;
    subject.request = known->second.request;
    subject.kind = known->second.kind;
  }
  return subjects;
}

Subjects find(const std::filesystem::path& run, const WhyOperation& question) {
  Subject subject;
  subject.client = question.client;
  subject.request = question.request;
  bool exists = false;
  std::uint64_t last = 0;  // request of this client
  std::string write;       // the name in its value
  evidence::EventReader<evidence::Operation> history(run, evidence::Where::kHistory);
  while (const evidence::Operation* operation = history.next()) {
    if (operation->client != question.client) continue;
    last = operation->request;
    exists = exists || last == question.request;
    if (last == question.request && operation->phase == evidence::Operation::Phase::invoke)
      write = node::write_named_in(operation->value);
  }
  if (!exists) {
    return squall::Error{last == 0 ? fmt::format("the run has no client {}", question.client)
                                   : fmt::format("{} invoked no operation {}: its last one is {}",
                                                 question.client, question.request, last)};
  }
  if (!write.empty() && run_offers(run, evidence::offer::kWire)) {
    Subject writer;
    find_writer(run, write, writer);
    if (writer.client == question.client) subject.on_wire = find_write(run, write);
    return std::vector{subject};
  }
  each_node_event(run, [&](const NodeEvent& event) {
    const auto* applied = std::get_if<evidence::Applied>(&event.detail);
    if (!applied) return;
    for (const evidence::AppliedEntry& entry : applied->entries) {
      const bool effective = entry.effect == evidence::Effect::effective;
      const bool same = entry.client == question.client && entry.request == question.request;
      if (same && (effective || !subject.entry)) subject.entry = entry.entry;
    }
  });
  return std::vector{subject};
}

// The events that a subject passes through, and the facts for the summary.
class Life {
 public:
  Life(const Subject& subject, const Layout& layout) : subject_(subject), story_(layout) {
    if (subject.on_wire) on_wire_.emplace(*subject.on_wire);
  }

  void on_event(const LogEvent& event) {
    std::visit([&](const auto* e) { visit(event, *e); }, event);
    narrator_.on_event(event);
  }

  Answer answer() const {
    return {.summary = summary(),
            .facts = facts_of([this](proxy::JsonLine& json) { add_facts(json); }),
            .events = story_.events(),
            .preface = subject_.preface};
  }

 private:
  struct Node {
    bool has = false;  // the entry, in its log
    bool durable = false;
    bool committed = false;
    bool applied = false;
  };
  struct Sent {
    raft::NodeId src;
    std::uint32_t incarnation = 0;
    std::uint64_t number = 0;
    LogLine line;
    evidence::Where where;
  };
  static constexpr std::size_t kMostSent = 10'000;  // the latest messages, to find the entry's
  static constexpr std::size_t kMostOutputLines = 40;

  void visit(const LogEvent& event, const evidence::FaultEvent& fault) {
    const auto* killed = std::get_if<evidence::NodeKilled>(&fault.detail);
    if (killed && harmed_.contains(killed->node)) is_past_loss_ = true;
    if (is_past_loss_) return;
    const auto* disk = std::get_if<evidence::DiskEvent>(&fault.detail);
    if (disk && may_undo_the_write(*disk) && harmed_.insert(disk->node).second) {
      if (harmed_.size() == 1) harmed_at_ = narrator_.since_start(event);
      return story_.add(event, narrator_);
    }
    if (topic_of(fault) == Topic::fault) story_.add_context(event, narrator_);
  }

  // Without the nodes' entries, a later loss on their disks is all that can explain a lost write.
  bool may_undo_the_write(const evidence::DiskEvent& disk) const {
    using node::DiskEffect;
    const DiskEffect effect = disk.report.effect;
    return !subject_.reports_entries && writes_ && outcome_ == evidence::Operation::Phase::ok &&
           (effect == DiskEffect::lost || effect == DiskEffect::damaged ||
            effect == DiskEffect::torn);
  }

  // The first read after a loss shows whether the write has survived it. If the write is gone, no
  // later loss can have taken it. Returns whether the story has the event now.
  bool note_read_after_loss(const LogEvent& event, const evidence::Operation& read) {
    if (harmed_.empty() || is_gone_ || read.op != node::OpKind::get || read.key != key_)
      return false;
    if (read.phase == evidence::Operation::Phase::invoke) readers_.insert(read.client);
    if (read.phase != evidence::Operation::Phase::ok || !readers_.contains(read.client))
      return false;
    story_.add(event, narrator_);
    readers_.clear();
    is_gone_ = appends_ ? read.value.find(value_) == std::string::npos : read.value != value_;
    is_past_loss_ = is_gone_;
    if (!is_gone_) harmed_.clear();
    return true;
  }

  void visit(const LogEvent& event, const evidence::Operation& operation) {
    const bool is_told = note_read_after_loss(event, operation);
    if (subject_.sighting.reply && subject_.sighting.reply->where == operation.where) {
      seen_at_ = narrator_.since_start(event);
      if (!is_told && outcome_ != evidence::Operation::Phase::ok) story_.add(event, narrator_);
    }
    if (subject_.client.empty() || operation.client != subject_.client ||
        operation.request != subject_.request) {
      return;
    }
    story_.add(event, narrator_);
    if (operation.phase == evidence::Operation::Phase::invoke) {
      invoked_ = narrator_.since_start(event);
      writes_ = !node::only_reads({operation.op, operation.key, operation.value, {}});
      appends_ = operation.op == node::OpKind::append;
      key_ = operation.key;
      value_ = operation.value;
      operation_ = fmt::format("{} of {}", operation.verb(), evidence::in_quotes(operation.key));
    } else {
      ended_ = narrator_.since_start(event);
      outcome_ = operation.phase;
      if (operation.op == node::OpKind::cas && !operation.swapped) writes_ = false;
    }
  }

  void visit(const LogEvent& event, const evidence::NetworkEvent& network) {
    const auto* message = std::get_if<evidence::MessageEvent>(&network.detail);
    if (message && message->type == proxy::MessageType::client && invoked_ && !ended_ &&
        message->fate == evidence::MessageEvent::Fate::dropped) {
      ++lost_of_clients_;
    }
    const bool may_carry = subject_.entry && message && !message->reply &&
                           message->type == proxy::MessageType::append_entries;
    if (!may_carry) return;
    sent_.push_back({message->src, message->incarnation, message->number, narrator_.describe(event),
                     where_of(event)});
    if (sent_.size() > kMostSent) sent_.pop_front();
  }

  void visit(const LogEvent& event, const NodeEvent& node_event) {
    if (const auto* read = std::get_if<evidence::ReadServed>(&node_event.detail)) {
      const bool same = read->client == subject_.client && read->request == subject_.request;
      if (same && !subject_.client.empty()) story_.add(event, narrator_);
      return;
    }
    if (on_wire_ && on_wire_->is_step(node_event)) story_.add(event, narrator_);
    // Without entries, the output of the programs during the operation is all there is to show.
    const bool is_open = invoked_ && !ended_ && !on_wire_;
    if (is_open && node_event.is_transcript() && ++output_lines_ <= kMostOutputLines)
      story_.add(event, narrator_);
    if (!subject_.entry) return;
    if (const auto* applied = std::get_if<evidence::Applied>(&node_event.detail)) {
      for (const evidence::AppliedEntry& one : applied->entries) {
        const bool again = one.is_command() && one.client == subject_.client &&
                           one.request == subject_.request &&
                           one.entry.index != subject_.entry->index;
        if (again) retries_.insert(one.entry.index.value);
      }
    }
    Node& node = nodes_[node_event.node];
    if (is_step(node_event, node)) story_.add(event, narrator_);
  }

  // Whether the event moves the entry on, or back, on this node.
  bool is_step(const NodeEvent& event, Node& node) {
    const LogEntry& entry = *subject_.entry;
    const raft::Index index = entry.index;
    if (const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail)) {
      const LogEntry* here = entry_at(*appended, index);
      if (!here || here->digest != entry.digest) return false;
      node.has = true;
      add_message(event);
      return true;
    }
    if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      const bool had = node.has;
      node.has = had && recovered->last.index >= index;
      return had && (!node.has || !node.applied);
    }
    if (!node.has) return false;
    if (const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail)) {
      if (truncated->first > index) return false;
      node = {};
      return true;
    }
    if (const auto* persisted = std::get_if<evidence::Persisted>(&event.detail)) {
      return persisted->log_index >= index && !std::exchange(node.durable, true);
    }
    if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
      if (advanced->commit_index < index || std::exchange(node.committed, true)) return false;
      if (!committed_by_) note_commit(event, *advanced);
      return true;
    }
    if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
      if (!entry_at(*applied, index)) return false;
      applied_.insert(event.node);
      return !std::exchange(node.applied, true);  // a restarted node applies its log again
    }
    return false;
  }

  void note_commit(const NodeEvent& event, const evidence::CommitAdvanced& advanced) {
    if (advanced.match.empty()) return;  // a follower
    committed_by_ = event.node;
    for (const auto& match : advanced.match) {
      if (match.index >= subject_.entry->index) quorum_.push_back(match.node);
    }
  }

  // The line of the message that brought the entry.
  void add_message(const NodeEvent& event) {
    const auto* cause = std::get_if<evidence::MessageCause>(&event.cause);
    if (!cause) return;
    for (const Sent& sent : sent_) {
      const bool same = sent.src == cause->src && sent.incarnation == cause->incarnation &&
                        sent.number == cause->number;
      if (same) story_.add(sent.line, sent.where);
    }
  }

  std::string summary() const {
    std::string text = about();
    if (on_wire_) text += on_wire_->summary();
    if (committed_by_) {
      text += fmt::format(" {} committed it when {} had it on disk.",
                          node::node_name(*committed_by_), evidence::names_of_nodes(quorum_));
    } else if (subject_.entry) {
      text += subject_.reports_commits ? " No leader committed it."
                                       : " The kind does not report its commits.";
    }
    if (!applied_.empty()) {
      text += fmt::format(" {} applied it.",
                          evidence::names_of_nodes({applied_.begin(), applied_.end()}));
    }
    text += outcome() + sighting_text();
    if (!harmed_.empty()) {
      text +=
          fmt::format(" At {:.3f} s a disk fault took data from {}, which may have held the write.",
                      squall::in_seconds(harmed_at_),
                      evidence::names_of_nodes({harmed_.begin(), harmed_.end()}));
    }
    if (!retries_.empty()) {
      text += fmt::format(" The log has the request again at {}: it was repeated.",
                          fmt::join(retries_, ", "));
    }
    // The proxy does not read which client a message belongs to.
    if (lost_of_clients_ > 0) {
      text += fmt::format(" Meanwhile the network lost {} from or to any client.",
                          evidence::count(lost_of_clients_, "message"));
    }
    return text;
  }

  std::string about() const {
    const std::string request =
        subject_.client.empty() ? "" : evidence::request_name(subject_.client, subject_.request);
    if (const std::optional<SeenEntry>& seen = subject_.on_wire) {
      return fmt::format("Entry {} of term {} is {}.", seen->index, seen->term,
                         request.empty() ? "not known to be a client's write"
                                         : fmt::format("{}, {}", request, operation_));
    }
    if (!subject_.reports_entries) {
      return fmt::format("{} is {} {}. The kind does not report its way through the logs.", request,
                         appends_ ? "an" : "a", operation_);
    }
    if (!subject_.entry && outcome_ != evidence::Operation::Phase::ok) {
      return fmt::format(
          "{}, {}, was applied by no node. It may have been in a log, but only an entry that is "
          "applied names its client.",
          request, operation_);
    }
    if (!subject_.entry) return fmt::format("{}, {}, is in no node's log.", request, operation_);
    std::string text = fmt::format("Entry {} of term {} is ", subject_.entry->index.value,
                                   subject_.entry->term.value);
    if (!request.empty()) {
      text += fmt::format("{}, {}.", request, operation_);
    } else if (!subject_.kind.empty()) {
      text += fmt::format("a {} entry.", subject_.kind);
    } else {
      text += "a command that no node applied, so its client is not known.";
    }
    if (subject_.others > 0) {
      text += fmt::format(" It replaced {} at this index.",
                          evidence::count(subject_.others, "other entry", "other entries"));
    }
    return text;
  }

  bool is_committed() const {
    return committed_by_ || !applied_.empty() || (on_wire_ && on_wire_->is_committed());
  }

  std::string reader() const {
    const evidence::Operation& reply = subject_.sighting.reply.value();
    return evidence::request_name(reply.client, reply.request);
  }

  // Empty for a write whose own outcome has settled it.
  std::string sighting_text() const {
    using Phase = evidence::Operation::Phase;
    const Sighting& sighting = subject_.sighting;
    if (!sighting.is_register_write || outcome_ == Phase::ok) return {};
    if (seen_at_) {
      return fmt::format(" The write took effect: {} found its value at {}.", reader(),
                         clock_text(*seen_at_));
    }
    if (outcome_ == Phase::fail) return {};
    return std::string(sighting.is_unique ? " No later reply shows its value"
                                          : " Another write has the same value") +
           (is_committed() ? "." : ", so the history does not tell whether it took effect.");
  }

  // A committed cas may have found another value, and a committed retry may be a duplicate.
  const char* effect() const {
    using Phase = evidence::Operation::Phase;
    if (seen_at_ || (outcome_ == Phase::ok && writes_)) return "took_effect";
    if (outcome_ == Phase::fail || !writes_) return "none";
    return is_committed() ? "committed" : "unknown";
  }

  void add_facts(proxy::JsonLine& json) const {
    if (subject_.entry || subject_.on_wire) add_entry(json.begin_object("entry"));
    if (invoked_) add_operation(json.begin_object("operation"));
  }

  void add_entry(proxy::JsonLine& json) const {
    const auto name = [](raft::NodeId node) { return node::node_name(node); };
    const std::optional<SeenEntry>& seen = subject_.on_wire;
    json.field("index", seen ? seen->index : subject_.entry.value().index.value);
    json.field("term", seen ? seen->term : subject_.entry.value().term.value);
    json.field("is_seen_committed", is_committed());
    if (on_wire_) {
      json.array("acknowledged_by", on_wire_->acknowledged(), name);
    } else {
      json.array("applied_by", applied_, name);
    }
    json.end_object();
  }

  void add_operation(proxy::JsonLine& json) const {
    json.field("name", evidence::request_name(subject_.client, subject_.request));
    json.field("invoked_at", squall::in_seconds(invoked_.value()));
    json.field("outcome", ended_ ? evidence::name_of(outcome_) : "open");
    if (ended_) json.field("ended_at", squall::in_seconds(*ended_));
    json.field("effect", effect());
    if (seen_at_) json.field("seen_by", reader()).field("seen_at", squall::in_seconds(*seen_at_));
    json.end_object();
  }

  std::string outcome() const {
    if (!invoked_) return {};
    if (!ended_) return fmt::format(" {} got no answer.", subject_.client);
    const std::string after = milliseconds(*ended_ - *invoked_);
    switch (outcome_) {
      case evidence::Operation::Phase::ok:
        return fmt::format(" {} had its answer after {}.", subject_.client, after);
      case evidence::Operation::Phase::fail:
        return fmt::format(" The operation failed after {}.", after);
      default:
        return fmt::format(" {} gave up after {} without knowing the outcome.", subject_.client,
                           after);
    }
  }

  const Subject& subject_;
  Story story_;
  Narrator narrator_;
  std::optional<EntryOnWire> on_wire_;
  std::map<raft::NodeId, Node> nodes_;
  std::deque<Sent> sent_;
  std::string operation_;
  std::set<std::uint64_t> retries_;  // other indexes with the same request
  std::uint64_t lost_of_clients_ = 0;
  std::size_t output_lines_ = 0;
  std::optional<raft::Duration> invoked_;
  std::optional<raft::Duration> ended_;
  std::optional<raft::Duration> seen_at_;
  evidence::Operation::Phase outcome_{};
  std::optional<raft::NodeId> committed_by_;
  std::vector<raft::NodeId> quorum_;
  std::set<raft::NodeId> applied_;
  bool writes_ = false;
  bool appends_ = false;
  std::string key_;
  std::string value_;
  std::set<raft::NodeId> harmed_;  // by a disk fault since the write was last seen
  raft::Duration harmed_at_{};
  bool is_past_loss_ = false;      // later faults are no part of the story
  std::set<std::string> readers_;  // the clients that began to read the key since then
  bool is_gone_ = false;           // a read has missed the write
};

template <class Asked>
Answers explain(const std::filesystem::path& run, const Asked& question, const Layout& layout) {
  Subjects found = find(run, question);
  if (!found) return squall::Error{found.error()};
  std::deque<Life> lives;
  for (Subject& subject : *found) {
    subject.reports_entries = run_offers(run, evidence::offer::kStore);
    subject.reports_commits = run_offers(run, evidence::offer::kCommits);
    if (!subject.client.empty())
      subject.sighting = sighting_of(run, subject.client, subject.request);
    lives.emplace_back(subject, layout);
  }
  Merge merge(run, {.nodes = evidence::RunFolder{run}.logged_nodes()});
  while (const auto event = merge.next()) {
    for (Life& life : lives)
      life.on_event(*event);
  }
  std::vector<Answer> answers(lives.size());
  std::ranges::transform(lives, answers.begin(), &Life::answer);
  if (answers.size() > 1) {
    answers.front().preface.insert(
        0,
        fmt::format("This index has held {} entries. The oldest comes first.\n", answers.size()));
  }
  return answers;
}

}  // namespace

Answers life_of(const std::filesystem::path& run, const WhyEntry& question, const Layout& layout) {
  return explain(run, question, layout);
}

Answers way_of(const std::filesystem::path& run, const WhyOperation& question,
               const Layout& layout) {
  return explain(run, question, layout);
}

}  // namespace report
