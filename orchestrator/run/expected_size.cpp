// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/expected_size.h"

#include <algorithm>

#include "proxy/edge/log_file.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

// Measured on runs with the default mix of operations.
constexpr double kBytesPerEntry = 1500;     // in the log of each node
constexpr double kBytesPerOperation = 550;  // in history.jsonl
constexpr double kRecordBytes = 100;        // of an entry in a node's write-ahead log
constexpr double kCompression = 10;
// Of network.jsonl, which has a limit.
constexpr double kBytesPerMessage = 200;
constexpr double kNetworkLog = 20e6;
// With `rate: 0`.
constexpr double kRatePerClient = 1500;
constexpr double kHighestRate = 30'000;

// The size of a log on disk. Its last part is not compressed.
double on_disk(double bytes) {
  constexpr auto kPart = static_cast<double>(proxy::kLogPartBytes);
  return bytes <= kPart ? bytes : kPart + (bytes - kPart) / kCompression;
}

}  // namespace

std::uint64_t expected_size(const scenario::Scenario& scenario) {
  if (!scenario.workload) return 0;
  const scenario::WorkloadSpec& load = *scenario.workload;
  const raft::Duration length =
      std::min(scenario::total_sleep(scenario.steps), scenario.time_limit);
  const double rate =
      load.rate > 0 ? load.rate : std::min(load.clients * kRatePerClient, kHighestRate);
  const double operations = rate * squall::in_seconds(length);

  const double all = load.mix.read + load.mix.put + load.mix.append + load.mix.cas;
  const bool reads_are_entries = scenario.cluster.settings.raft.reads == raft::Reads::log;
  const double entries = operations * (reads_are_entries ? 1 : 1 - load.mix.read / all);
  const auto value = static_cast<double>(load.value_bytes);
  // A node keeps the entries since its last snapshot.
  const auto threshold = static_cast<double>(scenario.cluster.settings.snapshot_threshold);
  const double kept = threshold > 0 ? std::min(entries, 2 * threshold) : entries;

  const double nodes = scenario.cluster.nodes;
  const double messages = 2 * nodes * operations * kBytesPerMessage;
  const bool logs_all = scenario.log_network == scenario::Scenario::LogNetwork::all;
  return static_cast<std::uint64_t>(
      nodes * (on_disk(entries * kBytesPerEntry) + kept * (kRecordBytes + value)) +
      on_disk(operations * (kBytesPerOperation + value)) +
      (logs_all ? on_disk(messages) : std::min(messages, kNetworkLog)));
}

}  // namespace run
