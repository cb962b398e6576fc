// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/scheduled/scheduled_node.h"

#include <algorithm>
#include <iterator>

#include "node/hosts/kill_order.h"
#include "node/hosts/server/packets/packet.h"
#include "orchestrator/cluster/log_syncs.h"
#include "orchestrator/cluster/node_dirs.h"
#include "orchestrator/cluster/scheduled/max_hold.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "proxy/edge/descriptor.h"
#include "raft/random.h"

namespace cluster {
namespace {

constexpr int kMaxWakesPerStep = 64;
constexpr raft::Duration kHostLatency{10};

// Between `least` and 2^doublings times that, roughly log-uniform.
raft::Duration draw_scale(raft::Random& random, std::uint64_t least, std::uint64_t doublings) {
  const std::uint64_t low = least << random.below(doublings);
  return raft::Duration(random.between(low, 2 * low));
}

std::filesystem::path made_state_folder(const evidence::RunFolder& folder, NodeId node) {
  std::filesystem::create_directories(folder.node_state(node));
  return std::filesystem::absolute(folder.node_state(node));
}

const scenario::NodeKind& kind_at(const scenario::Scenario& scenario, NodeId node) {
  return scenario::kind_of(scenario::settings_of(scenario.cluster, node));
}

template <class Item>
void move_behind(std::vector<Item>& all, std::vector<Item>& more) {
  all.insert(all.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

}  // namespace

DrawnLatencies::DrawnLatencies(std::uint64_t seed) {
  raft::Random random(raft::mix(seed));
  link = draw_scale(random, 150, 5);
  sync = draw_scale(random, 250, 5);
}

std::unique_ptr<supervisor::SerialSupervisor> serial_supervisor_for(
    const scenario::Scenario& scenario, const evidence::RunFolder& folder, NodeId node) {
  return std::make_unique<supervisor::SerialSupervisor>(supervisor::SerialSettings{
      .folder = folder.node_state(node) / node::kWorkFolder,
      .alias = std::filesystem::path(kNodesInSandbox) / node::node_name(node) / node::kWorkFolder,
      .private_dirs = all_private_dirs(scenario, node),
      .first_file = folder.scenario(),
      .disk_seed = disk_seed(scenario, node),
      .reports_calls = scenario::disk_needs_of(scenario).reports,
      .sees_reads = scenario::disk_needs_of(scenario).reads,
      .sysmon_doze = std::ranges::all_of(
          scenario::kinds_of(scenario),
          [](const scenario::NodeKind* one) { return one->process().sysmon_doze; }),
      .sync_latency = DrawnLatencies(scenario.seed).sync,
      .syscall_trace = scenario.log_syscalls ? folder.node_syscalls(node) : std::filesystem::path(),
      .syncs = log_syncs_of(scenario, folder, node)});
}

ScheduledNode::ScheduledNode(supervisor::SerialSupervisor& supervisor, ForkServers& fork_servers,
                             const scenario::Scenario& scenario,
                             const node::ServerSettings& settings,
                             const evidence::RunFolder& folder)
    : supervisor_(supervisor),
      site_(supervisor, fork_servers,
            {settings.raft.self, scenario.cluster.nodes,
             made_state_folder(folder, settings.raft.self),
             kind_at(scenario, settings.raft.self).speaks.has_own_network, settings.incarnation,
             private_dirs_of(scenario, settings.raft.self),
             kind_at(scenario, settings.raft.self).server().spec.aliases,
             kind_at(scenario, settings.raft.self).server().spec.layout},
            folder.node_output(settings.raft.self)),
      paths_(made_state_folder(folder, settings.raft.self)),
      stop_limit_(kind_at(scenario, settings.raft.self).process().stop_timeout) {
  supervisor_.boot(settings.seed, max_hold_in(scenario, settings.raft.election_timeout_min));
  supervisor_.use({site_.sandbox().timestamps_setting(), site_.sandbox().ip(),
                   kind_at(scenario, settings.raft.self)
                       .server()
                       .spec.layout.loopback_ports(settings.raft.self, scenario.cluster.nodes)});
  node::Launch how =
      launch_of(scenario.cluster, settings, {std::filesystem::absolute(folder.root)},
                scenario.log_network == scenario::Scenario::LogNetwork::pcap, &paths_);
  how.site = &site_;
  host_ = node::launch(how, settings, {}, {});
}

node::Output& ScheduledNode::start(node::Instant now) {
  take(host_->start(now));
  return finish_step(now, /*has_input=*/false);
}

node::Output& ScheduledNode::step(node::Instant now, node::Input&& input) {
  if (failure_) std::rethrow_exception(failure_);
  out_.clear();
  const auto* control = std::get_if<node::Control>(&input);
  if (control != nullptr && std::holds_alternative<node::Stop>(control->message) && !stop_asked_at_)
    stop_asked_at_ = now.mono;
  const bool has_input = !std::holds_alternative<node::Wake>(input);
  if (has_input) step_host(now, std::move(input));
  return finish_step(now, has_input);
}

node::Output& ScheduledNode::kill(node::Instant now) {
  out_.clear();
  if (!failure_) step_host(now, node::kill_order());
  return out_;
}

// An exception would take the earlier output of this step with it.
template <class Work>
void ScheduledNode::defer_failure_of(const Work& work) {
  try {
    work();
  } catch (const std::exception&) {
    failure_ = std::current_exception();
  }
}

void ScheduledNode::step_host(node::Instant now, node::Input&& input) {
  defer_failure_of([&] { take(host_->step(now, std::move(input))); });
}

void ScheduledNode::take(node::Output& output) {
  out_.evidence += output.evidence;
  move_behind(out_.frames, output.frames);
  move_behind(out_.replies, output.replies);
  out_.stop = output.stop;
  host_wake_at_ = output.wake_at;
  has_host_acted_ = may_be_readable_ = true;
}

void ScheduledNode::attend_host(node::Instant now) {
  if (stop_asked_at_ && !killed_after_ && now.mono >= *stop_asked_at_ + stop_limit_) {
    killed_after_ = stop_limit_;
    supervisor_.kill_all();
    has_host_acted_ = may_be_readable_ = true;
  }
  for (int wakes = 0; wakes < kMaxWakesPerStep && !failure_ && !out_.stop; ++wakes) {
    const bool is_due = host_wake_at_.value_or(raft::Time::max()) <= now.mono;
    if (!is_due &&
        !(std::exchange(may_be_readable_, false) && proxy::is_readable(host_->descriptor())))
      break;
    step_host(now, node::Wake{});
  }
}

void ScheduledNode::run_programs(node::Instant now) {
  if (failure_ || out_.stop) return;
  if (site_.sandbox().has_outlived_timers())
    supervisor_.note_real_time("TCP has outlived its timers of 60 s in real time");
  defer_failure_of([&] {
    if (supervisor_.run(now, std::exchange(has_host_acted_, false))) may_be_readable_ = true;
  });
}

// The threads run ahead of the cluster's time. Their output waits until that has caught up, so that
// nothing is seen before it has happened.
node::Output& ScheduledNode::finish_step(node::Instant now, bool has_input) {
  // After an input, the programs go first. The host then finds the kernel's ACK and their reply
  // together.
  if (has_input && now.mono >= supervisor_.busy_until()) run_programs(now);
  if (now.mono >= supervisor_.busy_until()) {
    attend_host(now);
    run_programs(now);
  }
  if (failure_ || supervisor_.busy_until() > now.mono) {
    out_.wake_at = std::max(now.mono, supervisor_.busy_until());
    return out_;
  }
  raft::Time at = std::min(supervisor_.wake_at().value_or(raft::Time::max()),
                           host_wake_at_.value_or(raft::Time::max()));
  // A syscall can have an effect and go on waiting, as a large write does that fills a pipe. That
  // takes no time, so nothing else would bring the host back to read it.
  may_be_readable_ = may_be_readable_ && !out_.stop && proxy::is_readable(host_->descriptor());
  if (may_be_readable_) at = std::min(at, now.mono + kHostLatency);
  if (stop_asked_at_ && !killed_after_) at = std::min(at, *stop_asked_at_ + stop_limit_);
  if (at != raft::Time::max()) out_.wake_at = at;
  return out_;
}

}  // namespace cluster
