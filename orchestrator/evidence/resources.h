// SPDX-License-Identifier: Apache-2.0
// The rows of resources.csv: what each node used over time. They depend on the machine, even in the
// simulator, so they have a file apart from the logs.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "raft/types.h"

namespace evidence {

inline constexpr std::int64_t kUnmeasured = -1;

struct ResourceSample {
  std::int64_t at_us = 0;  // since the run began
  std::int64_t node = 0;
  std::int64_t incarnation = 0;
  std::int64_t memory = kUnmeasured;
  std::int64_t descriptors = kUnmeasured;
  std::int64_t threads = kUnmeasured;
  std::int64_t disk = kUnmeasured;
  std::int64_t traffic = kUnmeasured;  // sent to its peers since the previous sample
  // These count for the whole cluster, since the run began.
  std::int64_t operations = 0;
  std::int64_t payload = 0;  // the bytes of keys and values in the history
  std::int64_t faults = 0;
  // Each connection of the node's driver takes a descriptor of the server, too.
  std::int64_t driver_descriptors = kUnmeasured;
  // Numbers the periods in which the cluster was healed, reconnected and settled. Unmeasured in
  // between.
  std::int64_t settled = kUnmeasured;

  raft::NodeId node_id() const { return {static_cast<std::uint64_t>(node)}; }
  friend bool operator==(const ResourceSample&, const ResourceSample&) = default;
};
using ResourceSamples = std::vector<ResourceSample>;

struct ResourceColumn {
  std::string_view name;
  std::int64_t ResourceSample::* value;
  std::string_view unit{};

  // "12.3 MB", "40 kB/s" or "1,024".
  std::string text_of(std::int64_t amount) const;
};
inline constexpr ResourceColumn kMemoryUse{"memory", &ResourceSample::memory, "B"};
inline constexpr ResourceColumn kDescriptorUse{"descriptors", &ResourceSample::descriptors};
inline constexpr ResourceColumn kThreadUse{"threads", &ResourceSample::threads};
inline constexpr ResourceColumn kDiskUse{"disk", &ResourceSample::disk, "B"};
inline constexpr ResourceColumn kTrafficUse{"traffic", &ResourceSample::traffic, "B/s"};
inline constexpr auto kResourceColumns = std::to_array<ResourceColumn>({
    {"at", &ResourceSample::at_us},
    {"node", &ResourceSample::node},
    {"inc", &ResourceSample::incarnation},
    kMemoryUse,
    kDescriptorUse,
    kThreadUse,
    kDiskUse,
    kTrafficUse,
    {"operations", &ResourceSample::operations},
    {"payload", &ResourceSample::payload},
    {"faults", &ResourceSample::faults},
    {"driver_descriptors", &ResourceSample::driver_descriptors},
    {"settled", &ResourceSample::settled},
});

std::string resources_heading();
std::string resources_row(const ResourceSample& sample);
// The samples of a run, up to the first damaged row. A run may have none.
ResourceSamples read_resources(const std::filesystem::path& folder);

// The samples that have this resource, as one series for each node, or for each incarnation.
enum class SeriesOf : std::uint8_t { node, incarnation };
std::vector<ResourceSamples> series_in(const ResourceSamples& samples,
                                       const ResourceColumn& resource, SeriesOf each);

}  // namespace evidence
