// SPDX-License-Identifier: Apache-2.0
// The transactions of a run, indexed for their check: who appended an element, and what the finish
// read.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "orchestrator/workloads/record.h"

namespace workloads {

using ListStep = linearizability::Transaction::Step;
using ListElement = std::pair<std::uint32_t, std::uint32_t>;  // a key and an element

// The finish reads a list from a node repeatedly, until all nodes have all appends.
struct FinalList {
  const Call* call = nullptr;  // the last of these reads
  const ListStep* step = nullptr;
  const Call* first = nullptr;
  const Call* last_but_one = nullptr;  // null if there was only one
};

struct Lists {
  // Without `has_final_reads`, the reads of the finish count as ordinary ones.
  Lists(const Record& record, bool has_final_reads);

  const Call* writer_of(std::uint32_t key, std::uint32_t element) const {
    const auto found = writers.find({key, element});
    return found == writers.end() ? nullptr : found->second;
  }
  std::span<const FinalList> finals_of(std::uint32_t key) const { return finals[key]; }

  std::vector<const Call*> calls;
  std::map<ListElement, const Call*> writers;
  std::vector<std::vector<FinalList>> finals;  // by key; one for each node
  const Call* second_writer = nullptr;         // of any element
};

// A read that is not an earlier state of its list as the finish found it.
struct Fork {
  const Call* reader = nullptr;
  const FinalList* final = nullptr;
  std::uint32_t key = 0;
  // Of the appends that one of the two lacks, the one that began last. Null if they only differ in
  // their order.
  const Call* missing = nullptr;
  std::uint32_t element = 0;  // of that append
};

// What is left of the history if a system has rolled some of it back.
struct Survivors {
  std::set<const Call*> undone;  // the longest final read lacks one of their appends
  std::vector<Fork> forks;       // one for each such reader
};
// Ignores the transactions in `aside`, and the lists without a final read.
Survivors survivors_of(const Lists& lists, const std::set<const Call*>& aside);

}  // namespace workloads
