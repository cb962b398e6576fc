// SPDX-License-Identifier: Apache-2.0
// The times in which a watch kept answering without events, while nothing disturbed the cluster.
// An event that is due and does not come in such a time is missing, not late.
//
// Example: the election timeout is 1 s, so an event may take 10 s. A write is acknowledged at 2 s,
// and an open stream answers each second without events until 14 s. That is a silence, with an
// excess of 2 s. A fault at 8 s would restart the count.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "orchestrator/workloads/record.h"

namespace workloads {

struct Silence {
  const Call* first = nullptr;
  const Call* last = nullptr;
  raft::Duration excess{};  // beyond the time that a correct system may need
};

class Silences {
 public:
  // `answers` are those of one watcher, in their order, and not empty. They must outlive this.
  Silences(std::span<const Call* const> answers, const replay::Incidents& incidents);

  // The silence since `written` that lasted until the watcher's last answer, on any streams.
  std::optional<Silence> at_the_end(raft::Time written) const;
  // The first silence since `written` of a stream that was open when `write` began. It ends before
  // the answer `until`, unless that is null.
  std::optional<Silence> of_open_stream(const Call& write, raft::Time written,
                                        const Call* until) const;

 private:
  // Indexes into `answers_`.
  struct Stretch {
    std::size_t opened = 0;  // the first answer of its stream
    std::size_t first = 0;
    std::size_t last = 0;
  };
  std::optional<Silence> since(raft::Time time, const Stretch& stretch) const;

  std::span<const Call* const> answers_;
  raft::Duration timeout_;
  std::vector<raft::Duration> waited_;  // until each answer
  std::vector<Stretch> of_streams_;     // only those that exceed the timeout
  Stretch last_;
};

}  // namespace workloads
