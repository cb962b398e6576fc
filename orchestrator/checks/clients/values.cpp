// SPDX-License-Identifier: Apache-2.0
// A value that a client reads names the writes that made it, since written values are unique:
// "c1.4c2.7 " is the put c1.4 and the append c2.7. A value that several operations wrote, or none,
// is left to the check `linearizable`.
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/clients/node_ends.h"
#include "orchestrator/checks/excuses.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_clients {
namespace {

// The client that reads every key after the last step.
constexpr std::string_view kFinalReader = "final";

class ByValues : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override { excuses_.on_fault(event); }
  void on_node(const evidence::NodeEvent& event) final {
    if (excuses_.allows_losses()) excuses_.on_node(event);
  }

  void on_operation(const evidence::Operation& event) final {
    using Phase = evidence::Operation::Phase;
    if (!node::is_of_register(event.op) || !applies()) return;
    Key& key = keys_[event.key];
    ++now_;
    if (event.op == node::OpKind::get) {
      if (event.phase == Phase::invoke) open_[event.client] = key.newest;
      if (event.phase == Phase::ok)
        on_read(event, writes_in(key, event.value), open_[event.client]);
    } else if (event.phase == Phase::invoke) {
      invoked(key, event);
    } else if (Write* write = open_[event.client]; write != nullptr && event.phase != Phase::info) {
      write->where = event.where;
      write->failed =
          event.phase == Phase::fail || (event.op == node::OpKind::cas && !event.swapped);
      if (write->failed) return;
      write->acknowledged = now_;
      write->node = event.node;
      write->answered_at = event.at;
      if (key.newest == nullptr || key.newest->invoked < write->invoked) key.newest = write;
    }
  }

 protected:
  static constexpr std::uint64_t kNever = UINT64_MAX;
  // Times count the lines of the history.
  struct Write {
    std::string name;
    std::uint64_t invoked = 0;
    std::uint64_t acknowledged = kNever;
    bool appends = false;
    bool failed = false;
    raft::NodeId node{};
    evidence::Where where{};
    raft::Time invoked_at{};
    raft::Time answered_at{};
  };
  using Writes = std::vector<const Write*>;

  virtual bool applies() const { return true; }
  // `writes` made the value, the last one first. Of the writes that were acknowledged before the
  // read began, `newest` began last.
  virtual void on_read(const evidence::Operation& read, const Writes& writes,
                       const Write* newest) = 0;

  Conclusion judged_reads() const {
    if (reads_ == 0) return {{}, {}, false};
    return having_seen(fmt::format("{} judged by value", evidence::count(reads_, "read")));
  }
  std::uint64_t writes() const { return writes_; }
  // Whether each value of the key names its writes.
  bool has_unique_values(const std::string& key) const { return !keys_.at(key).ambiguous; }

  Excuses excuses_;
  std::uint64_t reads_ = 0;

 private:
  struct Key {
    std::map<std::string, Write, std::less<>> by_value{{"", Write{"no write", 0, 0}}};
    std::set<std::size_t> appended_sizes;
    Write* newest = nullptr;
    bool ambiguous = false;
  };

  void invoked(Key& key, const evidence::Operation& event) {
    ++writes_;
    const bool appends = event.op == node::OpKind::append;
    const auto [place, is_new] = key.by_value.try_emplace(
        event.value,
        Write{evidence::request_name(event.client, event.request), now_, kNever, appends});
    key.ambiguous = key.ambiguous || !is_new;
    if (appends) key.appended_sizes.insert(event.value.size());
    place->second.where = event.where;
    place->second.invoked_at = event.at;
    open_[event.client] = &place->second;
  }

  // Stops where not exactly one write fits.
  static Writes writes_in(const Key& key, std::string_view value) {
    Writes writes;
    while (!key.ambiguous && (writes.empty() || writes.back()->appends)) {
      std::vector<std::pair<const Write*, std::size_t>> fitting;
      const auto look = [&](std::size_t size, bool appends) {
        const auto found = key.by_value.find(value.substr(value.size() - size));
        if (found != key.by_value.end() && found->second.appends == appends)
          fitting.emplace_back(&found->second, size);
      };
      look(value.size(), false);
      for (const std::size_t size : key.appended_sizes)
        if (size <= value.size()) look(size, true);
      if (fitting.size() != 1) break;
      writes.push_back(fitting[0].first);
      value.remove_suffix(fitting[0].second);
    }
    return writes;
  }

  std::uint64_t now_ = 0;
  std::uint64_t writes_ = 0;
  std::map<std::string, Key> keys_;
  std::map<std::string, Write*> open_;  // by client: its write, or `newest` for its read
};

// A read misses a write. At the end of the run the write is lost. An earlier miss ends the run
// before the final reads could tell a loss from a stale read, so the write counts as lost only
// if faults have hit the disks of a majority since then.
class NothingMissed final : public ByValues {
 public:
  explicit NothingMissed(bool at_the_end) : at_the_end_(at_the_end) {}

  void on_fault(const evidence::FaultEvent& event) override {
    ByValues::on_fault(event);
    ends_.on_fault(event);
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      has_registers_ = started->workload.empty();
  }

 private:
  static constexpr const char* kLostWrite =
      "Lost write (section 5.3): an acknowledged write is never lost.";
  static constexpr const char* kStaleOrLost =
      "Stale read or lost write (sections 8 and 5.3): a read sees every acknowledged write.";

  // The last line of the history that shows a write.
  struct Sighting {
    const Write* write = nullptr;
    raft::Time at{};
    evidence::Where where{};
  };

  struct Miss {
    raft::Time at{};
    std::string message;
    std::vector<evidence::Where> lines;
  };

  void on_read(const evidence::Operation& read, const Writes& writes,
               const Write* newest) override {
    if (writes.empty() || excuses_.is_wait_for_probe(read)) return;
    const bool is_judged = (read.client == kFinalReader) == at_the_end_;
    if (is_judged) ++reads_;
    if (newest == nullptr) return;
    const Write& seen = *writes.front();
    if (&seen == newest && !ends_.empty()) sightings_[read.key] = {newest, read.at, read.where};
    if (!missing_.empty()) {
      for (const Write* write : writes)
        missing_.erase(write->name);
    }
    if (seen.acknowledged <= newest->invoked) on_miss(read, seen, *newest, is_judged);
  }

  void on_miss(const evidence::Operation& read, const Write& seen, const Write& missed,
               bool is_judged) {
    Sighting last = sightings_[read.key];
    if (last.write != &missed) last = {&missed, missed.answered_at, missed.where};
    const auto cause = ends_.cause_in({missed.invoked_at, last.at, read.at});
    const bool follows_loss = cause && cause->hit_most_disks;
    const bool is_strict = excuses_.promises().fresh_reads && !excuses_.allows_losses();
    if (follows_loss && is_strict) missing_.insert(missed.name);
    if (!is_judged) return;
    ++misses_;
    if (first_miss_ || (!at_the_end_ && !excuses_.promises().fresh_reads)) return;
    std::string message =
        fmt::format("{} {} acknowledged the write {} to {}. Later {} answered the read {} with {}.",
                    at_the_end_ || follows_loss ? kLostWrite : kStaleOrLost,
                    node::node_name(missed.node), missed.name, read.key, node::node_name(read.node),
                    evidence::request_name(read.client, read.request),
                    seen.invoked == 0 ? "no value" : "the older value of " + seen.name);
    std::vector<evidence::Where> lines{read.where, missed.where, seen.where};
    if (cause) {
      message += fmt::format(" Between the two, {}.", cause->sentence);
      if (last.where != missed.where) lines.push_back(last.where);
      lines.push_back(cause->where);
    }
    // The excuse for a loss may be noticed only later.
    if (!excuses_.allows_losses()) violated(message, lines);
    first_miss_ = {read.at, std::move(message), std::move(lines)};
  }

  void judge_by_promises(Conclusion& conclusion) {
    const raft::Time until = excuses_.strict_until(run().course().settings().longest_timeout);
    if (first_miss_ && first_miss_->at < until)
      return violated(first_miss_->message, first_miss_->lines);
    // With another workload, the only register is the probe.
    if (reads_ == 0 || !has_registers_) return;
    if (!at_the_end_ && !excuses_.promises().fresh_reads) {
      conclusion.documented.push_back({"reads were stale", misses_, reads_});
    } else if (const auto excuse = excuses_.first()) {
      const char* what = at_the_end_ ? "final reads missed an acknowledged write"
                                     : "reads missed an acknowledged write";
      conclusion.documented.push_back({what, misses_, reads_, "after " + excuse->what});
    }
  }

  // Later writes may hide a loss from the final reads.
  Conclusion conclude(const Ending&) override {
    Conclusion conclusion = judged_reads();
    judge_by_promises(conclusion);
    if (at_the_end_ && !missing_.empty()) {
      conclusion.unknown = fmt::format(
          "a read missed the write {} after most disks were hit by a fault, and no later read "
          "shows it",
          *missing_.begin());
    }
    return conclusion;
  }

  bool at_the_end_;
  bool has_registers_ = true;
  std::uint64_t misses_ = 0;
  std::optional<Miss> first_miss_;
  NodeEnds ends_;
  std::map<std::string, Sighting> sightings_;  // by key
  std::set<std::string> missing_;              // names of writes that were missed after a loss
};

class OnceInValues final : public ByValues {
  void on_read(const evidence::Operation& read, const Writes& writes, const Write*) override {
    if (!writes.empty()) ++reads_;
    std::set<const Write*> seen;
    for (const Write* write : writes) {
      if (seen.insert(write).second && !write->failed) continue;
      violated(
          fmt::format(
              "Exactly once (section 8): a command takes effect at most once, and a "
              "failed one never. {} answered a read of {} with a value that has the write {}{}.",
              node::node_name(read.node), read.key, write->name,
              write->failed ? ", which had failed" : " twice"),
          {read.where, write->where});
    }
  }
  Conclusion conclude(const Ending&) override { return judged_reads(); }
};

// The check `linearizable` leaves out what weaker promises allow. No promise allows a value that
// nobody wrote.
class OnlyWrittenValues final : public ByValues {
  void on_read(const evidence::Operation& read, const Writes& writes, const Write*) override {
    if (!has_unique_values(read.key)) return;
    ++reads_;
    const std::string answer =
        fmt::format("{} answered the read {} of {}", node::node_name(read.node),
                    evidence::request_name(read.client, read.request), read.key);
    if (writes.empty()) {
      return violated(fmt::format("Unwritten value: {} with '{}', which no client had written.",
                                  answer, read.value.substr(0, 40)),
                      {read.where});
    }
    std::set<const Write*> seen;
    for (const Write* write : writes) {
      if (!seen.insert(write).second || write->failed) on_extra_effect(answer, read, *write);
    }
  }

  void on_extra_effect(const std::string& answer, const evidence::Operation& read,
                       const Write& write) {
    repeated_.insert(&write);
    if (!excuses_.promises().writes_once) return;
    violated(fmt::format("Repeated write: a write takes effect at most once, and a failed one "
                         "never. {} with a value that has the write {}{}.",
                         answer, write.name, write.failed ? ", which had failed" : " twice"),
             {read.where, write.where});
  }

  bool applies() const override {
    const node::Promises& promises = excuses_.promises();
    return !promises.fresh_reads || !promises.writes_once || excuses_.allows_losses();
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion = judged_reads();
    if (!repeated_.empty() && !failed()) {
      conclusion.documented.push_back(
          {"writes took effect twice, or although they had failed", repeated_.size(), writes()});
    }
    return conclusion;
  }

  std::set<const Write*> repeated_;
};

class SameEverywhere final : public ByValues {
  static constexpr const char* kRule =
      "Convergence: after the faults, the cluster takes writes and all nodes give the same "
      "answers.";

  void on_read(const evidence::Operation& read, const Writes& writes, const Write*) override {
    if (read.client != kFinalReader) return;
    ++reads_;
    answering_.insert(read.node);
    const evidence::Operation before = std::exchange(last_, read);
    // The check `acknowledged_writes_survive` judges or counts the differences then.
    if (!excuses_.promises().fresh_reads || excuses_.first() || excuses_.is_wait_for_probe(read))
      return;
    // A write without an answer may take effect between two reads.
    if (before.key != read.key || before.value == read.value || writes.empty() ||
        writes[0]->acknowledged == kNever)
      return;
    violated(fmt::format("{} For {}, {} answered '{}' and {} answered '{}'.", kRule, read.key,
                         node::node_name(before.node), before.value.substr(0, 40),
                         node::node_name(read.node), read.value.substr(0, 40)),
             {read.where, before.where});
  }

  Conclusion conclude(const Ending&) override {
    const replay::RunEnd& end = run().end();
    if (end.convergence_not_wanted()) return {{}, {}, false};
    if (end.converged()) {
      return having_seen(fmt::format("{}, answered by {}", evidence::count(reads_, "final read"),
                                     evidence::count(answering_.size(), "node")));
    }
    if (!end.not_converged()) return cannot_tell("the run ended before the nodes converged");
    if (end.not_converged()->damaged) return cannot_tell(end.not_converged()->observed);
    const std::string message = fmt::format("{} But {}.", kRule, end.not_converged()->observed);
    if (end.not_converged()->catching_up) {
      return cannot_tell(
          message + " The nodes did answer late: `finish: {timeout: ...}` gives them more time.");
    }
    const std::string late = run().lateness().worst_stall_at(end.at());
    if (!late.empty())
      return cannot_tell(fmt::format("{} The reason may be that {}.", message, late));
    violated(message, {end.where()});
    return {};
  }

  evidence::Operation last_;
  std::set<raft::NodeId> answering_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_writes_survive() {
  return std::make_unique<NothingMissed>(true);
}

std::unique_ptr<Check> no_stale_read() {
  return std::make_unique<NothingMissed>(false);
}

std::unique_ptr<Check> exactly_once() {
  return std::make_unique<OnceInValues>();
}

std::unique_ptr<Check> only_written_values() {
  return std::make_unique<OnlyWrittenValues>();
}

std::unique_ptr<Check> convergence() {
  return std::make_unique<SameEverywhere>();
}

}  // namespace checks::from_clients
