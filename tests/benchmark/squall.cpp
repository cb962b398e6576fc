// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/squall.h"

#include <algorithm>
#include <map>
#include <stdexcept>

#include <fmt/format.h>

#include "orchestrator/cluster/process_cluster.h"
#include "orchestrator/evidence/run_lines.h"
#include "orchestrator/run/clients/workload.h"
#include "proxy/edge/log_file.h"

namespace benchmark {
namespace {

constexpr Duration kTimeout = std::chrono::seconds(30);
constexpr std::uint64_t kSeed = 1;

scenario::Scenario scenario_of(const Load& load) {
  scenario::Scenario scenario;
  scenario.name = "benchmark";
  scenario.seed = kSeed;
  scenario.cluster.nodes = kNodes;
  scenario.workload = scenario::WorkloadSpec{};
  scenario.workload->clients = load.clients;
  scenario.workload->rate = 0;
  scenario.workload->keys = kKeys;
  scenario.workload->mix = {.read = 0, .put = 1, .append = 0, .cas = 0};
  scenario.workload->value_bytes = kValueBytes;
  return scenario;
}

// Starts a cluster and runs clients against it, without a scenario's steps and checks.
class Run {
 public:
  Run(cluster::Cluster& cluster, const scenario::Scenario& scenario,
      const evidence::RunFolder& folder)
      : cluster_(cluster),
        workload_(*scenario.workload, kNodes, kSeed),
        history_(folder.history_log()),
        wall_offset_(cluster.wall() - cluster.now()) {}

  void start();
  Sample apply(const Load& load);

 private:
  void on_event(const cluster::Event& event, Time now);
  void on_message(raft::NodeId node, const node::FromNode& message, Time now);
  void wait_for_event(Time deadline);
  void perform(run::ClientOutput output);

  cluster::Cluster& cluster_;
  run::Workload workload_;
  proxy::LogFile history_;
  Duration wall_offset_;
  std::string lines_;
  unsigned ready_ = 0;
  raft::Term term_;
  bool has_leader_ = false;  // in term_
  std::map<std::string, Time> begun_;
  Meter* meter_ = nullptr;
};

void Run::start() {
  const Time deadline = cluster_.now() + kTimeout;
  const auto wait = [&](const auto& done) {
    while (!done()) {
      if (cluster_.now() >= deadline) throw std::runtime_error("squall: no leader within 30 s");
      wait_for_event(deadline);
    }
  };
  for (unsigned i = 1; i <= kNodes; ++i)
    cluster_.start(raft::NodeId{i}, 1);
  wait([&] { return ready_ == kNodes; });
  for (unsigned i = 1; i <= kNodes; ++i)
    cluster_.send(raft::NodeId{i}, node::Go{});
  wait([&] { return has_leader_; });
}

Sample Run::apply(const Load& load) {
  const raft::Term term = term_;
  Meter meter(load, cluster_.now());
  meter_ = &meter;
  workload_.run(cluster_.now());
  while (cluster_.now() < meter.until())
    wait_for_event(meter.until());
  workload_.pause(cluster_.now());
  while (!workload_.idle())
    wait_for_event(cluster_.now() + kTimeout);
  meter_ = nullptr;
  Sample sample = meter.sample();
  sample.leader_changed = term_ != term;
  return sample;
}

void Run::wait_for_event(Time deadline) {
  const cluster::Event event =
      cluster_.next(std::min(deadline, workload_.wake_at().value_or(deadline)));
  on_event(event, cluster_.now());
}

void Run::on_event(const cluster::Event& event, Time now) {
  if (const auto* message = std::get_if<cluster::NodeMessage>(&event)) {
    on_message(message->node, message->message, now);
  } else if (const auto* exited = std::get_if<cluster::NodeExited>(&event)) {
    throw std::runtime_error("squall: " + node::node_name(exited->node) +
                             " ended: " + exited->reason);
  } else if (std::holds_alternative<cluster::Interrupted>(event)) {
    throw std::runtime_error("interrupted");
  }
  run::ClientOutput output;
  workload_.on_wake(now, output);
  perform(std::move(output));
}

void Run::on_message(raft::NodeId node, const node::FromNode& message, Time now) {
  if (std::holds_alternative<node::Ready>(message)) {
    ++ready_;
  } else if (const auto* status = std::get_if<node::Status>(&message)) {
    if (status->term > term_) has_leader_ = false;
    term_ = std::max(term_, status->term);
    has_leader_ = has_leader_ || (status->term == term_ && status->role == raft::Role::leader);
  } else if (const auto* reply = std::get_if<node::ClientReply>(&message)) {
    run::ClientOutput output;
    workload_.on_reply(node, *reply, now, output);
    perform(std::move(output));
  }
}

void Run::perform(run::ClientOutput output) {
  using Phase = evidence::Operation::Phase;
  for (const evidence::Operation& event : output.history) {
    evidence::append_line(lines_, event, wall_offset_);
    if (event.phase == Phase::invoke) {
      begun_[event.client] = event.at;
    } else if (event.phase != Phase::ok) {
      throw std::runtime_error(fmt::format("squall: a put ended as {}", name_of(event.phase)));
    } else if (meter_) {
      meter_->put(begun_[event.client], event.at);
    }
  }
  if (!lines_.empty()) history_.append(lines_);
  lines_.clear();
  for (run::Request& request : output.requests)
    cluster_.send(request.to, std::move(request.request));
}

Sample measure(bool supervised, const std::filesystem::path& folder, const Load& load) {
  scenario::Scenario scenario = scenario_of(load);
  const scenario::KillFault outage{.how = *node::process_fault("power_loss")};
  if (supervised) scenario.steps.push_back({scenario::FaultStep{outage}});  // no step is run
  const evidence::RunFolder run_folder{folder};
  cluster::ProcessCluster cluster(scenario, run_folder);
  Run run(cluster, scenario, run_folder);
  run.start();
  Sample sample = run.apply(load);
  cluster.shut_down();
  return sample;
}

}  // namespace

System squall(bool supervised) {
  return {supervised ? "supervised" : "squall", std::bind_front(measure, supervised)};
}

}  // namespace benchmark
