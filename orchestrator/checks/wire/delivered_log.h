// SPDX-License-Identifier: Apache-2.0
// An upper bound on one server's log: the entries that it can have, given what has reached it.
//
// An append brings its entries only if the server can have the entry before them. A server may read
// its appends in any order, so one that does not fit yet is kept. With entries 1 to 3 of term 1:
//
//   it gets entry 6 of term 2, after entry 5 of term 2     it cannot have entry 6
//   then entries 4 and 5 of term 2, after entry 3          it can have 4, 5 and 6
#pragma once

#include <map>
#include <vector>

#include "orchestrator/replay/wire/known_log.h"

namespace checks::from_wire {

class DeliveredLog {
 public:
  using Position = replay::wire::Position;

  // An append or a snapshot that has reached the server.
  void on_received(const node::WireMessage& message);
  // It has this entry by other means, and by Log Matching the earlier ones of its term.
  void presume(Position entry);
  // It may have any entry of this term, which it may have led.
  void presume_term(std::uint64_t term) { presume({term, UINT64_MAX}); }
  // The same for all earlier terms than this one.
  void presume_terms_before(std::uint64_t term) { first_term_ = term; }

  bool may_have(Position entry) const;

 private:
  struct Append {
    Position previous;
    std::vector<Position> ends;  // of its entries: the last one of each term
  };

  void note(Position entry);
  void take_fitting_appends();

  std::map<std::uint64_t, std::uint64_t> last_index_;  // by term
  std::uint64_t first_term_ = 0;
  std::uint64_t snapshot_index_ = 0;
  std::vector<Append> unfitting_;
};

}  // namespace checks::from_wire
