// SPDX-License-Identifier: Apache-2.0
// The writes and the watchers of each key, as the check collects them and the picture shows them.
#pragma once

#include <map>

#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads {

// An event as a watcher got it.
struct Arrival {
  const Call* call = nullptr;
  const node::WatchEvent* event = nullptr;
};

// An event that a watcher got, or should have got with this call.
struct Sighting {
  const Call* call = nullptr;
  std::string event;           // its revision, or the value of its write
  const char* fate = nullptr;  // with a violation
  Violations violations{};
};

struct OneWatcher {
  std::vector<const Call*> answers;
  std::vector<Arrival> arrivals;
  std::vector<Sighting> sightings;
  bool is_last = true;  // of its client's subscriptions

  // It has not asked for the events up to this revision.
  std::int64_t floor() const { return answers.front()->asked.after; }
};

struct WatchedKey {
  std::map<std::string, const Call*> writes;  // by value
  std::vector<const Call*> deletes;           // in the order of their invocations
  std::map<std::pair<std::string, std::int64_t>, OneWatcher>
      watchers;  // by client and subscription
  // The first arrival at any watcher.
  std::map<std::int64_t, Arrival> by_revision;
  std::map<std::string, Arrival> by_value;
  // After a loss a revision may be used again. This has the arrivals of its further values.
  std::multimap<std::int64_t, Arrival> reused;

  const Call* write_of(const Arrival& arrival) const {
    const auto found = writes.find(arrival.event->value);
    return found == writes.end() ? nullptr : found->second;
  }
  // The latest earlier arrival, at any watcher, of another value with the same revision.
  const Arrival* rival_of(const Arrival& arrival) const {
    const Arrival* rival = &by_revision.at(arrival.event->revision);
    if (*rival->event == *arrival.event) return nullptr;
    for (auto [one, end] = reused.equal_range(arrival.event->revision);
         one != end && one->second.event != arrival.event; ++one) {
      if (*one->second.event != *arrival.event) rival = &one->second;
    }
    return rival;
  }
};

Picture picture_of_watches(const std::map<std::string, WatchedKey>& keys);

}  // namespace workloads
