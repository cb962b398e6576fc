// SPDX-License-Identifier: Apache-2.0
// The cluster sends no more messages than it needs, and nodes keep their logs short.
//
// The check computes a limit for the requests of each type from the events of the run. A leader
// needs at most one AppendEntries to each other node for each heartbeat interval, each entry that
// it appended, each rejection and each read. A candidate needs one RequestVote to each other node.
// A snapshot needs one InstallSnapshot for each chunk; while a follower receives one, its
// heartbeats are InstallSnapshots, too. Lost messages and retries need more, so the limit is
// kTimesOver times this number. A cluster exceeds it if a leader sends entries again with every
// heartbeat, or if candidates ask without pause.
//
// The bytes of each type are limited in the same way. No more replies are sent than requests were
// delivered. A node takes a snapshot whenever it has applied `snapshot_threshold` entries since the
// last one. settings_kept.h judges the other numbers in its settings.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/settings_kept.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/log_bytes.h"

namespace checks {
namespace {

const Rule kSettingIgnored{"within_limits.setting_ignored", Rule::resource, "The scenario",
                           "a node respects its settings."};
const Rule kNoSnapshot{"within_limits.no_snapshot", Rule::resource, "Section 7",
                       "a snapshot limits the growth of the log."};
const Rule kFewHeartbeats{"within_limits.few_heartbeats", Rule::timing, "Figure 2",
                          "leaders send heartbeats at their interval."};
const Rule kTooManyMessages{"within_limits.too_many_messages", Rule::resource, "Section 9.3",
                            "the nodes send no more requests and replies than they need."};

constexpr const char* kMessages =
    "Traffic (sections 5.1, 5.2, 7): servers send no more RPCs than they need, and answer each "
    "once.";
constexpr const char* kLogRule =
    "Log size (section 7): each server takes snapshots independently, when its log reaches a fixed "
    "size.";
constexpr std::uint64_t kTimesOver = 4;
constexpr std::uint64_t kAllowance = 100;     // messages, so that short runs stay below the limit
constexpr std::uint64_t kMessageBytes = 256;  // of a message without entries and snapshot data
constexpr std::uint64_t kMemberBytes = 32;    // for each node in a configuration
constexpr std::uint64_t kEntriesPerRetry = 256;  // a full message, by default
constexpr std::uint64_t kFastestClock = 10;      // highest speed that a clock fault can set
constexpr std::uint64_t kUnlimited = 1 << 30;    // bytes; no snapshot of a run is as large

class WithinLimits final : public Check {
 public:
  void on_network(const evidence::NetworkEvent& event) override {
    if (const auto* message = std::get_if<evidence::MessageEvent>(&event.detail)) {
      const bool may_read = message->type == proxy::MessageType::client ||
                            message->type == proxy::MessageType::read_index;
      if (may_read && message->fate == evidence::MessageEvent::Fate::duplicated) ++copies_;
    }
    const auto* total = std::get_if<evidence::TypeTotal>(&event.detail);
    if (!total || total->type == "absent") return;
    Totals& totals = totals_[total->type];
    (total->request ? totals.requests : totals.replies) = *total;
    (total->request ? totals.requests_at : totals.replies_at) = event.where;
  }

  void on_fault(const evidence::FaultEvent& event) override {
    settings_.on_fault(event);
    if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
      if (fault->traits().impact == squall::NodeImpact::wrong_clock) fastest_ = kFastestClock;
    } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
      exits_[{exited->node, exited->incarnation}] = event.at;
    }
  }

  void on_operation(const evidence::Operation& operation) override {
    if (operation.phase == evidence::Operation::Phase::invoke) {
      const std::uint64_t bytes = replay::size_of(run().requests().latest().command);
      largest_command_ = std::max(largest_command_, bytes);
    } else if (operation.op == node::OpKind::get) {
      reads_ += operation.attempts;
    }
  }

  void on_node(const evidence::NodeEvent& event) override {
    settings_.on_node(event, run().node(event.node));
    std::visit([&](const auto& detail) { on_event(servers_[event.node], event, detail); },
               event.detail);
  }

  Conclusion conclude(const Ending& ending) override {
    if (!ending.whole) return cannot_tell("the evidence is incomplete");
    if (const auto breach = settings_.breach())
      violated({kSettingIgnored}, breach->message, breach->lines);
    Conclusion conclusion;
    conclusion.applies = !totals_.empty() && interval_ > raft::Time{};
    if (!conclusion.applies) return conclusion;
    for (auto& [node, server] : servers_)
      end_leadership(server);
    for (const auto& [process, since] : led_until_exit_)
      led_ += std::max(exits_[process] - since, raft::Time{});
    judge_appends();
    judge_snapshots();
    judge_elections();
    judge_reads();
    for (const auto& [type, totals] : totals_)
      judge_replies(type, totals);
    judge_heartbeats();
    ledger().count({&kTooManyMessages, &kSettingIgnored}, sent_);
    ledger().count(kFewHeartbeats, heartbeats());
    ledger().count(kNoSnapshot, entries_);
    conclusion.saw = fmt::format(
        "{} for {}, {} and {}; at most {} applied since a snapshot",
        evidence::count(sent_, "message"), evidence::count(heartbeats(), "heartbeat"),
        evidence::count(entries_, "entry", "entries"), evidence::count(elections_, "election"),
        evidence::count(longest_, "entry", "entries"));
    return conclusion;
  }

 private:
  struct Totals {
    evidence::TypeTotal requests;
    evidence::TypeTotal replies;
    evidence::Where requests_at;
    evidence::Where replies_at;
  };
  using Process = std::pair<raft::NodeId, std::uint32_t>;
  struct Server {
    Process process;
    evidence::Started settings;
    std::optional<raft::Time> leads_since;
    std::set<raft::NodeId> receivers;  // of its snapshot
    raft::Index snapshot;              // last entry that its own snapshot covers
    bool snapshot_due = false;
    raft::Index applied;
    evidence::Where applied_at;
  };

  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Started& started) {
    end_leadership(server);
    server = {};
    server.process = {event.node, event.incarnation};
    server.settings = started;
    if (started.wiped) ++new_disks_;
    if (interval_ == raft::Time{}) interval_ = started.heartbeat_interval;
    interval_ = std::min(interval_, started.heartbeat_interval);
    if (!started.compaction) return;
    const std::uint64_t chunk =
        std::max<std::uint64_t>(started.compaction->snapshot_chunk_bytes, 1);
    smallest_chunk_ = smallest_chunk_ == 0 ? chunk : std::min(smallest_chunk_, chunk);
  }
  void on_event(Server& server, const evidence::NodeEvent&, const evidence::Recovered& recovered) {
    server.snapshot = recovered.snapshot.index;
    ++transfers_;  // a snapshot that the node was receiving starts again
  }
  void on_event(Server& server, const evidence::NodeEvent& event, const evidence::RoleChanged&) {
    step_down(server, event.at);
    if (event.role == raft::Role::candidate) ++elections_;
    if (event.role != raft::Role::leader) return;
    ++leaderships_;
    server.leads_since = event.at;
  }
  void on_event(Server&, const evidence::NodeEvent&, const evidence::TimedOut&) { ++elections_; }
  void on_event(Server&, const evidence::NodeEvent&, const evidence::Transfer&) { ++elections_; }
  void on_event(Server&, const evidence::NodeEvent&, const evidence::AppendRejected&) {
    ++rejections_;
  }
  void on_event(Server&, const evidence::NodeEvent& event,
                const evidence::EntriesAppended& appended) {
    if (event.role == raft::Role::leader) entries_ += appended.entries.size();
  }
  void on_event(Server& server, const evidence::NodeEvent&,
                const evidence::ProgressChanged& changed) {
    server.receivers.erase(changed.peer);
    if (changed.replication != "snapshot") return;
    server.receivers.insert(changed.peer);
    ++transfers_;
  }
  void on_event(Server& server, const evidence::NodeEvent&, const evidence::SnapshotTaken& taken) {
    largest_snapshot_ = std::max(largest_snapshot_, taken.bytes);
    transfers_ += server.receivers.size();  // the leader may send them the new one instead
    server.snapshot = taken.last.index;
    server.snapshot_due = false;
  }
  void on_event(Server& server, const evidence::NodeEvent&,
                const evidence::SnapshotInstalled& installed) {
    server.snapshot = installed.last.index;
    server.snapshot_due = false;
  }
  void on_event(Server& server, const evidence::NodeEvent& event,
                const evidence::Applied& applied) {
    if (server.snapshot_due) {
      violated(
          {kNoSnapshot},
          fmt::format("{} {} has applied entry {}, but its last snapshot covers only the entries "
                      "up to {}. It should take a snapshot every {} entries.",
                      kLogRule, node::node_name(event.node), server.applied.value,
                      server.snapshot.value, server.settings.compaction->snapshot_threshold),
          {event.where, server.applied_at});
    }
    server.applied = applied.entries.back().entry.index;
    server.applied_at = event.where;
    if (server.applied <= server.snapshot) return;
    longest_ = std::max(longest_, server.applied - server.snapshot);
    const auto& settings = server.settings.compaction;
    server.snapshot_due = settings && settings->snapshot_threshold != 0 &&
                          settings->max_snapshot_bytes >= kUnlimited &&
                          server.applied - server.snapshot >= settings->snapshot_threshold;
  }
  template <class Other>
  void on_event(Server&, const evidence::NodeEvent&, const Other&) {}

  // The node led until its process ended. faults.jsonl says when that was.
  void end_leadership(Server& server) {
    if (server.leads_since) led_until_exit_.emplace_back(server.process, *server.leads_since);
    server.leads_since.reset();
  }
  void step_down(Server& server, raft::Time at) {
    if (server.leads_since) led_ += at - *server.leads_since;
    server.leads_since.reset();
    server.receivers.clear();
  }

  std::uint64_t others() const { return servers_.size() - 1; }
  // The heartbeat intervals in `time`, by the fastest clock of the run.
  std::uint64_t intervals(raft::Time time) const {
    return fastest_ * static_cast<std::uint64_t>(std::max<std::int64_t>(time / interval_, 0));
  }
  std::uint64_t heartbeats() const { return intervals(led_) + leaderships_; }
  // A node can't distinguish a read from a copy that the network made of it.
  std::uint64_t reads() const { return reads_ + copies_; }
  // The most bytes that this number of messages needs without entries and snapshot data.
  std::uint64_t overhead(std::uint64_t messages) const {
    return messages * (kMessageBytes + kMemberBytes * servers_.size());
  }

  // After a rejection the leader sends the entries again that the follower lacks. A new disk needs
  // all of them.
  void judge_appends() {
    const std::uint64_t refills = new_disks_ * entries_;
    const std::uint64_t again = rejections_ * std::min(entries_, kEntriesPerRetry);
    const std::uint64_t retries =
        rejections_ *
        settings_.messages_per_retry(std::min(entries_, kEntriesPerRetry), largest_command_);
    judge("append_entries", others() * (heartbeats() + entries_ + retries + reads()) + refills,
          (others() * entries_ + again + refills) * largest_command_);
  }
  // Any request of a leader serves as a heartbeat.
  void judge_heartbeats() {
    const Totals& appends = totals_["append_entries"];
    const std::uint64_t sent =
        appends.requests.messages + totals_["install_snapshot"].requests.messages;
    const std::uint64_t owed = settings_.heartbeats_owed();
    if (2 * sent + kAllowance >= owed) return;
    violated(
        {kFewHeartbeats},
        fmt::format(
            "Leaders (Figure 2, section 5.2): repeat heartbeats during idle periods to prevent "
            "election timeouts. The leaders sent {}, but their heartbeat_interval needs {}.",
            evidence::count(sent, "message"), evidence::grouped(owed)),
        {appends.requests_at});
  }
  void judge_snapshots() {
    const std::uint64_t chunks =
        largest_snapshot_ / std::max<std::uint64_t>(smallest_chunk_, 1) + 2;
    judge("install_snapshot", others() * (heartbeats() + reads()) + transfers_ * chunks,
          transfers_ * largest_snapshot_);
  }
  void judge_elections() {
    for (const char* type : {"pre_vote", "request_vote", "timeout_now"})
      judge(type, others() * elections_, 0);
  }
  void judge_reads() { judge("read_index", reads(), 0); }

  // The cluster needs `needed` requests of this type, with `bytes` of entries or snapshot data.
  void judge(const std::string& type, std::uint64_t needed, std::uint64_t bytes) {
    const auto found = totals_.find(type);
    if (found == totals_.end()) return;
    const evidence::TypeTotal& sent = found->second.requests;
    const evidence::Where where = found->second.requests_at;
    sent_ += sent.messages;
    exceeds(type, "messages", sent.messages, kTimesOver * needed + kAllowance, where);
    exceeds(type, "bytes", sent.bytes, kTimesOver * bytes + overhead(sent.messages), where);
  }

  void exceeds(const std::string& type, const char* detail, std::uint64_t sent, std::uint64_t most,
               evidence::Where where) {
    if (sent <= most) return;
    violated(
        {kTooManyMessages},
        fmt::format(
            "{} The nodes sent {} {} of {}. {}, {}, {}, {}, {} and {} of a snapshot explain "
            "at most {}.",
            kMessages, evidence::grouped(sent), detail, type,
            evidence::count(heartbeats(), "heartbeat"),
            evidence::count(entries_, "entry", "entries"), evidence::count(elections_, "election"),
            evidence::count(rejections_, "rejection"), evidence::count(reads_, "read"),
            evidence::count(transfers_, "transfer"), evidence::grouped(most)),
        {where});
  }

  void judge_replies(const std::string& type, const Totals& totals) {
    sent_ += totals.replies.messages;
    if (totals.replies.messages > totals.requests.delivered) {
      violated(
          {kTooManyMessages},
          fmt::format("{} The nodes sent {} replies to {}, but only {} requests were delivered.",
                      kMessages, evidence::grouped(totals.replies.messages), type,
                      evidence::grouped(totals.requests.delivered)),
          {totals.replies_at, totals.requests_at});
    }
    if (type == "client") return;  // these replies contain values
    exceeds("replies to " + type, "bytes", totals.replies.bytes, overhead(totals.replies.messages),
            totals.replies_at);
  }

  SettingsKept settings_;
  std::map<std::string, Totals> totals_;  // by type
  replay::ByNode<Server> servers_;
  std::map<Process, raft::Time> exits_;
  std::vector<std::pair<Process, raft::Time>> led_until_exit_;  // and since when
  raft::Time interval_{};      // the shortest heartbeat interval of all nodes
  std::uint64_t fastest_ = 1;  // speed of the fastest clock
  std::uint64_t sent_ = 0;

  raft::Time led_{};  // sum over all leaders
  std::uint64_t leaderships_ = 0;
  std::uint64_t entries_ = 0;
  std::uint64_t elections_ = 0;
  std::uint64_t rejections_ = 0;
  std::uint64_t new_disks_ = 0;
  std::uint64_t largest_command_ = kMessageBytes;
  std::uint64_t reads_ = 0;   // each attempt of a client counts
  std::uint64_t copies_ = 0;  // that the network made of requests that may be reads

  std::uint64_t transfers_ = 0;  // snapshots sent to one node
  std::uint64_t largest_snapshot_ = 0;
  std::uint64_t smallest_chunk_ = 0;
  std::uint64_t longest_ = 0;  // most entries applied since a snapshot
};

}  // namespace

std::unique_ptr<Check> within_limits() {
  return std::make_unique<WithinLimits>();
}

}  // namespace checks
