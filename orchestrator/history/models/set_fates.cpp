// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/set_fates.h"

#include <algorithm>
#include <map>

namespace linearizability {
namespace {

struct ReadOfSet {
  const SetOperation* read = nullptr;
  Timestamp latest_add = 0;  // the last call of an add of its elements
};

struct OneSet {
  std::map<std::uint32_t, ElementFate> fates;  // by element
  std::vector<ReadOfSet> reads;                // sorted by call
};

void keep_first_return(const SetOperation*& kept, const SetOperation& other) {
  if (kept == nullptr || other.ret < kept->ret) kept = &other;
}

void note_observations(OneSet& set) {
  for (auto& [read, latest_add] : set.reads) {
    for (const std::uint32_t element : read->found) {
      ElementFate& fate = set.fates[element];
      keep_first_return(fate.first_with, *read);
      fate.last_with = read;
      if (fate.add != nullptr) latest_add = std::max(latest_add, fate.add->call);
    }
    for (const std::uint32_t element : read->repeated)
      keep_first_return(set.fates[element].twice, *read);
  }
}

void note_miss(ElementFate& fate, const ReadOfSet& miss, const SetOperation* shown) {
  const SetOperation& read = *miss.read;
  if (read.is_final && !fate.was_skipped) {
    fate.was_skipped = miss.latest_add > fate.known->ret;
    if (fate.was_skipped || fate.final_without == nullptr) fate.final_without = &read;
  }
  if (fate.last_with == nullptr || fate.last_with->call < read.call)
    return keep_first_return(fate.gone, read);
  keep_first_return(fate.missed, read);
  const bool vanishes =
      shown != nullptr && shown->ret < read.call && read.ret < fate.last_with->call;
  if (!vanishes || fate.vanished != nullptr) return;
  fate.vanished = &read;
  fate.shown = shown;
}

void follow_element(ElementFate& fate, const std::vector<ReadOfSet>& reads) {
  fate.known = fate.first_with;
  if (fate.add != nullptr && fate.add->completed) keep_first_return(fate.known, *fate.add);
  if (fate.known == nullptr) return;
  std::map<std::uint64_t, const SetOperation*> shown;  // by server
  for (const ReadOfSet& one : reads) {
    const SetOperation& read = *one.read;
    const bool has_it = std::binary_search(read.found.begin(), read.found.end(), fate.element);
    if (has_it) keep_first_return(shown[read.server], read);
    if (has_it && read.is_final) fate.final_with = &read;
    if (read.call <= fate.known->ret) continue;
    fate.covered = true;
    if (!has_it) note_miss(fate, one, shown[read.server]);
  }
}

}  // namespace

std::vector<ElementFate> fates_of(const SetHistory& history) {
  std::vector<OneSet> sets(history.keys.size());
  for (const SetOperation& operation : history.operations) {
    OneSet& set = sets[operation.key];
    if (!operation.reads) set.fates[operation.element].add = &operation;
    if (operation.reads && operation.completed) set.reads.push_back({&operation});
  }
  std::vector<ElementFate> fates;
  for (std::uint32_t key = 0; key < sets.size(); ++key) {
    note_observations(sets[key]);
    for (auto& [element, fate] : sets[key].fates) {
      fate.key = key;
      fate.element = element;
      follow_element(fate, sets[key].reads);
      fates.push_back(fate);
    }
  }
  return fates;
}

}  // namespace linearizability
