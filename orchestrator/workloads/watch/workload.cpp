// SPDX-License-Identifier: Apache-2.0
// Every second client watches a key, and the others write to the watched keys. A watcher polls its
// driver for the events that have arrived on its stream. The events of an answer that came too late
// are gone from that stream, so after any failure the watcher opens a new one and resumes. It
// begins a new subscription, without resuming, if it jumps or if its revision is compacted.
//
// Example: a watcher sees the revisions 7 and 8, and its next poll times out. It resumes after 8.
#include "orchestrator/workloads/workload.h"

#include <algorithm>
#include <map>
#include <utility>

#include "orchestrator/workloads/shipped.h"

namespace workloads {
namespace {

// A watcher reconnects voluntarily after one in this many answers with events. It never leaves a
// silent stream, since that would hide a stream that has stalled.
constexpr std::uint64_t kAnswersPerStream = 30;
constexpr std::uint64_t kMaxJumpAhead = 40;  // revisions
constexpr int kPausesPerTimeout = 4;         // of a slow reader

class WatchGenerator final : public OperationGenerator {
 public:
  // Watchers can disagree only if a key has two of them.
  WatchGenerator(const WorkloadSpec& spec, unsigned nodes)
      : spec_(spec),
        nodes_(nodes),
        watchers_(spec.clients / 2),
        keys_(std::clamp<std::size_t>(watchers_.size() / 2, 1, spec.keys)) {}

  Call next(std::size_t client, const std::string& id, raft::Random& random) override {
    if (is_watcher(client)) return poll(client, random);
    const std::size_t key = random.below(keys_.size());
    if (!draws_percent(spec_.deletes, random)) return {write(key, id)};
    return {operation_with(node::OpKind::remove, key_name(key))};
  }

  void on_end(std::size_t client, const node::Operation& operation,
              const evidence::Operation& end) override {
    const bool is_ok = end.phase == evidence::Operation::Phase::ok;
    if (client == kFinalClient) {
      if (is_ok) keys_[finished_keys_++].last_value = operation.value;
      return;
    }
    if (!is_watcher(client)) return;
    Watcher& watcher = watchers_[client / 2];
    // The finish may have begun a new subscription while this poll was open.
    if (watcher.polled != watcher.subscription) return;
    if (!is_ok) watcher.node = {};
    const node::ReplyFields reply = reply_of(end);
    watcher.got_events = false;
    for (const node::WatchEvent& event : reply.events) {
      present_ = std::max(present_, event.revision);
      // Resuming from a notification would make an early one look like a missing event.
      if (event.type == node::WatchEvent::Type::progress) continue;
      watcher.got_events = true;
      watcher.revision = std::max(watcher.revision, event.revision);
      if (!event.value.starts_with("final.")) continue;
      keys_[key_of(client)].final_revisions[event.value] = event.revision;
      watcher.final_values.push_back(event.value);
    }
    if (reply.compacted == 0) return;
    watcher.node = {};
    present_ = std::max(present_, reply.compacted - 1);
    if (reply.compacted - 1 > watcher.revision) watcher.begin_after(reply.compacted - 1);
  }

  std::optional<node::Operation> next_final(const std::string& id) override {
    if (!is_finishing_) {
      is_finishing_ = true;
      // The last write may stay below a future revision, and a slow reader has no time for it.
      for (Watcher& watcher : watchers_) {
        if (watcher.revision > present_) watcher.begin_after(present_);
        if (watcher.is_slow) watcher.node = {};
      }
    }
    if (finished_keys_ == keys_.size()) return std::nullopt;
    return write(finished_keys_, id);
  }

  bool waits_at_finish(std::size_t client) const override {
    if (!is_watcher(client)) return false;
    const Watcher& watcher = watchers_[client / 2];
    const Key& key = keys_[key_of(client)];
    const auto last = key.final_revisions.find(key.last_value);
    const bool began_later = last != key.final_revisions.end() && watcher.floor >= last->second;
    return !began_later && !std::ranges::contains(watcher.final_values, key.last_value);
  }

  // The checks of registers know no deletes.
  std::vector<node::Operation> reads_of_all() const override {
    std::vector<node::Operation> reads;
    for (std::size_t key = 0; key < keys_.size() && spec_.deletes == 0; ++key)
      reads.push_back({node::OpKind::get, key_name(key), {}, {}});
    return reads;
  }

 private:
  struct Watcher {
    raft::NodeId node{};  // 0: it has no stream
    std::int64_t stream = 0;
    bool is_slow = false;  // on this stream
    std::int64_t subscription = 0;
    std::int64_t polled = 0;    // the subscription of its latest poll
    std::int64_t floor = 0;     // its subscription began after this revision
    std::int64_t revision = 0;  // from which it would resume
    bool got_events = false;    // in the last answer
    // An event may arrive before the answer to its write.
    std::vector<std::string> final_values;

    void begin_after(std::int64_t after) {
      node = {};
      ++subscription;
      floor = revision = after;
    }
  };
  struct Key {
    std::string last_value;  // the write of the finish, once acknowledged
    std::map<std::string, std::int64_t> final_revisions;  // by value
  };

  Call poll(std::size_t client, raft::Random& random) {
    Watcher& watcher = watchers_[client / 2];
    const bool got_events = watcher.got_events;
    if (got_events && random.below(kAnswersPerStream) == 0) watcher.node = {};
    if (got_events && !is_finishing_ && draws_percent(spec_.jumps, random))
      watcher.begin_after(draw_start(random));
    if (watcher.node == raft::NodeId{}) {
      watcher.node = raft::NodeId{random.between(1, nodes_)};
      watcher.is_slow = !is_finishing_ && draws_percent(spec_.slow_reads, random);
      ++watcher.stream;
    }
    watcher.polled = watcher.subscription;
    const auto in_ms = [](raft::Duration time) {
      return std::chrono::ceil<std::chrono::milliseconds>(time).count();
    };
    const node::RequestFields fields{
        .stream = watcher.stream,
        .after = watcher.revision,
        .wait_ms = in_ms(spec_.request_timeout / 2),
        .subscription = watcher.subscription,
        .pause_ms = watcher.is_slow ? in_ms(spec_.request_timeout / kPausesPerTimeout) : 0,
        .progress = draws_percent(spec_.progress_requests, random)};
    return {operation_with(node::OpKind::watch, key_name(key_of(client)), fields), watcher.node};
  }

  // A past revision, the present one, or a future one.
  std::int64_t draw_start(raft::Random& random) const {
    switch (random.below(3)) {
      case 0:
        return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(present_) + 1));
      case 1:
        return present_;
      default:
        return std::min(present_, INT64_MAX - std::int64_t{kMaxJumpAhead}) +
               static_cast<std::int64_t>(random.between(1, kMaxJumpAhead));
    }
  }

  static bool is_watcher(std::size_t client) { return client % 2 == 1; }
  static std::string key_name(std::size_t key) { return "w" + std::to_string(key + 1); }
  static node::Operation write(std::size_t key, const std::string& id) {
    return {node::OpKind::put, key_name(key), id, {}};
  }
  std::size_t key_of(std::size_t client) const { return client / 2 % keys_.size(); }

  WorkloadSpec spec_;
  unsigned nodes_;
  std::vector<Watcher> watchers_;
  std::vector<Key> keys_;
  std::int64_t present_ = 0;  // the highest revision that any watcher has seen
  bool is_finishing_ = false;
  std::size_t finished_keys_ = 0;
};

}  // namespace

const Implementation kWatch{"watch", make<WatchGenerator>, decide_watch};

}  // namespace workloads
