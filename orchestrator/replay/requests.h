// SPDX-License-Identifier: Apache-2.0
// The clients' requests, by client and number. The history and the nodes' logs mention them in any
// order, so a request may be known before its invocation is read.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/horizon.h"
#include "orchestrator/replay/log_bytes.h"

namespace replay {

struct Request {
  ClientCommand command;    // as its client invoked it; before that, only the client and the number
  evidence::Where invoked;  // no line: no invocation is known
  bool ended = false;       // the client knows the outcome, or has given up
  bool acknowledged = false;
  raft::Index answered_at;                   // the log index in the answer
  std::optional<raft::Index> later_since{};  // of the last attempt, if an earlier one had expired
  raft::Index last_entry;                    // the last entry of the log that is this request
  // The request's place in the arrays of PerRequest, and a number that no other request had there.
  std::size_t slot = 0;
  std::uint64_t serial = 0;

  bool is_known() const { return invoked.line != 0; }
};

class Requests {
 public:
  void on_operation(const evidence::Operation& operation);
  // The entry at `index` is this request. Returns null if the request is forgotten.
  const Request* on_entry(const std::string& client, std::uint64_t number, raft::Index index);

  // The request of the operation that was read last.
  const Request& latest() const { return *latest_; }
  // The request that has this slot now; null if none has.
  const Request* in_slot(std::size_t slot) const { return slots_[slot]; }

  // The number of invocations so far, and of those before the first one without an outcome.
  std::uint64_t invocations() const { return settled_ + in_order_.size(); }
  std::uint64_t ended_in_order() const;
  // The number of requests that have ended.
  std::uint64_t ended() const { return ended_; }
  // The highest log index in an answer.
  raft::Index newest_acknowledged() const { return newest_acknowledged_; }

  // An entry that is this request is forgotten. If it took effect there, the client's earlier
  // requests can't take effect any more.
  void on_entry_forgotten(const Request& request, raft::Index index, bool took_effect);
  // Forgets the requests before the horizon that can't take effect any more. If the nodes report no
  // entries, no later line mentions a request that has ended.
  void forget(const Horizon& horizon, bool has_entries = true);

 private:
  struct Client {
    std::map<std::uint64_t, Request> requests;  // by number; pointers to them stay valid
    std::uint64_t took_effect = 0;              // the last request in a forgotten entry
    std::uint64_t forgotten = 0;                // the last forgotten request
  };

  Request& add(Client& client, const std::string& name, std::uint64_t number);
  bool is_settled(const Request& request, raft::Index horizon) const;
  void remove(const Request& request);

  std::unordered_map<std::string, Client> clients_;
  std::deque<const Request*> in_order_;    // of their invocations; without the first settled_ ones
  std::vector<const Request*> unsettled_;  // before these; they may still take effect
  std::uint64_t settled_ = 0;
  std::uint64_t ended_ = 0;
  raft::Index newest_acknowledged_;
  const Request* latest_ = nullptr;
  std::vector<const Request*> slots_;
  std::vector<std::size_t> free_slots_;
  std::uint64_t last_serial_ = 0;
};

// What a check knows about each request. It is forgotten together with the request.
template <class Value>
class PerRequest {
 public:
  // A new value if the request has none. References stay valid as long as the request.
  Value& operator[](const Request& request) {
    if (request.slot >= held_.size()) held_.resize(request.slot + 1);
    Held& held = held_[request.slot];
    if (held.serial != request.serial) held = {request.serial, Value{}};
    return held.value;
  }
  // Calls `visit(request, value)` for each request that `requests` still knows.
  template <class Visit>
  void for_each(const Requests& requests, const Visit& visit) const {
    for (std::size_t slot = 0; slot < held_.size(); ++slot) {
      const Request* request = requests.in_slot(slot);
      if (request && request->serial == held_[slot].serial) visit(*request, held_[slot].value);
    }
  }

 private:
  struct Held {
    std::uint64_t serial = 0;  // 0: no value
    Value value{};
  };
  std::deque<Held> held_;  // by slot
};

}  // namespace replay
