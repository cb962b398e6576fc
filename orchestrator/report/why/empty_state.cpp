// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/empty_state.h"

// Explains the failure of a kind that keeps nothing in its state folder, but does not say so.
#include <algorithm>
#include <system_error>

#include "node/protocol/way_in.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/wrap.h"

namespace report {
namespace {

// A power loss or a wipe also leaves an empty folder, so a run with one proves nothing.
bool restarts_from_whole_disks(const std::filesystem::path& folder) {
  bool restarted = false;
  bool whole = true;
  const auto note = [&](const evidence::FaultEvent& event) {
    if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
      restarted = restarted || started->incarnation > 1;
    } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
      whole = killed->how != node::ProcessEnd::wiped;
    } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
      whole = disk->report.effect != node::DiskEffect::lost;
    }
    return whole;
  };
  evidence::each_event<evidence::FaultEvent>(folder, evidence::Where::kFaults, note);
  return restarted && whole;
}

bool may_hold_data(const std::filesystem::path& state) {
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(state, error);
  for (; entry != std::filesystem::recursive_directory_iterator(); entry.increment(error)) {
    if (!entry->is_directory(error) && entry->file_size(error) != 0) return true;
  }
  return static_cast<bool>(error);
}

}  // namespace

std::string empty_state_text(const std::filesystem::path& folder) {
  const evidence::RunFolder run{folder};
  const auto has_data = [&](raft::NodeId node) {
    return may_hold_data(run.node_state(node) / node::kWorkFolder);
  };
  if (std::ranges::any_of(run.logged_nodes(), has_data) || !restarts_from_whole_disks(folder))
    return {};
  return indented(
      "Note: the run restarted a node, and no node has data in {state}. Keep the data there. "
      "If the kind has it only in memory, add 'persists: false' to its file: squall then ends no "
      "node.",
      2);
}

}  // namespace report
