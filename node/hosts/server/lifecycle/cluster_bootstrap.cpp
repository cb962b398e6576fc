// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/cluster_bootstrap.h"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/server/lifecycle/readiness.h"
#include "node/protocol/exit_codes.h"

namespace node {
namespace {

constexpr std::chrono::milliseconds kFormedPollInterval{200};

}  // namespace

void ClusterBootstrap::begin(bool forms, bool initiates) {
  has_begun_ = true;
  if (forms && initiates) initiate_.assign(spec_.initiate.begin(), spec_.initiate.end());
  if (forms && !spec_.formed.empty()) polled_.push_back({"formed", &spec_.formed});
  start_next();
}

void ClusterBootstrap::on_server_started() {
  if (spec_.after_start.empty()) return;
  if (polled_.empty() || polled_.front().command != &spec_.after_start)
    polled_.push_front({"after_start", &spec_.after_start});
  // A command that still runs has talked to the previous process.
  if (initiate_.empty()) start_next();
}

void ClusterBootstrap::on_pulse(raft::Duration elapsed) {
  waited_ += elapsed;
  if (!process_) {
    if (waited_ >= kFormedPollInterval) start_next();
    return;
  }
  if (waited_ <= spec_.ready_timeout) return;
  const std::string text = fmt::format("{} did not end {}{}", command_title(),
                                       within_ready_timeout(spec_), process_->tail().last_lines());
  if (!initiate_.empty()) throw std::runtime_error(text);
  on_answer(text);
}

void ClusterBootstrap::read() {
  if (!process_) return;
  const WatchedProcess::News news = process_->read();
  if (!initiate_.empty()) {
    for (const std::string& line : news.log_lines)
      log_("initiate: " + line);
  }
  const std::optional<Program::End> end = process_->program().end();
  if (!end) return;
  const std::string failure = end->exit_code == 0
                                  ? ""
                                  : fmt::format("{} ended with {}{}", command_title(), end->text(),
                                                process_->tail().last_lines());
  const bool was_not_loaded = means_not_loaded(end->exit_code);
  if (initiate_.empty() && !was_not_loaded) return on_answer(failure);
  if (!failure.empty()) throw std::runtime_error(failure);
  initiate_.pop_front();
  start_next();
}

void ClusterBootstrap::give_up() {
  process_.reset();
  initiate_.clear();
  polled_.clear();
  has_begun_ = false;
}

std::string ClusterBootstrap::awaits() const {
  if (initiate_.empty() && polled_.empty()) return {};
  if (initiate_.empty()) {
    const std::string& why_not = polled_.front().why_not;
    return why_not.empty() ? command_title() + " has not ended yet" : why_not;
  }
  return fmt::format("{} has not ended{}", command_title(),
                     process_ ? process_->tail().last_lines() : "");
}

void ClusterBootstrap::start_next() {
  process_.reset();
  waited_ = {};
  if (!has_begun_ || (initiate_.empty() && polled_.empty())) return;
  WatchedProcess::Plan plan =
      initiate_.empty() ? commands_.in_config_folder(command_title(), *polled_.front().command)
                        : commands_.in_config_folder("`initiate`", initiate_.front());
  plan.options.grace_seconds = 0;  // the node forwards no packets while it waits for the end
  process_.emplace(plan, poller_, bit_);
}

// The log gets each answer that differs from the one before.
void ClusterBootstrap::on_answer(std::string why_not) {
  process_.reset();
  waited_ = {};
  Polled& polled = polled_.front();
  if (why_not.empty() || why_not != polled.why_not)
    log_(fmt::format("{}: {}", polled.key, why_not.empty() ? "yes" : why_not));
  polled.why_not = std::move(why_not);
  if (polled.why_not.empty()) polled_.pop_front();
}

std::string ClusterBootstrap::command_title() const {
  if (initiate_.empty()) return fmt::format("`{}`", polled_.front().key);
  return fmt::format("the command '{}' of `initiate`", commands_.program_of(initiate_.front()));
}

}  // namespace node
