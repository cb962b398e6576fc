// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/run_context.h"

#include <algorithm>
#include <utility>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/run/conditions/watched.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/kinds/unpromised.h"
#include "raft/assert.h"

namespace run {
namespace {

// One random stream per part: a step that draws more targets does not change the clients'
// operations.
enum class Stream : std::uint64_t { targets = 1, clients = 2 };

std::uint64_t seed_of(Stream stream, std::uint64_t seed) {
  return raft::Random(seed ^ (0x9e3779b97f4a7c15u * static_cast<std::uint64_t>(stream))).next();
}

}  // namespace

RunContext::RunContext(const scenario::Scenario& scenario)
    : scenario_(scenario),
      has_clerks_(scenario::has_clerks(scenario)),
      watch_(watched_by(scenario)),
      view_(scenario.cluster.nodes, scenario::first_configuration(scenario.cluster)),
      random_(seed_of(Stream::targets, scenario.seed)) {
  if (scenario.workload) {
    workload_.emplace(
        *scenario.workload, scenario.cluster.nodes, seed_of(Stream::clients, scenario.seed),
        scenario::offers(scenario, scenario::can::kSessions), scenario::numbers_attempts(scenario),
        scenario::has_clerks(scenario), scenario::offers(scenario, scenario::can::kDeduplicates),
        limits_latency(scenario));
    if (scenario::keeps_some_puts(scenario)) workload_->keep_some_puts();
    measurements_.ask_about_open_requests([this](const std::string& client, raft::Time now) {
      return stuck_requests_.stuck_until(client, now);
    });
  }
  if (!scenario::offers(scenario, scenario::can::kCauses)) probe_.emplace(*this);
  if (watch_ && watch_->wire) wire_.emplace(scenario::offers(scenario, scenario::can::kTerms));
  relies_on_wire_ =
      scenario::is_steered_by_wire(scenario) || scenario::finds_leader_on_wire(scenario);
  RAFT_ASSERT(wire_ || !relies_on_wire_);
  if (scenario.tests) tests_.emplace(*this, *scenario.tests, scenario.seed);
  if (scenario::is_led_by_tests(scenario)) {
    measurements_.set_needed();
    failed_operations_.set_needed();
  }
  if (scenario::terms_of(scenario).promises.may_lag()) known_writes_.emplace();
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    if (kind->server().spec.has_client)
      unclear_replies_.emplace(
          checks::can_rely_on(checks::on::kFreshReads, scenario::terms_of(scenario)));
  const bool checks_agreement = checks::has_check_about(scenario.checks, checks::about::kReplicas);
  if (checks_agreement && scenario::offers(scenario, scenario::can::kReplicas))
    sampler_.emplace(scenario.cluster.settings.raft.election_timeout_max);
  if (!scenario::knows_leader(scenario)) {
    if (scenario.cluster.nodes > 1)
      guess_.emplace(scenario.cluster.settings.raft.election_timeout_min / 2);
    if (!guess_ || must_guess_leader()) view_.set_suspects(view_.all());
  }
}

void RunContext::reseed(std::uint64_t seed) {
  random_ = StepRandom(seed_of(Stream::targets, seed));
  if (workload_) workload_->reseed(seed_of(Stream::clients, seed));
}

void RunContext::begin_draws(const scenario::Step& step) {
  if (step.random_offset) random_.seek(*step.random_offset);
  const std::size_t place = random_offsets_.size();
  if (place < scenario_.steps.size() && &step == &scenario_.steps[place])
    random_offsets_.push_back(random_.offset());
}

std::vector<std::uint64_t> RunContext::random_offsets() {
  std::vector<std::uint64_t> offsets = random_offsets_;
  offsets.push_back(random_.offset());
  return offsets;
}

void RunContext::record(RunEvent event) {
  if (const auto* fault = get_event<FaultStarted>(event)) {
    fault_kinds_[fault->id] = fault->fault;
    if (workload_ && !view_.leaders().empty()) workload_->end_start_up(now_);
  }
  if (const auto* outcome = tests_ ? get_event<Expectation>(event) : nullptr)
    tests_->steps().on_observed(outcome->number, outcome->observed);
  measurements_.on_event(event, now_);
  disturbances_.on_event(event, now_);
  if (get_event<FaultStarted>(event) || get_event<FaultEnded>(event) ||
      get_event<NodeKilled>(event) || get_event<NodeExited>(event) || get_event<LeaderSeen>(event))
    on_cluster_changed();
  out_.actions.push_back(Record{std::move(event)});
}

void RunContext::on_cluster_changed() {
  if (!workload_) return;
  stuck_requests_.look(*this);
  workload_->on_cluster_changed();
}

void RunContext::record_overdue(const checks::Rule& rule, raft::NodeId node, raft::Duration waited,
                                const std::string& observed) {
  record(Expectation{.text = std::string(rule.statement.substr(0, rule.statement.size() - 1)),
                     .observed = node::node_name(node) + ' ' + observed,
                     .about = Expectation::About::scenario,
                     .span_us = waited.count(),
                     .rule = std::string(rule.id),
                     .node = node});
}

void RunContext::send(raft::NodeId node, node::ToNode message) {
  const auto* request = std::get_if<node::ClientRequest>(&message);
  if (request != nullptr && unclear_replies_) unclear_replies_->on_request(*request);
  out_.actions.push_back(SendToNode{node, std::move(message)});
}

void RunContext::append(ClientOutput out) {
  for (evidence::Operation& event : out.history) {
    if (workload_) stuck_requests_.on_history(event);
    clerks_.on_history(event);
    if (known_writes_) known_writes_->on_history(event);
    measurements_.on_history(event);
    if (workload_) workload_->on_history(event);
    if (failed_operations_.is_needed() && workload_ && workload_->has_client(event.client))
      failed_operations_.on_history(event, view_);
  }
  std::move(out.history.begin(), out.history.end(), std::back_inserter(out_.history));
  for (Request& request : out.requests) {
    stuck_requests_.on_attempt(request.request.client, request.to, now_);
    failed_operations_.on_request(request, view_, now_);
    if (probe_) probe_->on_request(request.to, request.request);
    if (unclear_replies_) unclear_replies_->on_request(request.request);
    if (has_clerks_) {
      out_.actions.push_back(AskClerk{std::move(request.request), std::move(request.only)});
      continue;
    }
    if (refuse_for_absent_node(request)) continue;
    if (wire()) note_write(request);
    out_.actions.push_back(
        SendToNode{request.to, std::move(request.request), request.through_proxy});
  }
}

// A server does not say when it has appended a command, so the wire must show it.
void RunContext::note_write(const Request& request) {
  const bool is_of_workload = workload_ && workload_->has_client(request.request.client);
  if (request.request.operation.kind == node::OpKind::put && !is_of_workload)
    wire_.value().on_write(request.to, request.request);
}

// A clerk without sessions waits long for an answer, and cannot tell a lost write from a slow one.
// So its request to a node that is down is refused at once, as a connection would be.
bool RunContext::refuse_for_absent_node(const Request& request) {
  const bool is_absent = !view_.is_running(request.to) || !view_.at(request.to).ready;
  const std::string& client = request.request.client;
  if (!is_absent || clerks_.have_sessions() || clerks_.find(client) == nullptr) return false;
  const node::ClientReply refusal{
      client, request.request.request, node::ClientError::not_leader, {}, {}, {}};
  with_clients([&](ClientOutput& out) { clerks_.on_reply(request.to, refusal, now_, out); });
  return true;
}

std::unique_ptr<Addresses> RunContext::addresses_for(const scenario::Scenario& scenario) {
  const bool is_dynamic = scenario::has_dynamic_addresses(scenario);
  const bool has_remote_drivers = scenario.workload && scenario.workload->has_remote_drivers;
  return is_dynamic || has_remote_drivers
             ? std::make_unique<Addresses>(is_dynamic, has_remote_drivers)
             : nullptr;
}

void RunContext::change_addresses(const std::function<void(Addresses&)>& change) {
  if (!addresses_) return;
  change(*addresses_);
  out_.actions.push_back(PublishAddresses{std::make_shared<node::AddressBook>(addresses_->book())});
}

void RunContext::start(raft::NodeId node) {
  if (view_.at(node).ending) restart_after_[node] = {};
  if (view_.at(node).up) return;
  restart_at_.erase(node);
  const std::uint32_t incarnation = view_.at(node).incarnation + 1;
  view_.on_started(node, incarnation);
  NodeStarted started{node, incarnation};
  change_addresses([&](Addresses& addresses) {
    if (addresses.on_started(node)) started.address = addresses.book().address_of(node);
  });
  record(std::move(started));
  out_.actions.push_back(
      StartNode{node, incarnation, settings_for_start(node), faults_.on_starting(node)});
}

const scenario::NodeSettings* RunContext::settings_for_start(raft::NodeId node) {
  const scenario::NodeSettings*& usual = settings_[node];
  const auto special = starts_as_.find(node);
  if (special == starts_as_.end()) return usual;
  // The cluster keeps the settings of a start, so later ones must name the usual ones.
  if (usual == nullptr) usual = &scenario::settings_of(scenario_.cluster, node);
  special->second.has_begun = true;
  scenario::NodeSettings& settings = special_settings_.emplace_back(*usual);
  scenario::NodeKind kind = scenario::kind_of(settings);
  if (auto* server = std::get_if<scenario::ServerKind>(&kind.type))
    server->spec.start_as = special->second.as;
  settings.kind = std::move(kind);
  return &settings;
}

void RunContext::kill(raft::NodeId node, std::optional<raft::Duration> restart_after,
                      node::ProcessEnd how, bool keeps_machine_up) {
  const bool takes_machine_down = !keeps_machine_up || how == node::ProcessEnd::power_lost;
  // No fault brings back a machine that is down.
  if (takes_machine_down || view_.is_running(node)) set_machine_up(node, !takes_machine_down);
  if (view_.at(node).up) {
    view_.on_killed(node);
    if (restart_after) restart_after_[node] = std::max(restart_after_[node], *restart_after);
  } else if (restart_after) {
    restart_at_[node] = std::max(restart_at_[node], now_ + *restart_after);
  }
  if (wire_ && how == node::ProcessEnd::wiped) wire_->on_wiped(node);
  record(NodeKilled{node, view_.at(node).incarnation, how});
  out_.actions.push_back(KillNode{node, how});
  look_for_lost_writes();
}

void RunContext::set_machine_up(raft::NodeId node, bool is_up) {
  if (!scenario::kind_of(scenario::settings_of(scenario_.cluster, node)).speaks.has_own_network)
    return;
  command(proxy::Change{proxy::KeepMachineUp{static_cast<proxy::Address>(node.value), is_up}});
}

// If the nodes report no entries, the next put of a key would hide that its last write is lost.
void RunContext::look_for_lost_writes() {
  if (workload_ && !scenario::offers(scenario_, scenario::can::kApplied))
    workload_->read_before_next_puts();
}

void RunContext::order_disk(raft::NodeId node, const node::DiskOrder& order, bool may_not_match) {
  if (std::holds_alternative<node::HaltAt>(order)) view_.set_disk_halted(node, false);
  if (std::holds_alternative<node::PowerLoss>(order) ||
      std::holds_alternative<node::CorruptFile>(order)) {
    disk_may_not_match_.erase(node);
    if (may_not_match) disk_may_not_match_.insert(node);
  }
  out_.actions.push_back(OrderDisk{node, order});
}

void RunContext::on_disk_report(raft::NodeId node, const node::DiskReport& report) {
  using Effect = node::DiskEffect;
  if (report.effect == Effect::called) {
    const node::Logged call{std::string(scenario::EventCondition::kDiskCall), report.text};
    const bool is_new = view_.events().on_logged(node, call);
    if (!is_new && !scenario_.log_disk) return;
  }
  if (report.effect == Effect::outside && !scenario_.log_disk) return;
  if (report.effect == Effect::halted) view_.set_disk_halted(node, true);
  if (report.effect == Effect::failed || report.effect == Effect::full) view_.on_disk_error(node);
  if (report.effect == Effect::failed && !is_over) faults_.on_failed_call(node);
  const bool missed = node::is_miss(report.effect);
  record(evidence::DiskEvent{node, report, missed && disk_may_not_match_.contains(node)});
}

// The new process learns of its machine's faults before it gets any other message, and of the
// events to report before its timers start.
void RunContext::on_ready(raft::NodeId node) {
  view_.on_ready(node);
  faults_.on_ready(node);
  if (starts_as_.contains(node) && starts_as_.at(node).has_begun) starts_as_.erase(node);
  if (sampler_) sampler_->hurry(now_);  // a snapshot may soon erase what the restart got wrong
  if (watch_) send(node, *watch_);
  joins_.on_ready(node);
}

void RunContext::on_exited(raft::NodeId node) {
  const bool has_stopped_itself = !view_.at(node).ending;
  if (has_stopped_itself && !is_over) set_machine_up(node, true);
  view_.on_exited(node);
  if (wire_) wire_->on_exited(node);
  faults_.on_exited(node);
  change_addresses([node](Addresses& addresses) { addresses.on_exited(node); });
  maintenance_.on_exited(node);
  if (sampler_) sampler_->on_exited(node);
  look_for_lost_writes();
  if (const auto after = restart_after_.extract(node)) restart_at_[node] = now_ + after.mapped();
}

void RunContext::run_due() {
  faults_.run_due();
  maintenance_.run_due();
  joins_.run_due();
  if (tests_) tests_->run_due();
  if (probe_) probe_->run_due();
  if (sampler_) sample_replicas();
  // A step that waits for a leader has the other half of its patience left for the guess.
  if (!wire_due_) wire_due_ = now_ + leader_patience() / 2;
  if (guess_ && guess_->is_due(now_)) guess_commands_.insert(command(proxy::AskTotals{}));
  for (const raft::NodeId node : view_.all()) {
    const auto restart = restart_at_.find(node);
    if (restart != restart_at_.end() && restart->second <= now_) start(node);
  }
}

void RunContext::sample_replicas() {
  std::vector<raft::NodeId> awake = view_.all();
  std::erase_if(awake, [this](raft::NodeId node) {
    return !view_.is_running(node) || !view_.at(node).ready || faults_.is_paused(node);
  });
  for (const auto& [node, request] : sampler_.value().run_due(now_, awake))
    send(node, request);
}

std::optional<raft::Time> RunContext::wake_at() const {
  std::optional<raft::Time> next = earlier(faults_.wake_at(), maintenance_.wake_at());
  next = earlier(next, joins_.wake_at());
  if (probe_) next = earlier(next, probe_->wake_at());
  if (tests_) next = earlier(next, tests_->wake_at());
  if (sampler_) next = earlier(next, sampler_->wake_at());
  if (guess_) next = earlier(next, guess_->wake_at());
  for (const auto& [node, at] : restart_at_)
    next = std::min(next.value_or(at), at);
  return next;
}

std::optional<raft::Time> RunContext::end_of_timed_faults() const {
  std::optional<raft::Time> last = faults_.last_end();
  for (const auto& [node, after] : restart_after_)
    last = std::max(last, std::optional(now_ + after));
  for (const auto& [node, at] : restart_at_)
    last = std::max(last, std::optional(at));
  return last;
}

std::uint64_t RunContext::command(proxy::Request request) {
  const std::uint64_t id = new_id();
  out_.actions.emplace_back(std::in_place_type<proxy::Command>,
                            proxy::Command{id, std::move(request)});
  return id;
}

void RunContext::request_network_totals() {
  view_.set_network_totals(std::nullopt);
  command(proxy::AskTotals{});
}

void RunContext::on_network_totals(const proxy::Totals& totals) {
  if (guess_commands_.erase(totals.id) == 0) {
    proxy::Sums sums = totals.sums;
    if (wire()) wire_->count_messages_in(sums);
    return view_.set_network_totals(std::move(sums));
  }
  std::vector<raft::NodeId> suspects = guess_->rank(totals.sums, view_.all());
  if (!must_guess_leader()) suspects.clear();
  view_.set_suspects(std::move(suspects));
}

// A wire shows nothing before the first election, and nothing ever behind TLS or on a wrong port.
bool RunContext::must_guess_leader() const {
  if (!wire_) return true;
  const bool has_had_time = wire_due_ && now_ >= *wire_due_;
  return has_had_time && !wire_->is_complete();
}

std::uint64_t RunContext::request_status(const std::string& key, bool is_fresh) {
  ++last_status_request_;
  asked_.clear();
  for (raft::NodeId node : view_.all()) {
    if (!view_.at(node).ready || faults_.is_paused(node)) continue;
    asked_.push_back(node);
    // The wire shows all but a leader's resignation and its members. The poll of any other node
    // would only cost time, and a server without a leader may not answer at all.
    const bool must_poll = is_fresh && (wire() == nullptr || contains(view_.leading(), node));
    send(node, node::StatusRequest{last_status_request_, key, must_poll});
  }
  return last_status_request_;
}

bool RunContext::all_answered(std::uint64_t request) const {
  return std::all_of(asked_.begin(), asked_.end(), [&](raft::NodeId node) {
    const NodeView& known = view_.at(node);
    return !known.up || (known.answer && known.answer->id >= request);
  });
}

std::vector<raft::NodeId> RunContext::resolve(const scenario::Target& target, int step) {
  std::vector<raft::NodeId> nodes = run::resolve(target, view_, remembered_, random());
  if (tests_) tests_->steps().on_resolved(step, nodes);
  if (target.kind == scenario::Target::Kind::nodes ||
      target.kind == scenario::Target::Kind::clients)
    return nodes;
  TargetResolved resolved{step, describe(target), nodes};
  resolved.is_guessed = guess_ && view_.has_suspects() && needs_leader(target);
  const bool uses_queues =
      scenario_.workload && scenario_.workload->type == workloads::type_named("queue");
  if (needs_leader(target) && uses_queues && view_.groups().has_several()) {
    resolved.word += " (of the main group, not the leader of a queue; see `leader_of`)";
    resolved.is_remarkable = true;
  }
  record(std::move(resolved));
  return nodes;
}

void RunContext::remember(const std::string& id, std::vector<raft::NodeId> nodes) {
  if (id.empty()) return;
  remembered_[id] = std::move(nodes);
  mark(id);
}

std::vector<raft::NodeId> RunContext::peek(const scenario::Target& target) const {
  raft::Random unused = random_.source();
  return run::resolve(target, view_, remembered_, unused);
}

const Moment* RunContext::moment(const std::string& id) const {
  const auto found = moments_.find(id);
  return found == moments_.end() ? nullptr : &found->second;
}

void RunContext::number_steps(const std::vector<scenario::Step>& steps) {
  for (const scenario::Step* step : scenario::all_steps(steps))
    numbers_.emplace(step, static_cast<int>(numbers_.size()) + 1);
}

void RunContext::give_up_clients() {
  with_clients([&](ClientOutput& out) {
    if (workload_) workload_->give_up(now_, out);
    clerks_.give_up(now_, out);
    submissions_.give_up(now_, out);
  });
}

std::string RunContext::fault_kind(const std::string& id) const {
  const auto found = fault_kinds_.find(id);
  return found == fault_kinds_.end() ? std::string() : found->second;
}

std::optional<raft::Time> RunContext::clients_wake_at() const {
  return earlier(clerks_.wake_at(), workload_ ? workload_->wake_at() : std::nullopt);
}

}  // namespace run
