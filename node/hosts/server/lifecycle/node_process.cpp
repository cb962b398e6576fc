// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/node_process.h"

#include <utility>

#include "node/process/descendants.h"
#include "raft/assert.h"

namespace node {

void NodeProcess::start(WatchedProcess::Plan plan, Poller& poller, unsigned bit) {
  RAFT_ASSERT(!runs());
  plan.watched_texts.push_back(spec_.ready_text);
  if (!spec_.name.empty()) plan.options.keeper_name = keeper_name_of(index_);
  process_.emplace(plan, poller, bit);
  readiness_ = Readiness(self_, spec_, *plan.options.site, plan.is_on_loopback);
  waited_ = {};
  signalled_ = ProcessState::running;
}

raft::Duration NodeProcess::await_readiness(raft::Duration elapsed) {
  if (held_back_ > raft::Duration{}) held_back_ -= elapsed;
  if (is_ready_ || !runs() || signalled_ != ProcessState::running) return {};
  waited_ += elapsed;
  is_ready_ = readiness_.is_reached(process_.value().tail(), waited_);
  return is_ready_ ? raft::Duration{} : waited_;
}

std::string NodeProcess::why_not_ready() const {
  const OutputTail& tail = process_.value().tail();
  return readiness_.why_not(tail) + tail.last_lines();
}

NodeProcess::News NodeProcess::read() {
  if (!process_) return {};
  News news{process_->read()};
  const std::optional<Program::End> end = process_->program().end();
  if (!spec_.name.empty()) {
    news.output.log = named_lines(news.output.log);
    if (end && std::exchange(is_within_line_, false)) news.output.log += '\n';
    for (std::string& line : news.output.log_lines)
      line.insert(0, spec_.name + ": ");
  }
  if (!end) return news;
  news.end = End{*end, process_->tail(), is_ready_,
                 signalled_ >= ProcessState::terminated || is_draining_};
  drop();
  return news;
}

bool NodeProcess::obey() {
  if (!process_) return ordered_ >= ProcessState::terminated;
  Program& program = process_->program();
  // A process that is ending cannot go on. If it is wanted again, it gets no more time.
  const bool is_ending = signalled_ >= ProcessState::terminated;
  const ProcessState next = is_ending && ordered_ != signalled_ ? ProcessState::killed : ordered_;
  const ProcessState before = std::exchange(signalled_, next);
  if (next != before) {
    is_stopped_ = false;
    if (next == ProcessState::killed) {
      program.kill();
    } else if (before == ProcessState::paused) {
      program.resume();
    }
    if (next == ProcessState::terminated) program.terminate();
  }
  if (next == ProcessState::paused && !is_stopped_) is_stopped_ = program.pause();
  return next == ProcessState::running ? is_ready_ : is_stopped_;
}

void NodeProcess::signal(int number, bool stops) {
  process_.value().program().signal(number);
  is_draining_ = is_draining_ || stops;
}

void NodeProcess::drop() {
  process_.reset();
  is_ready_ = is_stopped_ = is_draining_ = false;
}

std::string NodeProcess::named_lines(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) {
    if (!is_within_line_) text += spec_.name + ": ";
    text += byte;
    is_within_line_ = byte != '\n';
  }
  return text;
}

std::string title_of(const ServerProcess& process) {
  return process.name.empty() ? "the server" : "the process " + process.name;
}

}  // namespace node
