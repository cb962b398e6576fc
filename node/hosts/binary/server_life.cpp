// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/server_life.h"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/program/own_exit.h"
#include "node/server/exit_codes.h"

namespace node {
namespace {

constexpr std::chrono::seconds kJoinPause{1};

bool is_crash(const Program::End& end, const OutputTail& tail) {
  return end.signal != 0 || tail.has_go_crash();
}

bool daemonizes(const Program::End& end) {
  return end.exit_code == 0 && end.left_descendants;
}

}  // namespace

ServerLife::ServerLife(Owner& owner, const ServerSpec& spec, const ServerSettings& settings,
                       const ServerFolder& folder, ServerCommands& commands, Poller& poller,
                       unsigned bit)
    : owner_(owner),
      spec_(spec),
      settings_(settings),
      folder_(folder),
      commands_(commands),
      poller_(poller),
      bit_(bit),
      readiness_(settings.raft.self, spec.processes.front()) {}

void ServerLife::begin() {
  begin_as(folder_.standing());
}

void ServerLife::join(const std::vector<raft::NodeId>& members) {
  if (phase_ != Phase::idle) return;
  folder_.empty_work();
  folder_.sync_work();
  const Standing standing{Standing::Stage::joining, members};
  folder_.store(standing);
  begin_as(standing);
}

void ServerLife::on_pulse(raft::Duration elapsed) {
  in_phase_ += elapsed;
  if (phase_ == Phase::between_joins && in_phase_ >= kJoinPause) start_server();
  if (phase_ == Phase::awaiting_server) await_server();
  if (phase_ == Phase::setting_up && in_phase_ > spec_.ready_timeout) {
    throw std::runtime_error(fmt::format("{} did not end {}{}", setup_name(),
                                         within_ready_timeout(spec_),
                                         process_.value().tail().last_lines()));
  }
}

void ServerLife::read() {
  WatchedProcess& process = process_.value();
  const WatchedProcess::News news = process.read();
  copy_to_stderr(output_.admit(news.log));
  for (const std::string& text : news.log_lines)
    owner_.log_printed(text);
  const std::optional<Program::End> end = process.program().end();
  if (!end) return;
  const OutputTail tail = process.tail();
  process_.reset();
  finish_output();
  if (phase_ == Phase::setting_up) return on_setup_end(*end, tail);
  on_server_end(*end, tail);
}

void ServerLife::request_stop() {
  if (phase_ == Phase::stopping) return;
  if (!process_) return owner_.on_server_stopped();
  enter(Phase::stopping);
  process_.value().program().terminate();
}

void ServerLife::finish_output() {
  copy_to_stderr(output_.finish());
}

void ServerLife::on_leader_known() {
  if (std::exchange(is_joining_, false))
    folder_.store({Standing::Stage::joined, commands_.members()});
}

void ServerLife::enter(Phase phase) {
  phase_ = phase;
  in_phase_ = {};
}

// A server that still waits for its cluster stays in its phase, and its time goes on.
void ServerLife::become_ready(Phase phase) {
  if (phase != phase_) enter(phase);
  if (!std::exchange(is_ready_, true)) owner_.on_node_ready();
}

void ServerLife::begin_as(const Standing& standing) {
  using Stage = Standing::Stage;
  const raft::NodeId self = settings_.raft.self;
  const raft::Configuration& first = settings_.raft.first_configuration;
  is_joining_ = standing.stage == Stage::joining;
  has_joined_ = is_joining_ || standing.stage == Stage::joined;
  if (standing.stage == Stage::left || (!has_joined_ && !first.contains(self)))
    return become_ready(Phase::idle);
  commands_.configure(has_joined_ ? standing.members : first.members());
  const bool is_first = self.value == 1 && !spec_.setup_of_first.empty();
  const auto& setup = is_first ? spec_.setup_of_first : spec_.setup;
  if (standing.stage != Stage::fresh || setup.empty()) return start_server();
  folder_.empty_work();  // a kill may have interrupted the setup
  setup_.assign(setup.begin(), setup.end());
  continue_setup();
}

void ServerLife::continue_setup() {
  if (setup_.empty()) {
    folder_.sync_work();
    folder_.store({Standing::Stage::set_up});
    return start_server();
  }
  enter(Phase::setting_up);
  process_.emplace(commands_.in_work_folder("the setup command", setup_.front()), poller_, bit_);
}

void ServerLife::start_server() {
  enter(Phase::awaiting_server);
  readiness_ = Readiness(settings_.raft.self, spec_.processes.front());
  const auto& command =
      has_joined_ && !spec_.join.empty() ? spec_.join : spec_.processes.front().command;
  process_.emplace(commands_.in_work_folder("the server", command), poller_, bit_);
}

void ServerLife::await_server() {
  const OutputTail& tail = process_.value().tail();
  if (readiness_.is_reached(tail, in_phase_)) {
    enter(Phase::awaiting_driver);
    return owner_.on_server_open();
  }
  if (in_phase_ <= spec_.ready_timeout) return;
  if (tries_to_join()) return become_ready(phase_);
  throw std::runtime_error(fmt::format("the server was not ready {}: {}{}",
                                       within_ready_timeout(spec_), readiness_.why_not(tail),
                                       tail.last_lines()));
}

void ServerLife::on_setup_end(const Program::End& end, const OutputTail& tail) {
  if (end.exit_code != 0) {
    throw std::runtime_error(
        fmt::format("{} ended with {}{}", setup_name(), end.text(), tail.last_lines()));
  }
  setup_.pop_front();
  continue_setup();
}

void ServerLife::on_server_end(const Program::End& end, const OutputTail& tail) {
  const bool has_left = tail.has_shown(spec_.left_text);
  if (has_left) folder_.store({Standing::Stage::left});
  if (phase_ == Phase::stopping) {
    leave_own_exit(folder_.work().parent_path(),
                   {end.exit_code, end.signal, end.is_plain() ? "" : tail.cause_in_context()});
    return owner_.on_server_stopped();
  }
  if (!has_left) {
    if (!tries_to_join() || is_crash(end, tail) || daemonizes(end)) throw_for_end(end, tail);
    owner_.log_printed(fmt::format(
        "squall: the server ended with {} before it had joined, and starts again in {} s",
        end.text(), kJoinPause.count()));
  }
  owner_.on_server_gone();
  become_ready(has_left ? Phase::idle : Phase::between_joins);
}

// A server that has never been ready is taken to be set up wrongly, and is not accused.
void ServerLife::throw_for_end(const Program::End& end, const OutputTail& tail) const {
  if (daemonizes(end)) {
    throw std::runtime_error(
        "the server daemonizes: its command ended and left a process behind; give it the "
        "option that keeps it in the foreground" +
        tail.last_lines());
  }
  const bool serves = phase_ == Phase::serving;
  const std::string text =
      fmt::format("the server ended with {}{}", end.text(), serves ? "" : " before it was ready");
  const bool has_run = is_joining_ ? has_called_peers_ : is_ready_ || settings_.incarnation > 1;
  const bool was_not_loaded = !serves && (end.exit_code == 126 || end.exit_code == 127);
  if (!has_run || was_not_loaded || (end.signal != 0 && ended_by_environment(-1, end.signal)))
    throw std::runtime_error(text + (serves ? tail.last_lines() : tail.first_and_last_lines()));
  const std::string cause = tail.cause_in_context();
  throw KindCrashed(cause.empty() ? text : fmt::format("{}: {}", text, cause));
}

std::string ServerLife::setup_name() const {
  return fmt::format("the setup command '{}'", commands_.program_of(setup_.front()));
}

}  // namespace node
