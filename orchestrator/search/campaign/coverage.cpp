// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/coverage.h"

#include <algorithm>
#include <bit>

#include <fmt/format.h>

#include "orchestrator/catalog/points.h"
#include "orchestrator/evidence/line_pattern.h"
#include "raft/random.h"

namespace search {
namespace {

// A node that was paused or cut off shows the effect when the fault is over.
constexpr raft::Duration kAftermath{100'000};

constexpr std::array<std::string_view, 7> kDecisions = {"a term",
                                                        "a vote",
                                                        "an entry",
                                                        "a truncation",
                                                        "a configuration",
                                                        "a snapshot",
                                                        "an installed snapshot"};

// The bit of the event in the order of kDecisions, or 0.
unsigned decision_of(const evidence::NodeEvent& event) {
  const auto& detail = event.detail;
  if (std::holds_alternative<evidence::TermAdvanced>(detail)) return 1;
  if (const auto* vote = std::get_if<evidence::VoteGranted>(&detail)) return vote->pre_vote ? 0 : 2;
  if (std::holds_alternative<evidence::EntriesAppended>(detail)) return 4;
  if (std::holds_alternative<evidence::LogTruncated>(detail)) return 8;
  if (std::holds_alternative<evidence::ConfigChanged>(detail)) return 16;
  if (std::holds_alternative<evidence::SnapshotTaken>(detail)) return 32;
  return std::holds_alternative<evidence::SnapshotInstalled>(detail) ? 64 : 0;
}

// Which way a transition went, or the kind of its entry.
struct Branch {
  raft::Term term;  // of the node

  std::string_view age(raft::Term of) const { return of == term ? "own_term" : "older_term"; }
  std::string_view operator()(const evidence::RoleChanged& e) const { return e.reason; }
  std::string_view operator()(const evidence::VoteGranted& e) const {
    return e.pre_vote ? "pre_vote" : "vote";
  }
  std::string_view operator()(const evidence::VoteDenied& e) const { return e.reason; }
  std::string_view operator()(const evidence::AppendRejected& e) const { return e.reason; }
  std::string_view operator()(const evidence::ProgressChanged& e) const { return e.replication; }
  std::string_view operator()(const evidence::CommitAdvanced& e) const { return age(e.log_term); }
  std::string_view operator()(const evidence::EntriesAppended& e) const {
    return age(e.entries.empty() ? term : e.entries.front().term);
  }
  std::string_view operator()(const evidence::Transfer& e) const {
    constexpr std::array<std::string_view, 3> kPhases = {"started", "sent_timeout_now",
                                                         "deadline_passed"};
    return kPhases.at(static_cast<std::size_t>(e.phase));
  }
  std::string_view operator()(const evidence::Applied& e) const {
    constexpr std::array<std::string_view, 4> kEffects = {"command", "duplicate", "stale",
                                                          "expired"};
    for (const evidence::AppliedEntry& applied : e.entries) {
      if (!applied.is_command()) return applied.kind;
      if (applied.effect != evidence::Effect::effective)
        return kEffects.at(static_cast<std::size_t>(applied.effect));
    }
    return kEffects.front();
  }
  template <class Other>
  std::string_view operator()(const Other&) const {
    return {};
  }
};

std::uint64_t hashed(std::uint64_t before, std::string_view text) {
  return raft::mix(before) ^ std::hash<std::string_view>{}(text);
}

template <class T>
T& grown_to(std::vector<T>& values, raft::NodeId node) {
  if (values.size() <= node.value) values.resize(node.value + 1);
  return values[node.value];
}

// A message's code is 1 + 2 * type + reply; 0 is no message.
std::string name_of_code(unsigned code) {
  return fmt::format("{}{}",
                     proxy::message_type_name(static_cast<proxy::MessageType>((code - 1) / 2)),
                     code % 2 == 0 ? " reply" : "");
}

}  // namespace

const std::vector<std::string>& expected_points() {
  static const std::vector<std::string> all = [] {
    std::vector<std::string> points;
    const auto add = [&](std::string_view start, std::initializer_list<std::string_view> ends) {
      for (const std::string_view end : ends)
        points.push_back(fmt::format("{} {}", start, end));
    };
    for (const checks::Situation& situation : checks::all_situations())
      add("rule:", {situation.id});
    add("transition:",
        {"timed_out", "term_advanced", "log_truncated", "config_changed", "read_served",
         "snapshot_taken", "snapshot_installed", "restored", "discarded"});
    add("transition: role_changed", {"election_timeout", "votes", "newer_term", "current_leader",
                                     "quorum_silent", "removed", "transfer"});
    add("transition: vote_granted", {"vote", "pre_vote"});
    add("transition: vote_denied", {"old_term", "voted_for_other", "log_behind", "leader_alive"});
    add("transition: append_rejected", {"old_term", "log_too_short", "term_mismatch"});
    add("transition: entries_appended", {"own_term", "older_term"});
    add("transition: commit_advanced", {"own_term", "older_term"});
    add("transition: progress_changed", {"probe", "replicate", "snapshot"});
    add("transition: transfer", {"started", "sent_timeout_now", "deadline_passed"});
    add("transition: applied",
        {"command", "noop", "configuration", "duplicate", "stale", "expired"});
    add("crash:",
        {"as follower", "as pre_candidate", "as candidate", "as leader", "with a torn log"});
    for (const std::string_view decision : kDecisions)
      points.push_back(fmt::format("crash: before {} is durable", decision));
    add("network:", {"delayed", "held", "duplicated", "corrupted"});
    add("network: dropped by",
        {"loss", "partition", "overflow", "limit_data", "stale_incarnation", "peer_down"});
    return points;
  }();
  return all;
}

bool is_open_ended(std::string_view point) {
  return point.starts_with("output: ") || point.starts_with("disk: ");
}

void add_activity(Activity& sum, const Activity& more) {
  for (const auto& [name, number] : more) {
    std::uint64_t& total = sum[name];
    total = name == kLongestOutage ? std::max(total, number) : total + number;
  }
}

void Coverage::on_node(const evidence::NodeEvent& event) {
  now_ = std::max(now_, event.at);
  const auto& detail = event.detail;
  Node& node = grown_to(nodes_, event.node);
  const auto* printed = std::get_if<evidence::Printed>(&detail);
  if (printed && points_.size() < kMostPoints)
    points_.insert("output: " + evidence::pattern_of_line(printed->text));
  if (std::holds_alternative<evidence::Started>(detail) ||
      std::holds_alternative<evidence::Stalled>(detail) || event.is_transcript() ||
      event.is_of_wire())
    return;
  if (std::holds_alternative<evidence::Recovered>(detail)) return note_crash(event);
  node.stopped = std::holds_alternative<evidence::Stopped>(detail);
  if (node.stopped || std::holds_alternative<evidence::Persisted>(detail)) {
    node.unsynced = 0;
    return;
  }
  reach(event, std::visit(Branch{event.term}, detail));
  node.role = event.role;
  node.unsynced |= decision_of(event);
  if (const auto* applied = std::get_if<evidence::Applied>(&detail)) {
    commits_ = std::max(commits_, applied->commit_index.value);
  } else if (const auto* changed = std::get_if<evidence::RoleChanged>(&detail)) {
    if (event.role == raft::Role::candidate) ++activity_["elections"];
    if (event.role == raft::Role::leader && changed->reason != "answered") ++activity_["terms"];
  }
}

void Coverage::reach(const evidence::NodeEvent& event, std::string_view branch) {
  const raft::Role role = nodes_[event.node.value].role;  // before the transition
  const std::uint64_t hash =
      hashed(event.detail.index() * 8 + static_cast<std::size_t>(role), branch);
  const auto add = [&](std::string_view time, std::string_view fault) {
    const std::string name = fmt::format("{}{}{}", event.name, branch.empty() ? "" : " ", branch);
    points_.insert("transition: " + name);
    points_.insert(fmt::format("situation: {}, {}, {} {}", name, raft::name_of(role), time, fault));
  };
  bool faulted = false;
  for (const Fault& fault : faults_) {
    const bool concerns = fault.nodes.empty() || std::find(fault.nodes.begin(), fault.nodes.end(),
                                                           event.node) != fault.nodes.end();
    if (!concerns || event.at < fault.from || event.at - kAftermath > fault.until) continue;
    faulted = true;
    const bool over = event.at >= fault.until;
    if (is_new(hashed(hash + (over ? 1 : 0), fault.name)))
      add(over ? "after" : "during", fault.name);
  }
  if (!faulted && is_new(hash)) add("no", "fault");
}

void Coverage::note_crash(const evidence::NodeEvent& event) {
  const Node before = std::exchange(nodes_[event.node.value], {});
  if (event.incarnation == 1) return;
  faults_.push_back({"", "restart", {event.node}, event.at, event.at});
  if (before.stopped) return;
  points_.insert(fmt::format("crash: as {}", raft::name_of(before.role)));
  if (std::get<evidence::Recovered>(event.detail).torn_bytes > 0)
    points_.insert("crash: with a torn log");
  for (std::size_t bit = 0; bit < kDecisions.size(); ++bit) {
    if ((before.unsynced >> bit) & 1U)
      points_.insert(fmt::format("crash: before {} is durable", kDecisions[bit]));
  }
}

void Coverage::on_operation(const evidence::Operation& operation) {
  if (operation.phase != evidence::Operation::Phase::invoke) ++operations_;
  under_faults_.on_operation(operation);
  last_operation_ = operation.at;
}

void Coverage::on_fault(const evidence::FaultEvent& event) {
  under_faults_.on_fault(event);
  if (std::holds_alternative<evidence::RunStarted>(event.detail)) start_ = event.at;
  const auto end = [&](const std::string& id) {
    for (Fault& fault : faults_) {
      if (fault.id == id) fault.until = std::min(fault.until, event.at);
    }
  };
  if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    ++activity_["faults"];
    if (!started->cut().empty()) ++activity_["partitions"];
    end(started->id);
    if (started->traits().lasts())
      faults_.push_back({started->id, started->fault, started->targets, event.at});
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    end(ended->id);
  } else if (const auto* start = std::get_if<evidence::NodeStarted>(&event.detail)) {
    if (start->incarnation > 1) ++activity_["restarts"];
  } else if (std::holds_alternative<evidence::NodeKilled>(event.detail)) {
    ++activity_["kills"];
  } else if (const auto* test = std::get_if<evidence::TestEvent>(&event.detail)) {
    if (!node::ends_test(test->report.what)) return;
    ++activity_["test_runs"];
    activity_["faults_before_a_test"] = activity_["faults"];
  } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
    const node::DiskReport& met = disk->report;
    if (met.file.empty() || points_.size() >= kMostPoints) return;
    points_.insert(fmt::format("disk: {} {}, {}", squall::json_value(met.effect),
                               squall::json_value(met.call), evidence::pattern_of_line(met.file)));
  }
}

void Coverage::on_network(const evidence::NetworkEvent& event) {
  // The deliveries between servers are not logged. A snapshot or a flood shows in the totals.
  const auto* link = std::get_if<evidence::LinkTotal>(&event.detail);
  if (link && last_on_link_.empty() && link->outcomes.sent.messages > 0) {
    const proxy::Count& sent = link->outcomes.sent;
    points_.insert(fmt::format("packets: up to {} of up to {} bytes", std::bit_ceil(sent.messages),
                               std::bit_ceil(sent.bytes / sent.messages)));
  }
  const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
  if (!message) return;
  if (message->fate != evidence::MessageEvent::Fate::forwarded) {
    if (is_new(hashed(~static_cast<std::uint64_t>(message->fate), message->reason)) &&
        message->reason != "shutdown") {
      points_.insert(fmt::format("network: {}{}{}", event.name,
                                 message->reason.empty() ? "" : " by ", message->reason));
    }
    return;
  }
  const unsigned code = 1 + 2 * static_cast<unsigned>(message->type) + (message->reply ? 1 : 0);
  const unsigned before =
      std::exchange(grown_to(grown_to(last_on_link_, message->src), message->dst),
                    static_cast<std::uint8_t>(code));
  if (before != 0 && before != code && is_new(before * 256 + code)) {
    points_.insert(fmt::format("messages: {}, then {}", name_of_code(before), name_of_code(code)));
  }
}

void Coverage::on_caught_up() {
  under_faults_.on_caught_up();
  std::erase_if(faults_, [this](const Fault& fault) { return fault.until < now_ - kAftermath; });
}

Activity Coverage::activity() const {
  Activity all = activity_;
  for (const char* name : {"faults", "kills", "restarts", "partitions", "elections", "terms"})
    all.try_emplace(name, 0);
  all["commits"] = commits_;
  all["operations"] = operations_;
  const OperationsUnderFaults::Counts under_faults = under_faults_.counts();
  all["ended_under_faults"] = under_faults.ended;
  all["succeeded_under_faults"] = under_faults.succeeded;
  return all;
}

std::set<std::string> Coverage::faults_in_force() const {
  std::set<std::string> names;
  for (const Fault& fault : faults_) {
    if (fault.until == raft::Time::max()) names.insert(fault.name);
  }
  return names;
}

}  // namespace search
