// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/unmodelled.h"

#include <utility>

#include <fmt/format.h>

namespace supervisor {
namespace {

std::string program_of(const Caller& thread) try {
  return "program " + Caller(thread.process()).name();
} catch (const Unreachable&) {
  return "program";
}

}  // namespace

void Unmodelled::note(const Caller& user, std::string_view feature) {
  if (!noted_.emplace(feature).second) return;
  unreported_.push_back(
      {node::DiskEffect::differed, node::DiskCall::any, "",
       fmt::format("{} uses {}, which squall does not model", program_of(user), feature)});
}

void Unmodelled::note_preemption(const Caller& thread) {
  if (!noted_.emplace("preemption").second) return;
  unreported_.push_back(
      {node::DiskEffect::preempted, node::DiskCall::any, ".",
       fmt::format("{} ran so long without a syscall that squall preempted its thread {}, so this "
                   "run may not repeat",
                   program_of(thread), thread.name())});
}

void Unmodelled::note_real_time(std::string_view cause) {
  if (!noted_.emplace(cause).second) return;
  unreported_.push_back({node::DiskEffect::real_time, node::DiskCall::any, "",
                         fmt::format("{}, so this run may not repeat", cause)});
}

void Unmodelled::report_to(node::Disk& disk) {
  for (node::DiskReport& report : std::exchange(unreported_, {}))
    disk.report(std::move(report));
}

}  // namespace supervisor
