// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/investigation_context.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/wrap.h"
#include "proxy/edge/descriptor.h"

namespace search {

InvestigationContext::~InvestigationContext() {
  status_.erase();
  std::error_code ignored;
  std::filesystem::remove_all(folder_of_runs(), ignored);
}

void InvestigationContext::begin(Stage stage) {
  if (!began_) began_ = proxy::monotonic_now();
  if (limit_) stage_ends_ = *began_ + *limit_ / 100 * static_cast<int>(stage);
}

void InvestigationContext::limit_by_default(scenario::Duration time) {
  if (limit_) return;
  limit_ = time;
  began_.reset();
}

bool InvestigationContext::is_time_up() const {
  return proxy::monotonic_now() >= stage_ends_;
}

raft::Duration InvestigationContext::time_left() const {
  return std::max(stage_ends_ - proxy::monotonic_now(), raft::Duration{});
}

void InvestigationContext::count_run(const scenario::Scenario& scenario) {
  ++runs_;
  if (!status_.is_due()) return;
  status_.show({fmt::format("shrinking: {} runs, trying {}", runs_,
                            evidence::count(scenario::all_steps(scenario.steps).size(), "step"))});
}

void InvestigationContext::print(const std::string& text) {
  status_.erase();
  console_.prose(text);
}

void InvestigationContext::say(const std::string& text) {
  print(report::indented(text, 0));
}

}  // namespace search
