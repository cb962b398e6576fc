// SPDX-License-Identifier: Apache-2.0
// Reads the histories of other tools, and squall's own. docs/reference/histories.md describes the
// formats.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/history/history_builder.h"
#include "orchestrator/history/history_files.h"
#include "orchestrator/history/models/transactions.h"
#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model.h"
#include "orchestrator/linearizability/model_result.h"
#include "proxy/wire/result.h"

namespace linearizability {

struct ReadOptions {
  std::optional<Model> model{};  // by default the functions of the history choose it
  std::optional<std::string>
      initial{};  // the value of every key before its first write: 0, "a", nil
  std::optional<FailedCas> failed_cas{};     // by default the format of the history decides
  std::optional<Consistency> consistency{};  // of the model list-append; by default the strongest
  std::uint64_t replay_budget = 20'000'000;  // of an etcd report, see etcd_replay.h
};

struct ReadHistory {
  Model model{};
  std::string
      workload{};  // of a run that squall's check of that name has judged, in place of a model
  History history;
  // The result for the other models. They need no search, so the history is judged at once.
  std::optional<ModelResult> judgement{};
  // Operations that are not in the history because they say nothing: those that certainly had no
  // effect, and reads without a result.
  std::uint64_t left_out = 0;
  std::vector<std::string> notes;  // how squall read the file, where another reading is possible
  // A violation that the history of no single key needs to show.
  std::optional<Anomaly> anomaly{};
  std::vector<std::string> doubts;  // parts that are not judged and could hide a violation
};

// Reads one history. Only a test of etcd has several files. An error begins with the name of its
// file, and usually with the line.
squall::Result<ReadHistory> read_history(std::span<const HistoryFile> files,
                                         const ReadOptions& options);

}  // namespace linearizability
