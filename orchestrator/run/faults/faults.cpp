// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/faults/faults.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/protocol/node_faults.h"
#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/faults/standby.h"
#include "orchestrator/run/run_context.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

std::vector<proxy::Address> addresses(const Faults::Nodes& nodes) {
  std::vector<proxy::Address> all;
  for (raft::NodeId node : nodes)
    all.push_back(static_cast<proxy::Address>(node.value));
  return all;
}

// A server does all its work by its clock, so that cannot stand still. One with leases keeps it.
node::SetClock frozen_clock(const RunContext& run) {
  constexpr node::SetClock kSlow{squall::Rate{100'000}};
  return scenario::is_steered_by_clock(run.scenario()) ? kSlow : node::SetClock{};
}

Nodes except_for(Nodes nodes, const Nodes& healed) {
  std::erase_if(nodes, [&](raft::NodeId node) { return contains(healed, node); });
  return nodes;
}

// The links that isolate `rest` in the direction in which `cut` isolates `all`.
std::vector<proxy::Link> same_isolation(const std::vector<proxy::Link>& cut, const Nodes& all,
                                        const Nodes& rest, unsigned size) {
  using Direction = scenario::PartitionFault::Direction;
  for (const Direction direction : {Direction::both, Direction::to}) {
    if (cut_around(all, size, direction) == cut) return cut_around(rest, size, direction);
  }
  return cut_around(rest, size, Direction::from);
}

node::ProcessState state_under(const FaultStarted& fault, raft::NodeId node) {
  if (fault.process.empty() || !contains(fault.targets, node)) return node::ProcessState::running;
  return node::fault_of_one_process(fault.fault)->state;
}

}  // namespace

proxy::Match match_of(const scenario::LinkSelector& link,
                      const std::vector<Faults::Nodes>& resolved) {
  proxy::Match match;
  std::size_t next = 0;
  if (link.src) match.src = addresses(resolved[next++]);
  if (link.dst) match.dst = addresses(resolved[next]);
  match.selection = link.selection;
  return match;
}

bool is_round_of(std::string_view id, std::string_view id_of_step) {
  if (!id.starts_with(id_of_step)) return false;
  const std::string_view rest = id.substr(id_of_step.size());
  return rest.empty() ||
         (rest[0] == '.' && rest.find_first_not_of("0123456789", 1) == std::string_view::npos);
}

void Faults::begin_as_means(FaultStarted fault) {
  begin(std::move(fault), {}, std::nullopt, MachineFaults::Origin::means);
}

bool Faults::is_freeze_of_server(const node::MachineFault& fault) const {
  return std::holds_alternative<node::FreezeTimers>(fault) &&
         (run_.wire() != nullptr || scenario::is_steered_by_status(run_.scenario()));
}

std::string Faults::conflict_with(const node::MachineFault& fault, raft::NodeId node,
                                  const std::string& replaced) const {
  return machines_.conflict_with(is_freeze_of_server(fault) ? frozen_clock(run_) : fault, node,
                                 replaced);
}

bool Faults::is_timed(const std::string& id) const {
  const auto found = active_.find(id);
  if (found == active_.end()) return false;
  const Active& active = found->second;
  // A pause has ended with the processes that it had stopped.
  if (!active.of_network && active.fault.targets.empty()) return false;
  return active.duration || active.fault.swizzle_phase > 0;
}

std::vector<std::string> Faults::rounds_of(const std::string& id_of_step) const {
  std::vector<std::string> ids;
  for (const auto& [id, active] : active_) {
    if (is_round_of(id, id_of_step)) ids.push_back(id);
  }
  return ids;
}

std::optional<raft::Time> Faults::last_end() const {
  std::optional<raft::Time> last;
  for (const auto& [id, active] : active_) {
    if (!is_timed(id)) continue;
    // A swizzle may end with its next phase, and an unconfirmed fault has all its time ahead.
    raft::Time end =
        active.ends_at.value_or(run_.now() + active.duration.value_or(raft::Duration{}));
    if (active.fault.swizzle_phase > 0) end = std::min(end, active.changes_at.value_or(end));
    last = std::max(last, std::optional(end));
  }
  return last;
}

void Faults::begin(FaultStarted fault, Nodes isolated, std::optional<raft::Duration> duration,
                   MachineFaults::Origin origin) {
  heal(fault.id);
  const bool freezes = fault.machine && std::holds_alternative<node::FreezeTimers>(*fault.machine);
  if (freezes && is_freeze_of_server(*fault.machine)) {
    fault.fault = node::SetClock::kName;
    fault.is_freeze = true;
    if (origin == MachineFaults::Origin::step) origin = MachineFaults::Origin::freeze;
    fault.machine = frozen_clock(run_);
  }
  if (!fault.process.empty()) return begin_for_process(std::move(fault), duration);
  if (fault.machine && std::holds_alternative<node::Pause>(*fault.machine)) {
    std::erase_if(fault.targets, [&](raft::NodeId node) { return !run_.view().is_running(node); });
    isolated = fault.targets;
  }
  if (fault.rule || fault.machine) {
    active_[fault.id] = {.of_network = fault.rule.has_value(),
                         .duration = duration,
                         .fault = fault,
                         .freezes = freezes};
  }
  if (fault.rule) return add_rule(std::move(fault), std::move(isolated));
  Change change{fault.id, fault, {}};
  if (fault.machine) {
    machines_.begin(fault.id, *fault.machine, fault.targets, origin);
    for (const raft::NodeId node : fault.targets)
      update_machine(node, change.awaited);
    const auto* slow = std::get_if<node::SlowDown>(&*fault.machine);
    if (slow && slow->cpu_percent < 100) {
      const auto percent = static_cast<std::int64_t>(slow->cpu_percent);
      throttle(fault.id, false, node::SlowDown::kCpuPeriod * percent / 100);
    }
  } else {
    for (const raft::NodeId node : fault.targets) {
      if (run_.view().at(node).up) change.awaited.push_back({0, node});
    }
  }
  if (!isolated.empty()) run_.view().isolate(fault.id, std::move(isolated));
  add(std::move(change));
}

void Faults::throttle(const std::string& id, bool stopped, raft::Duration length) {
  std::vector<Confirmation> nobody_waits;
  for (const raft::NodeId node : machines_.throttle(id, stopped))
    update_machine(node, nobody_waits);
  call_at(run_.now() + length, id, [this, id, stopped, length](RunContext&) {
    throttle(id, !stopped, node::SlowDown::kCpuPeriod - length);
  });
}

void Faults::add_rule(FaultStarted fault, Nodes isolated, bool replaces) {
  if (const auto active = active_.find(fault.id); active != active_.end()) {
    active->second.fault = fault;
    active->second.isolated = isolated;
  }
  if (!isolated.empty()) run_.view().isolate(fault.id, std::move(isolated));
  if (!fault.cut().empty()) run_.view().cut(fault.id, fault.cut());
  const std::uint64_t command = run_.command(proxy::Change{proxy::AddRule{*fault.rule, replaces}});
  std::string id = fault.id;
  add({std::move(id), std::move(fault), {{command, {}}}});
}

void Faults::go_on(FaultStarted fault, Nodes isolated) {
  // The removal of a hold rule would release the messages of all its links.
  const bool holds = std::holds_alternative<proxy::Hold>(fault.rule->fault);
  end(fault.id, holds ? 0 : run_.command(proxy::Change{proxy::RemoveRule{fault.id}}));
  add_rule(std::move(fault), std::move(isolated), holds);
}

void Faults::call_at(raft::Time at, const std::string& id, std::function<void(RunContext&)> act) {
  const auto found = active_.find(id);
  if (found == active_.end()) return;
  found->second.changes_at = at;
  found->second.change = std::move(act);
}

bool Faults::heal(const std::string& id) {
  const auto found = active_.find(id);
  if (found == active_.end()) return false;
  if (const FaultStarted& fault = found->second.fault; !fault.process.empty()) {
    release_processes(id, Nodes(fault.targets));
    return true;
  }
  const bool of_network = found->second.of_network;
  active_.erase(found);
  end(id, of_network ? run_.command(proxy::Change{proxy::RemoveRule{id}}) : 0);
  return true;
}

void Faults::heal_all() {
  std::uint64_t all_rules = 0;
  std::vector<std::string> ids;
  for (const auto& [id, active] : active_) {
    if (!ends_process(active.fault) && !is_of_standby(id)) ids.push_back(id);
  }
  const bool spares_rules =
      std::ranges::any_of(active_, [](const auto& one) { return is_of_standby(one.first); });
  for (const std::string& id : ids) {
    if (spares_rules || !active_.at(id).fault.process.empty()) {
      heal(id);
      continue;
    }
    const Active active = std::move(active_.extract(id).mapped());
    if (active.of_network && all_rules == 0) {
      all_rules = run_.command(proxy::Change{proxy::HealAll{}});
    }
    end(id, active.of_network ? all_rules : 0);
  }
}

void Faults::end(const std::string& id, std::uint64_t command) {
  Change change{id, FaultEnded{id}, {}};
  if (command != 0) change.awaited.push_back({command, {}});
  for (const raft::NodeId node : machines_.end(id))
    update_machine(node, change.awaited);
  run_.view().heal(id);
  add(std::move(change));
}

void Faults::abandon() {
  std::vector<Confirmation> nobody_waits;
  for (const auto& [id, active] : std::exchange(active_, {})) {
    for (const raft::NodeId node : machines_.end(id))
      update_machine(node, nobody_waits);
  }
  changes_.clear();
}

bool Faults::freezes(raft::NodeId node) const {
  return std::ranges::any_of(active_, [node](const auto& active) {
    return active.second.freezes && contains(active.second.fault.targets, node);
  });
}

bool Faults::loses_everything() const {
  return std::ranges::any_of(active_, [](const auto& active) {
    const std::optional<proxy::Rule>& rule = active.second.fault.rule;
    const auto* loss = rule ? std::get_if<proxy::Loss>(&rule->fault) : nullptr;
    return loss && loss->percent >= 100 && rule->match == proxy::Match{};
  });
}

static bool covers(const proxy::Match& match, raft::NodeId from, raft::NodeId to) {
  const proxy::Link link{static_cast<proxy::Address>(from.value),
                         static_cast<proxy::Address>(to.value)};
  const auto allows = [](const auto& all, const auto& it) {
    return all.empty() || std::ranges::count(all, it) > 0;
  };
  return allows(match.src, link.src) && allows(match.dst, link.dst) && allows(match.links, link);
}

bool Faults::holds_all(const std::vector<proxy::MessageName>& messages, raft::NodeId from,
                       raft::NodeId to) const {
  return std::ranges::any_of(active_, [&](const auto& active) {
    const std::optional<proxy::Rule>& rule = active.second.fault.rule;
    if (!rule || !std::holds_alternative<proxy::Hold>(rule->fault)) return false;
    const proxy::Selection& held = rule->match.selection;
    const auto is_held = [&held](auto one) { return std::ranges::contains(held.messages, one); };
    return covers(rule->match, from, to) && held == proxy::Selection{held.messages} &&
           std::ranges::all_of(messages, is_held);
  });
}

bool Faults::disturbs(raft::NodeId one, raft::NodeId other) const {
  return std::ranges::any_of(active_, [&](const auto& active) {
    const std::optional<proxy::Rule>& rule = active.second.fault.rule;
    return rule && (covers(rule->match, one, other) || covers(rule->match, other, one));
  });
}

bool Faults::is_settled(const std::string& id) const {
  return std::ranges::none_of(
      changes_, [&](const Change& change) { return id.empty() || is_round_of(change.id, id); });
}

void Faults::on_confirmed(std::uint64_t id) {
  starting_.erase(id);
  confirm([id](const Confirmation& awaited) { return awaited.id == id; });
}

void Faults::on_failed_call(raft::NodeId node) {
  machines_.on_failed_call(node);
  for (const node::DiskOrder& order : machines_.update_disk(node))
    run_.order_disk(node, order);
}

// A server compares stored times with the present while it recovers. Any other kind runs no code of
// its own before it is ready.
bool Faults::has_clock_before_ready(raft::NodeId node) const {
  return scenario::kind_of(scenario::settings_of(run_.scenario().cluster, node))
      .has_own_processes();
}

node::SetClock Faults::on_starting(raft::NodeId node) {
  return has_clock_before_ready(node) ? machines_.clock_for_start(node) : node::SetClock{};
}

// The new process learns of its machine's faults before it gets any other message.
void Faults::on_ready(raft::NodeId node) {
  std::vector<Confirmation> nobody_waits;
  update_machine(node, nobody_waits);
}

void Faults::on_exited(raft::NodeId node) {
  forget_processes(node);
  for (auto& [id, paused] : machines_.on_exited(node)) {
    active_.at(id).fault.targets = paused;
    run_.view().isolate(id, std::move(paused));
    for (Change& change : changes_) {
      auto* started = std::get_if<FaultStarted>(&change.event);
      if (started && change.id == id) std::erase(started->targets, node);
    }
  }
  confirm([node](const Confirmation& awaited) { return awaited.node == node; });
}

std::optional<raft::Time> Faults::wake_at() const {
  std::optional<raft::Time> next;
  for (const auto& [id, active] : active_)
    next = earlier(next, earlier(active.ends_at, active.changes_at));
  return next;
}

void Faults::run_due() {
  std::vector<std::function<void(RunContext&)>> changes;
  for (auto& [id, active] : active_) {
    const bool ends = active.ends_at && *active.ends_at <= run_.now();
    if (ends || !active.changes_at || *active.changes_at > run_.now()) continue;
    active.changes_at.reset();
    changes.push_back(std::exchange(active.change, {}));
  }
  for (const std::function<void(RunContext&)>& change : changes)
    change(run_);
  std::vector<std::string> due;
  for (const auto& [id, active] : active_) {
    if (active.ends_at && *active.ends_at <= run_.now()) due.push_back(id);
  }
  for (const std::string& id : due)
    heal(id);
}

void Faults::update_machine(raft::NodeId node, std::vector<Confirmation>& awaited) {
  for (const node::DiskOrder& order : machines_.update_disk(node))
    run_.order_disk(node, order);
  run_.change_addresses([&](Addresses& addresses) {
    addresses.set_faults(node, machines_.in_force<node::BrokenResolver>(node),
                         machines_.in_force<node::WrongRecord>(node));
  });
  if (!run_.view().is_running(node)) return;
  for (const node::MachineFault& fault :
       machines_.update(node, run_.view().at(node).ready, has_clock_before_ready(node))) {
    const std::uint64_t id = run_.new_id();
    run_.send(node, node::ChangeMachine{id, fault});
    // A paused process reads no message, but it can be stopped and continued.
    const bool answers = std::holds_alternative<node::Pause>(fault) || !machines_.is_paused(node);
    if (answers) awaited.push_back({id, node});
  }
}

void Faults::add(Change change) {
  changes_.push_back(std::move(change));
  record_confirmed();
}

template <class Confirmed>
void Faults::confirm(Confirmed&& confirmed) {
  for (Change& change : changes_)
    std::erase_if(change.awaited, confirmed);
  record_confirmed();
}

// The changes of one fault are recorded in the order in which they were asked for.
void Faults::record_confirmed() {
  std::set<std::string> waiting;
  std::vector<Change> left;
  for (Change& change : std::exchange(changes_, {})) {
    if (!change.awaited.empty() || waiting.contains(change.id)) {
      waiting.insert(change.id);
      left.push_back(std::move(change));
      continue;
    }
    const auto active = active_.find(change.id);
    if (std::holds_alternative<FaultStarted>(change.event) && active != active_.end() &&
        active->second.duration && !active->second.ends_at) {
      active->second.ends_at = run_.now() + *active->second.duration;
    }
    run_.record(std::move(change.event));
  }
  changes_ = std::move(left);
}

void Faults::heal_nodes(const Nodes& nodes) {
  const std::map<std::string, Active> before = active_;
  for (const auto& [id, active] : before) {
    if (is_of_standby(id)) continue;
    if (!active.fault.cut().empty()) reconnect(active, nodes);
    if (!active.fault.process.empty() && !ends_process(active.fault)) release_processes(id, nodes);
    const Nodes rest = except_for(active.fault.targets, nodes);
    if (!active.fault.machine || rest == active.fault.targets) continue;
    if (rest.empty()) {
      heal(id);
    } else {
      move_to(id, rest);
    }
  }
}

// A healed node gets back all its links, except those to nodes that stay isolated.
void Faults::reconnect(const Active& partition, const Nodes& nodes) {
  FaultStarted fault = partition.fault;
  std::vector<proxy::Link>& links = fault.rule->match.links;
  const Nodes isolated = except_for(partition.isolated, nodes);
  if (partition.isolated.empty()) {
    const auto is_healed = [&](proxy::Address end) {
      return contains(nodes, raft::NodeId{static_cast<std::uint64_t>(end)});
    };
    const auto is_mended = [&](proxy::Link link) {
      return is_healed(link.src) || is_healed(link.dst);
    };
    if (std::erase_if(links, is_mended) == 0) return;
  } else {
    if (isolated == partition.isolated) return;
    links = same_isolation(links, partition.isolated, isolated, run_.view().size());
  }
  if (links.empty()) {
    heal(fault.id);
    return;
  }
  fault.targets = except_for(fault.targets, nodes);
  go_on(std::move(fault), isolated);
}

bool Faults::move_to(const std::string& id, Nodes nodes) {
  if (!is_active(id)) return false;
  FaultStarted& fault = active_.at(id).fault;
  fault.targets = std::move(nodes);
  machines_.move(id, fault.targets);
  if (std::holds_alternative<node::Pause>(*fault.machine)) run_.view().isolate(id, fault.targets);
  Change change{id, FaultEnded{id}, {}};
  for (const raft::NodeId node : run_.view().all())
    update_machine(node, change.awaited);
  add(std::move(change));
  add({id, fault, {}});
  return true;
}

// A fault that hits one process of a server's node leaves the node up, and its host carries it out.
// A process that was ended stays down as long as its fault is active.
bool ends_process(const FaultStarted& fault) {
  return !fault.process.empty() &&
         node::fault_of_one_process(fault.fault)->state != node::ProcessState::paused;
}

void Faults::begin_for_process(FaultStarted fault, std::optional<raft::Duration> duration) {
  const scenario::NodeKind& kind = scenario::kind_of(run_.scenario().cluster.settings);
  // Without its main process, a node is no leader or follower to aim the next fault at.
  const bool is_main = kind.server().spec.processes.front().name == fault.process;
  active_[fault.id] = {
      .duration = duration, .fault = fault, .isolated = is_main ? fault.targets : Nodes{}};
  if (is_main) run_.view().isolate(fault.id, fault.targets);
  Change change{fault.id, fault, {}};
  for (const raft::NodeId node : fault.targets)
    update_process(node, fault.process, change.awaited);
  if (node::fault_of_one_process(fault.fault)->state == node::ProcessState::terminated) {
    call_at(run_.now() + kind.process().stop_timeout, fault.id,
            [this, &kind, id = fault.id](RunContext& run) {
              const FaultStarted& overdue = active_.at(id).fault;
              // A host confirms the fault once the process has ended.
              if (const auto begin = std::ranges::find(changes_, id, &Change::id);
                  begin != changes_.end()) {
                for (const Confirmation& missing : begin->awaited) {
                  run.record_overdue(checks::kHung, missing.node, kind.process().stop_timeout,
                                     "did not stop its process " + overdue.process +
                                         " within its kind's `stop_timeout`");
                }
              }
              for (const raft::NodeId node : overdue.targets)
                run.send(node, node::SetProcess{run.new_id(), overdue.process,
                                                node::ProcessState::killed});
            });
  }
  add(std::move(change));
}

void Faults::update_process(raft::NodeId node, const std::string& process,
                            std::vector<Confirmation>& awaited) {
  if (!run_.view().is_running(node) || !run_.view().at(node).ready) return;
  node::ProcessState state = node::ProcessState::running;
  for (const auto& [id, active] : active_) {
    if (active.fault.process == process) state = std::max(state, state_under(active.fault, node));
  }
  const std::uint64_t id = run_.new_id();
  run_.send(node, node::SetProcess{id, process, state});
  if (state == node::ProcessState::running) starting_[id] = node;
  // The fault is not over before the process serves again, even if its node is paused meanwhile.
  if (state == node::ProcessState::running || !machines_.is_paused(node))
    awaited.push_back({id, node});
}

// As in move_to(), the evidence has the end of the fault, and its beginning for the other nodes.
void Faults::release_processes(const std::string& id, const Nodes& nodes) {
  Active& active = active_.at(id);
  FaultStarted fault = active.fault;
  const Nodes before = fault.targets;
  const auto is_released = [&nodes](raft::NodeId node) { return contains(nodes, node); };
  std::erase_if(fault.targets, is_released);
  if (fault.targets == before && !before.empty()) return;
  active.fault = fault;
  std::erase_if(active.isolated, is_released);
  run_.view().isolate(id, active.isolated);
  if (fault.targets.empty()) {
    active_.erase(id);
    run_.view().heal(id);
  }
  Change change{id, FaultEnded{id}, {}};
  for (const raft::NodeId node : before) {
    if (is_released(node)) update_process(node, fault.process, change.awaited);
  }
  add(std::move(change));
  if (!fault.targets.empty()) add({id, fault, {}});
}

// As the pause of a node, that of a process stays active without nodes, so that `heal` finds it.
void Faults::forget_processes(raft::NodeId node) {
  std::erase_if(starting_, [node](const auto& start) { return start.second == node; });
  restart_processes(node);
  for (auto& [id, active] : active_) {
    if (active.fault.process.empty()) continue;
    std::erase(active.fault.targets, node);
    if (std::erase(active.isolated, node) > 0) run_.view().isolate(id, active.isolated);
  }
}

void Faults::restart_processes(raft::NodeId node) {
  std::vector<std::string> ids;
  for (const auto& [id, active] : active_) {
    if (state_under(active.fault, node) >= node::ProcessState::terminated) ids.push_back(id);
  }
  for (const std::string& id : ids)
    release_processes(id, {node});
}

bool Faults::lacks_process(raft::NodeId node) const {
  const auto keeps_one_down = [node](const auto& active) {
    return state_under(active.second.fault, node) >= node::ProcessState::terminated;
  };
  return std::ranges::any_of(active_, keeps_one_down) || is_starting_process(node);
}

bool Faults::is_starting_process(raft::NodeId node) const {
  return std::ranges::any_of(starting_, [node](const auto& start) { return start.second == node; });
}

}  // namespace run
