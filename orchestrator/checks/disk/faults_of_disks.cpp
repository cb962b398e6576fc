// SPDX-License-Identifier: Apache-2.0
// Each disk fault has hit a node's data. Otherwise it has tested nothing, and the run is `unknown`,
// unless the fault has `may_not_match`.
//
//   syncs of *.wal shall fail, and the node syncs no such file            unknown
//   all nodes lose power after a write, and none has touched its folder   unknown
//   a node that has written nothing loses power before the first write    pass
#include <algorithm>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "node/protocol/requests.h"
#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks {
namespace {

using node::DiskEffect;

bool may_cause(const evidence::FaultStarted& fault, const evidence::DiskEvent& disk) {
  if (!fault.machine || !std::ranges::contains(fault.targets, disk.node)) return false;
  return std::visit(
      [&]<class Fault>(const Fault& one) {
        if constexpr (Fault::kTraits.touches_disk())
          return Fault::kEffect == disk.report.effect && node::concerns(one, disk.report.file);
        return false;
      },
      *fault.machine);
}

// Such faults on one node are one fault to its disk, which reports their effect once.
bool act_together(const evidence::FaultStarted& one, const evidence::FaultStarted& other) {
  const auto* slow = std::get_if<node::SlowDisk>(&one.machine.value());
  const auto* also = std::get_if<node::SlowDisk>(&other.machine.value());
  if (slow == nullptr || also == nullptr) return one.machine == other.machine;
  return slow->calls == also->calls && slow->file == also->file;
}

class DiskFaultsTookEffect final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
      nodes_ = run->nodes;
    } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      if (node::changes_disk(killed->how)) impacts_[killed->node].push_back({event.at});
    } else if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
      on_start(*started);
    } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
      for (Lasting& one : lasting_)
        one.has_ended = one.has_ended || one.fault.id == ended->id;
    } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
      on_effect(*disk);
    }
  }

  void on_operation(const evidence::Operation& event) override {
    if (event.phase != evidence::Operation::Phase::ok || first_write_ <= event.at) return;
    const bool has_written = event.op == node::OpKind::cas
                                 ? event.swapped
                                 : !node::only_reads({event.op, {}, event.value, {}});
    if (has_written) first_write_ = event.at;
  }

 private:
  struct Lasting {
    evidence::FaultStarted fault;
    bool had_effect = false;
    bool has_ended = false;
  };
  // The effect of a power_loss or corrupt_file on one node.
  struct Impact {
    raft::Time at{};
    std::optional<evidence::DiskEvent> miss{};
    bool has_lost = false;  // some bytes, which need not have been those of the data
  };
  // A power_loss or corrupt_file: its targets, each with the index of its Impact.
  using Strike = std::map<raft::NodeId, std::size_t>;

  void on_start(const evidence::FaultStarted& fault) {
    if (!fault.traits().touches_disk()) return;
    if (fault.traits().lasts()) return lasting_.push_back({.fault = fault});
    Strike& strike = strikes_.emplace_back();
    names_of_strikes_.push_back(fault.fault);
    for (const raft::NodeId node : fault.targets) {
      if (!impacts_[node].empty()) strike[node] = impacts_[node].size() - 1;
    }
  }

  void on_effect(const evidence::DiskEvent& disk) {
    const DiskEffect effect = disk.report.effect;
    if (node::is_miss(effect) && !impacts_[disk.node].empty())
      impacts_[disk.node].back().miss = disk;
    if (effect == DiskEffect::lost && !impacts_[disk.node].empty())
      impacts_[disk.node].back().has_lost = true;
    const bool hides = effect == DiskEffect::unseen || effect == DiskEffect::undamaged;
    if (hides && !disk.may_not_match && missed_.empty()) missed_ = disk.sentence();
    const auto latest = std::find_if(lasting_.rbegin(), lasting_.rend(), [&](const Lasting& one) {
      return may_cause(one.fault, disk);
    });
    if (latest == lasting_.rend()) return;
    latest->had_effect = true;
    for (Lasting& one : lasting_) {
      if (!one.has_ended && may_cause(one.fault, disk) && act_together(one.fault, latest->fault))
        one.had_effect = true;
    }
  }

  // The report that shows that the fault hit no node's data. A node may be idle because it lags, or
  // because nobody writes. But each acknowledged write is on one node of every majority. If no node
  // syncs and all lose power, the clients must see a loss; so if they see none, the changes were
  // not those of the data.
  const evidence::DiskEvent* miss_of(const Strike& strike) const {
    const evidence::DiskEvent* first = nullptr;
    for (const auto& [node, index] : strike) {
      RAFT_ASSERT(index < impacts_.at(node).size());
      const auto& [at, miss, has_lost] = impacts_.at(node)[index];
      if (!miss || miss->report.effect == DiskEffect::unseen) return nullptr;
      const bool has_had_time = first_write_ <= at - time_to_replicate();
      const bool must_have_data =
          (2 * strike.size() > nodes_ && first_write_ <= at) || (has_had_time && !has_met_data());
      if (miss->report.effect == DiskEffect::idle && !must_have_data) return nullptr;
      const bool must_have_lost =
          model().keeps_writes && strike.size() == nodes_ && first_write_ <= at;
      if (miss->report.effect == DiskEffect::unsynced && !must_have_lost) return nullptr;
      if (first == nullptr) first = &*miss;
    }
    return first;
  }

  // A follower may get a write some time after its acknowledgement.
  raft::Duration time_to_replicate() const {
    return std::max<raft::Duration>(run().course().settings().longest_timeout,
                                    std::chrono::milliseconds(300));
  }

  bool has_met_data() const {
    return std::ranges::any_of(impacts_, [](const auto& of_node) {
      return std::ranges::any_of(of_node.second, [](const Impact& impact) {
        return !impact.miss || impact.miss->report.effect == DiskEffect::unsynced;
      });
    });
  }

  Conclusion conclude(const Ending&) override {
    if (lasting_.empty() && strikes_.empty()) return {.applies = false};
    std::uint64_t effective = 0;
    FaultCounts effects;
    for (const auto& [strike, name] : std::views::zip(strikes_, names_of_strikes_)) {
      const evidence::DiskEvent* miss = miss_of(strike);
      const bool has_met = miss == nullptr || std::ranges::any_of(strike, [this](const auto& one) {
                             return impacts_.at(one.first)[one.second].has_lost;
                           });
      if (has_met && !strike.empty()) ++effects[name];
      effective += has_met ? 1 : 0;
      if (miss == nullptr || miss->may_not_match || !missed_.empty()) continue;
      missed_ = miss->sentence() + " (is the node's data outside its data directory?)";
    }
    for (const auto& [fault, had_effect, has_ended] : lasting_) {
      effective += had_effect ? 1 : 0;
      if (had_effect) ++effects[fault.fault];
      if (had_effect || fault.may_not_match || !missed_.empty()) continue;
      missed_ = fmt::format("the fault '{}' affected no call, so it tested nothing", fault.id);
    }
    const std::size_t all = lasting_.size() + strikes_.size();
    Conclusion conclusion = having_seen(
        fmt::format("{} of {} met a disk", effective, evidence::count(all, "disk fault")),
        missed_.empty() ? "" : missed_ + "; `may_not_match: true` allows this");
    conclusion.judged = all;
    conclusion.effects = std::move(effects);
    return conclusion;
  }

  std::vector<Lasting> lasting_;
  std::vector<Strike> strikes_;
  std::vector<std::string> names_of_strikes_;
  std::map<raft::NodeId, std::vector<Impact>> impacts_;
  std::size_t nodes_ = 0;
  raft::Time first_write_ = raft::Time::max();  // that was acknowledged
  std::string missed_;
};

}  // namespace

std::unique_ptr<Check> disk_faults_took_effect() {
  return std::make_unique<DiskFaultsTookEffect>();
}

}  // namespace checks
