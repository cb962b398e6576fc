// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/workloads.h"

namespace checks::workloads {
namespace {

class Unjudged final : public Check {
  Conclusion conclude(const Ending&) override { return cannot_tell("no check judges it"); }
};

}  // namespace

std::unique_ptr<Check> set() {
  return std::make_unique<Unjudged>();
}
std::unique_ptr<Check> transactions() {
  return std::make_unique<Unjudged>();
}
std::unique_ptr<Check> locks() {
  return std::make_unique<Unjudged>();
}
std::unique_ptr<Check> watch() {
  return std::make_unique<Unjudged>();
}

}  // namespace checks::workloads
