// SPDX-License-Identifier: Apache-2.0
// Every second client watches a key, and the others write to the watched keys. A watcher polls its
// driver for the events that have arrived on its stream. The events of an answer that came too late
// are gone from that stream, so after any failure the watcher opens a new one.
#include <algorithm>

#include "orchestrator/run/clients/generators/operation_generator.h"

namespace run {
namespace {

// A watcher reconnects voluntarily after one in this many answers with events. It never leaves a
// silent stream, since that would hide a stream that has stalled.
constexpr std::uint64_t kAnswersPerStream = 30;

class WatchGenerator final : public OperationGenerator {
 public:
  // Watchers can disagree only if a key has two of them.
  WatchGenerator(const scenario::WorkloadSpec& spec, unsigned nodes)
      : nodes_(nodes),
        request_timeout_(spec.request_timeout),
        watchers_(spec.clients / 2),
        last_values_(std::clamp<std::size_t>(watchers_.size() / 2, 1, spec.keys)) {}

  Call next(std::size_t client, const std::string& id, raft::Random& random) override {
    if (!is_watcher(client)) return {write(random.below(last_values_.size()), id)};
    Watcher& watcher = watchers_[client / 2];
    const bool moves_on = watcher.got_events && random.below(kAnswersPerStream) == 0;
    if (watcher.node == raft::NodeId{} || moves_on) {
      watcher.node = raft::NodeId{random.between(1, nodes_)};
      ++watcher.stream;
    }
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(request_timeout_ / 2);
    return {operation_with(
                node::OpKind::watch, key_name(key_of(client)),
                {.stream = watcher.stream, .after = watcher.revision, .wait_ms = wait.count()}),
            {.only = {watcher.node}, .retry = false, .give_up_after = 2 * request_timeout_}};
  }

  void on_end(std::size_t client, const node::Operation& operation,
              const evidence::Operation& end) override {
    const bool is_ok = end.phase == evidence::Operation::Phase::ok;
    if (client == kFinalClient) {
      if (is_ok) last_values_[finished_keys_++] = operation.value;
      return;
    }
    if (!is_watcher(client)) return;
    Watcher& watcher = watchers_[client / 2];
    if (!is_ok) watcher.node = {};
    const std::vector<node::WatchEvent> events = reply_of(end).events;
    watcher.got_events = !events.empty();
    for (const node::WatchEvent& event : events) {
      watcher.revision = std::max(watcher.revision, event.revision);
      if (event.value.starts_with("final.")) watcher.final_values.push_back(event.value);
    }
  }

  std::optional<node::Operation> next_final(const std::string& id) override {
    if (finished_keys_ == last_values_.size()) return std::nullopt;
    return write(finished_keys_, id);
  }

  bool waits_at_finish(std::size_t client) const override {
    return is_watcher(client) && std::ranges::count(watchers_[client / 2].final_values,
                                                    last_values_[key_of(client)]) == 0;
  }

  std::vector<node::Operation> reads_of_all() const override {
    std::vector<node::Operation> reads;
    reads.reserve(last_values_.size());
    for (std::size_t key = 0; key < last_values_.size(); ++key)
      reads.push_back({node::OpKind::get, key_name(key), {}, {}});
    return reads;
  }

 private:
  struct Watcher {
    raft::NodeId node{};  // 0: it has no stream
    std::int64_t stream = 0;
    std::int64_t revision = 0;  // the highest that it has seen
    bool got_events = false;    // in the last answer
    // An event may arrive before the answer to its write.
    std::vector<std::string> final_values;
  };

  static bool is_watcher(std::size_t client) { return client % 2 == 1; }
  static std::string key_name(std::size_t key) { return "w" + std::to_string(key + 1); }
  static node::Operation write(std::size_t key, const std::string& id) {
    return {node::OpKind::put, key_name(key), id, {}};
  }
  std::size_t key_of(std::size_t client) const { return client / 2 % last_values_.size(); }

  unsigned nodes_;
  raft::Duration request_timeout_;
  std::vector<Watcher> watchers_;
  std::vector<std::string> last_values_;  // by key: the write of the finish, once acknowledged
  std::size_t finished_keys_ = 0;
};

}  // namespace

std::unique_ptr<OperationGenerator> make_watch_generator(const scenario::WorkloadSpec& spec,
                                                         unsigned nodes) {
  return std::make_unique<WatchGenerator>(spec, nodes);
}

}  // namespace run
