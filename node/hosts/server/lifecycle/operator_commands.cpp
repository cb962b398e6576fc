// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/operator_commands.h"

#include <filesystem>
#include <stdexcept>

#include <fmt/format.h>

#include "node/protocol/exit_codes.h"

namespace node {

void OperatorCommands::start(const Maintain& order, const ServerSpec::Command& command) {
  WatchedProcess::Plan plan;
  try {
    plan = commands_.in_config_folder("the command", commands_.with_folders(command, order.states));
  } catch (const std::runtime_error& error) {
    return answer_({order.id, Maintained::Outcome::not_loaded, error.what()});
  }
  plan.options.grace_seconds = 0;  // the node forwards no packets while it waits for the end
  const std::string program = std::filesystem::path(plan.command.front()).filename();
  running_.emplace_back(order, order.action.empty() ? program : order.action, plan, poller_, bit_);
}

void OperatorCommands::on_pulse(raft::Duration elapsed) {
  running_.remove_if([&](Running& one) {
    one.left -= elapsed;
    if (one.left >= raft::Duration{}) return false;
    answer_({one.id, Maintained::Outcome::aborted,
             "it did not end in time" + one.process.tail().last_lines()});
    return true;
  });
}

void OperatorCommands::read() {
  running_.remove_if([this](Running& one) { return read_from(one); });
}

bool OperatorCommands::read_from(Running& one) {
  for (const std::string& line : one.process.read().log_lines)
    log_(fmt::format("run {}: {}", one.name, line));
  const std::optional<Program::End>& end = one.process.program().end();
  if (!end) return false;
  if (end->exit_code == 0) {
    answer_({one.id});
    return true;
  }
  answer_({one.id,
           means_not_loaded(end->exit_code) ? Maintained::Outcome::not_loaded
                                            : Maintained::Outcome::failed,
           fmt::format("it ended with {}{}", end->text(), one.process.tail().last_lines())});
  return true;
}

}  // namespace node
