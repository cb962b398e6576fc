// SPDX-License-Identifier: Apache-2.0
// It links no library of squall, since squall-step must start quickly.
#include "orchestrator/commands/step.h"

#include <iostream>

#include <nlohmann/json.hpp>

#include "node/kind/squall_step.h"
#include "orchestrator/engine/exit_codes.h"

namespace commands {
namespace {

void print_json(const nlohmann::ordered_json& line) {
  std::cout << line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) << '\n';
}

}  // namespace

int step(const StepOptions& options) try {
  if (options.ends_test) squall::end_test();
  const auto [nodes, leader, observed] =
      options.ends_test ? squall::StepResult{} : squall::step(options.step);
  if (options.json) {
    print_json({{"nodes", nodes}, {"leader", leader}, {"observed", observed}});
    return engine::kPass;
  }
  for (const std::string& node : nodes)
    std::cout << node << (&node == &nodes.back() ? '\n' : ' ');
  return engine::kPass;
} catch (const squall::StepError& error) {
  if (options.json) print_json({{"error", error.what()}, {"refused", error.is_refusal()}});
  std::cerr << "squall: " << error.what() << '\n';
  return error.is_refusal() ? engine::kUsage : engine::kFail;
}

}  // namespace commands
