// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/server_lifecycle.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/server/user_tests/sdk_assertion.h"
#include "node/protocol/exit_codes.h"
#include "node/server/exit_codes.h"

namespace node {
namespace {

constexpr std::chrono::seconds kJoinRetryDelay{1};
constexpr std::chrono::seconds kRestartDelay{1};

bool is_crash(const Program::End& end, const OutputTail& tail) {
  return end.signal != 0 || tail.has_go_crash();
}

bool daemonizes(const Program::End& end) {
  return end.exit_code == 0 && end.left_descendants;
}

OwnExit exit_with_cause(const NodeProcess& process, const NodeProcess::End& end) {
  auto [words, context] = end.tail.cause_in_context();
  // These are the exit codes with which the two runtimes end a panic.
  const bool has_panicked = (end.how.exit_code == 2 && end.tail.has_go_crash()) ||
                            (end.how.exit_code == 101 && words.starts_with("thread '"));
  if (!process.spec().name.empty())
    words.insert(0, title_of(process.spec()) + (words.empty() ? "" : ": "));
  return {end.how.exit_code, end.how.signal, words + context,
          identity_of_crash(words, end.how.exit_code, end.how.signal), has_panicked};
}

OwnExit own_exit_of(const NodeProcess& process, const NodeProcess::End& end) {
  return end.how.is_plain() ? OwnExit{end.how.exit_code, end.how.signal}
                            : exit_with_cause(process, end);
}

}  // namespace

ServerLifecycle::ServerLifecycle(Owner& owner, const ServerSpec& spec,
                                 const ServerSettings& settings, const ServerFolder& folder,
                                 ServerCommands& commands, Poller& poller, unsigned bit)
    : owner_(owner),
      spec_(spec),
      settings_(settings),
      folder_(folder),
      commands_(commands),
      poller_(poller),
      bit_(bit),
      scanner_(spec.forbidden) {
  for (const ServerProcess& process : spec.processes) {
    processes_.emplace_back(settings.raft.self, process, processes_.size());
    if (!scanner_.wants_assertions()) continue;
    assertions_.emplace(process.name,
                        folder.config() / fmt::format("assertions.{}.jsonl", processes_.size()));
  }
}

void ServerLifecycle::begin() {
  if (!assertions_.empty() && !spec_.has_template && settings_.incarnation == 1)
    owner_.on_notice(Notice::awaits_assertions);
  const StartAs& as = spec_.start_as;
  if (!as.recovery.empty()) return recover(spec_.recoveries.at(as.recovery));
  if (as.is_outsider) folder_.store({MembershipState::Stage::left});
  const MembershipState membership = folder_.membership();
  resumes_join_ = membership.stage == MembershipState::Stage::joining;
  begin_as(membership);
}

void ServerLifecycle::join(const std::vector<raft::NodeId>& members) {
  if (phase_ != Phase::idle) members_to_join_ = members;
  // A server may refuse to join with an outdated list, so its next attempt gets the new one.
  if (phase_ != Phase::idle && is_joining_ && !members.empty() && members != commands_.members() &&
      folder_.membership().stage == MembershipState::Stage::joining) {
    folder_.store({MembershipState::Stage::joining, members});
    commands_.configure(members);
  }
  if (phase_ != Phase::idle || members.empty()) return;
  resumes_join_ = false;
  folder_.empty_work();
  owner_.on_notice(Notice::emptied_disk);
  commands_.site().sync(folder_.work());
  const MembershipState membership{spec_.setup_to_join.empty() ? MembershipState::Stage::joining
                                                               : MembershipState::Stage::invited,
                                   members};
  folder_.store(membership);
  begin_as(membership);
}

void ServerLifecycle::on_pulse(raft::Duration elapsed) {
  in_phase_ += elapsed;
  read_assertions();
  if (phase_ == Phase::between_joins && in_phase_ >= kJoinRetryDelay) start_server();
  for (NodeProcess& process : processes_)
    await_process(process, elapsed);
  reconcile_processes();
  const NodeProcess& main = processes_.front();
  if (phase_ == Phase::serving && main.is_ready() && !main.is_draining()) {
    for (const std::uint64_t id : std::exchange(draining_, {}))
      owner_.on_maintained({id});
  }
  if (phase_ == Phase::setting_up && in_phase_ > spec_.ready_timeout) {
    throw std::runtime_error(fmt::format("{} did not end {}{}", setup_name(),
                                         within_ready_timeout(spec_),
                                         running_setup_.value().tail().last_lines()));
  }
}

bool ServerLifecycle::needs_pulse() const {
  return phase_ != Phase::serving || !assertions_.empty() || !draining_.empty() ||
         !unconfirmed_.empty() || !std::ranges::all_of(processes_, &NodeProcess::is_steady);
}

void ServerLifecycle::read() {
  if (running_setup_) return read_setup();
  for (NodeProcess& process : processes_) {
    const NodeProcess::News news = process.read();
    log(news.output);
    if (!news.end) continue;
    scan("\n");  // its last line may be unfinished
    read_assertions();
    finish_output();
    on_process_end(process, *news.end);
  }
}

void ServerLifecycle::set_process(const SetProcess& set) {
  const auto is_it = [&set](const NodeProcess& one) { return one.spec().name == set.process; };
  const auto process = std::ranges::find_if(processes_, is_it);
  if (process == processes_.end())
    throw std::runtime_error(fmt::format("the node's kind has no process '{}'", set.process));
  if (phase_ == Phase::stopping) return;
  process->order(set.state);
  unconfirmed_[set.id] = &*process;
  reconcile_processes();
}

void ServerLifecycle::signal(std::uint64_t id, const ServerAction& action) {
  NodeProcess& main = processes_.front();
  if (phase_ != Phase::serving || !main.is_ready())
    return owner_.on_maintained({id, Maintained::Outcome::aborted, "the server is not running"});
  main.signal(action.signal, action.stops);
  if (action.stops) return draining_.push_back(id);
  owner_.on_maintained({id});
}

void ServerLifecycle::request_stop() {
  if (phase_ == Phase::stopping) return;
  running_setup_.reset();
  if (std::ranges::none_of(processes_, &NodeProcess::runs)) return owner_.on_server_stopped();
  if (spec_.has_tests && phase_ == Phase::serving && commands_.site().listeners().empty())
    owner_.on_notice(Notice::has_no_port);
  enter(Phase::stopping);
  for (NodeProcess& process : processes_)
    process.order(ProcessState::terminated);
  reconcile_processes();
}

void ServerLifecycle::finish_output() {
  commands_.site().print(output_.finish());
}

void ServerLifecycle::on_leader_known() {
  if (std::exchange(is_joining_, false))
    folder_.store({MembershipState::Stage::joined, commands_.members()});
}

void ServerLifecycle::enter(Phase phase) {
  phase_ = phase;
  in_phase_ = {};
}

// A server that still waits for its cluster stays in its phase, and its time goes on.
void ServerLifecycle::become_ready(Phase phase) {
  if (phase != phase_) enter(phase);
  if (phase == Phase::idle) owner_.on_notice(Notice::waits_to_join);
  if (!std::exchange(is_ready_, true)) owner_.on_node_ready();
}

void ServerLifecycle::begin_as(const MembershipState& membership) {
  using Stage = MembershipState::Stage;
  const raft::NodeId self = settings_.raft.self;
  const raft::Configuration& first = settings_.raft.first_configuration;
  is_joining_ = membership.stage == Stage::invited || membership.stage == Stage::joining;
  has_joined_ = is_joining_ || membership.stage == Stage::joined;
  if (membership.stage == Stage::left || (!has_joined_ && !first.contains(self)))
    return become_ready(Phase::idle);
  commands_.configure(has_joined_ ? membership.members : first.members());
  const bool is_first = self.value == 1 && !spec_.setup_of_first.empty();
  const auto& setup = is_first ? spec_.setup_of_first : spec_.setup;
  const bool is_invited = membership.stage == Stage::invited;
  if (!is_invited && (membership.stage != Stage::fresh || setup.empty())) return start_server();
  folder_.empty_work();  // a kill may have interrupted the setup
  if (is_invited) return begin_setup(spec_.setup_to_join, {Stage::joining, membership.members});
  begin_setup(setup, {Stage::set_up});
}

void ServerLifecycle::recover(const ServerRecovery& recovery) {
  MembershipState membership{MembershipState::Stage::joined};
  for (const std::uint64_t member : spec_.start_as.members)
    membership.members.push_back({member});
  has_joined_ = true;
  commands_.configure(membership.members);
  flags_once_ = commands_.with_folders(recovery.flags);
  std::vector<ServerSpec::Command> setup = recovery.setup;
  for (ServerSpec::Command& command : setup)
    command = commands_.with_folders(command);
  begin_setup(setup, std::move(membership));
}

void ServerLifecycle::begin_setup(const std::vector<ServerSpec::Command>& commands,
                                  MembershipState after) {
  setup_.assign(commands.begin(), commands.end());
  after_setup_ = std::move(after);
  continue_setup();
}

void ServerLifecycle::continue_setup() {
  if (setup_.empty()) {
    commands_.site().sync(folder_.work());
    folder_.store(after_setup_);
    return start_server();
  }
  enter(Phase::setting_up);
  running_setup_.emplace(commands_.in_work_folder("the setup command", setup_.front()), poller_,
                         bit_);
}

void ServerLifecycle::start_server() {
  enter(Phase::awaiting_server);
  reconcile_processes();
}

// When the node starts, each process waits for those before it. Later each starts by itself.
void ServerLifecycle::reconcile_processes() {
  const bool has_started = phase_ == Phase::awaiting_driver || phase_ == Phase::serving;
  const bool has_no_server = phase_ == Phase::idle || phase_ == Phase::between_joins;
  bool are_ready = true;
  for (NodeProcess& process : processes_) {
    const bool has_turn = has_started || (phase_ == Phase::awaiting_server && are_ready);
    if (has_turn && process.wants_to_start()) start_process(process);
    are_ready = are_ready && process.is_ready();
    // A server that waits for its cluster may never get ready.
    if (!process.obey() && !has_no_server && (has_started || !process.may_run())) continue;
    std::erase_if(unconfirmed_, [&](const auto& order) {
      if (order.second == &process) owner_.on_process_set(order.first);
      return order.second == &process;
    });
  }
  if (are_ready && std::exchange(is_stuck_, false)) owner_.on_notice(Notice::ready_at_last);
  if (phase_ != Phase::awaiting_server || !are_ready) return;
  enter(Phase::awaiting_driver);
  owner_.on_server_open();
}

void ServerLifecycle::start_process(NodeProcess& process) {
  const ServerProcess& spec = process.spec();
  const bool is_first_node = settings_.raft.self.value == 1 && !has_joined_;
  const bool is_first_start = settings_.incarnation == 1 && !is_ready_;
  const ServerSpec::Command* command = &spec.command;
  if (is_first_node && !spec.command_of_first.empty()) command = &spec.command_of_first;
  if (is_first_node && is_first_start && !spec.bootstrap.empty()) command = &spec.bootstrap;
  const bool joins_first_node = spec_.starts == Starts::joining && is_first_start && !is_first_node;
  if ((has_joined_ || joins_first_node) && process.is_main() && !spec_.join.empty())
    command = &spec_.join;
  ServerSpec::Command words = *command;
  if (process.is_main()) words.append_range(flags_once_);
  if (process.is_main()) flags_once_.clear();
  WatchedProcess::Plan plan = commands_.in_work_folder(title_of(spec), words);
  plan.fill = [this](std::string_view text) { return commands_.fill(text); };
  plan.is_on_loopback = spec_.layout.is_on_loopback;
  scanner_.fill_with(plan.fill);
  if (process.is_main()) plan.watched_texts.push_back(spec_.left_text);
  for (const PlannedExit& exit : spec_.restart_on)
    plan.watched_texts.push_back(exit.text);
  if (const auto file = assertions_.find(spec.name); file != assertions_.end()) {
    read_assertions();  // those of a node that was killed
    file->second.remove();
    plan.options.environment["ANTITHESIS_SDK_LOCAL_OUTPUT"] = file->second.path();
  }
  process.start(std::move(plan), poller_, bit_);
}

void ServerLifecycle::await_process(NodeProcess& process, raft::Duration elapsed) {
  const bool was_ready = process.is_ready();
  const raft::Duration waited = process.await_readiness(elapsed);
  if (process.is_main() && process.is_ready() && !was_ready) owner_.on_server_started();
  if (waited <= spec_.ready_timeout) return;
  if (tries_to_join()) return become_ready(phase_);
  // A server that has started before is not misconfigured. It stays up, so that its stacks can be
  // saved, and the checks decide whether a fault explains the delay.
  if (has_run()) {
    if (!std::exchange(is_stuck_, true)) owner_.on_stuck_starting(process.spec().name);
    return become_ready(phase_);
  }
  throw std::runtime_error(fmt::format("{} was not ready {}: {}", title_of(process.spec()),
                                       within_ready_timeout(spec_), process.why_not_ready()));
}

void ServerLifecycle::log(const WatchedProcess::News& news) {
  commands_.site().print(output_.admit(news.log));
  for (const std::string& text : news.log_lines)
    owner_.on_server_printed(text);
  scan(news.log);
}

void ServerLifecycle::scan(std::string_view output) {
  for (const ForbiddenLine& forbidden : scanner_.on_output(output))
    owner_.on_forbidden(forbidden);
}

void ServerLifecycle::read_assertions() {
  for (auto& [process, file] : assertions_) {
    for (const std::string& line : file.new_lines()) {
      const std::uint64_t before = scanner_.assertions_read();
      if (const auto forbidden = scanner_.on_sdk_line(line)) owner_.on_forbidden(*forbidden);
      if (before == 0 && scanner_.assertions_read() == 1) owner_.on_notice(Notice::first_assertion);
      if (before == scanner_.assertions_read() && looks_like_sdk_assertion(line))
        owner_.on_notice(Notice::unreadable_assertion);
    }
  }
}

void ServerLifecycle::read_setup() {
  WatchedProcess& setup = running_setup_.value();
  log(setup.read());
  const std::optional<Program::End>& end = setup.program().end();
  if (!end) return;
  finish_output();
  if (end->exit_code != 0) {
    throw std::runtime_error(fmt::format("{} ended with {}{}{}", setup_name(), end->text(),
                                         setup.tail().last_lines(),
                                         commands_.advice_on_root(setup.tail())));
  }
  running_setup_.reset();
  setup_.pop_front();
  continue_setup();
}

void ServerLifecycle::on_process_end(NodeProcess& process, const NodeProcess::End& end) {
  const bool has_left = end.tail.has_shown(spec_.left_text);
  if (has_left) folder_.store({MembershipState::Stage::left});
  if (phase_ == Phase::stopping) return on_end_while_stopping(process, end);
  if (!has_left) {
    if (end.was_ordered && !own_exit_of(process, end).is_crash()) {
      // The driver of a single process need not know how to reconnect.
      if (!draining_.empty() && processes_.size() == 1) {
        owner_.on_server_gone();
        enter(Phase::awaiting_server);
      }
      return reconcile_processes();
    }
    if (is_planned(process, end)) return restart_later(process);
    if (!process.is_main() || !tries_to_join() || is_crash(end.how, end.tail) ||
        daemonizes(end.how))
      throw_for_end(process, end);
    owner_.log_printed(
        fmt::format("squall: {} ended with {} before it had joined, and starts again in {} s",
                    title_of(process.spec()), end.how.text(), kJoinRetryDelay.count()),
        {.type = LineType::remark});
  }
  for (NodeProcess& other : processes_)
    other.drop();
  owner_.on_server_gone();
  become_ready(has_left ? Phase::idle : Phase::between_joins);
  if (has_left) join(std::exchange(members_to_join_, {}));
}

// A panic is no exit by design, even if its exit code is that of one.
bool ServerLifecycle::is_planned(const NodeProcess& process, const NodeProcess::End& end) const {
  const auto matches = [&end](const PlannedExit& exit) {
    return end.how.exit_code == exit.exit_code &&
           (exit.text.empty() || end.tail.has_shown(exit.text));
  };
  return std::ranges::any_of(spec_.restart_on, matches) && has_run() &&
         !is_crash(end.how, end.tail) && !exit_with_cause(process, end).has_panicked &&
         !daemonizes(end.how);
}

void ServerLifecycle::restart_later(NodeProcess& process) {
  owner_.on_notice(Notice::exited_by_design);
  process.hold_back(kRestartDelay);
  if (processes_.size() > 1) return become_ready(phase_);
  owner_.on_server_gone();
  become_ready(Phase::awaiting_server);
}

// The node ends as the first process that crashed, or else as the last one.
void ServerLifecycle::on_end_while_stopping(const NodeProcess& process,
                                            const NodeProcess::End& end) {
  if (!own_exit_ || !own_exit_->is_crash()) own_exit_ = own_exit_of(process, end);
  if (std::ranges::any_of(processes_, &NodeProcess::runs)) return;
  leave_own_exit(folder_.work().parent_path(), *own_exit_);
  owner_.on_server_stopped();
}

// A server that has never been ready counts as misconfigured, not as crashed.
void ServerLifecycle::throw_for_end(const NodeProcess& process, const NodeProcess::End& end) const {
  const std::string title = title_of(process.spec());
  const Program::End& how = end.how;
  const OutputTail& tail = end.tail;
  if (daemonizes(how)) {
    throw std::runtime_error(title +
                             " daemonizes: its command ended and left a process behind; give it "
                             "the option that keeps it in the foreground" +
                             tail.last_lines());
  }
  const bool serves = phase_ == Phase::serving && end.was_ready;
  const bool was_ready = serves || (end.was_ready && processes_.size() > 1);
  const std::string text =
      fmt::format("{} ended with {}{}", title, how.text(), was_ready ? "" : " before it was ready");
  const bool was_not_loaded = !serves && means_not_loaded(how.exit_code);
  if (!has_run() || was_not_loaded || (how.signal != 0 && ended_by_environment(-1, how.signal))) {
    throw std::runtime_error(text + (serves ? tail.last_lines() : tail.first_and_last_lines()) +
                             (has_run() ? "" : commands_.advice_on_root(tail)));
  }
  OwnExit exit = exit_with_cause(process, end);
  if (!was_ready) exit.reason = before_ready(exit.reason);
  leave_own_exit(folder_.work().parent_path(), exit);
  const auto [words, context] = tail.cause_in_context();
  throw KindCrashed(words.empty() ? text : fmt::format("{}: {}{}", text, words, context));
}

// A join has its own command and setup, so the starts before it prove nothing about them.
bool ServerLifecycle::has_run() const {
  return is_joining_ ? has_called_peers_ || resumes_join_ : is_ready_ || settings_.incarnation > 1;
}

std::string ServerLifecycle::setup_name() const {
  return fmt::format("the setup command '{}'", commands_.program_of(setup_.front()));
}

}  // namespace node
