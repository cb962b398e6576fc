// SPDX-License-Identifier: Apache-2.0
// Pairs the completions of a history with their invocations. A client has at most one pending
// operation.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "orchestrator/history/formats/events.h"
#include "proxy/wire/result.h"

namespace linearizability {

// Numbers the distinct keys or processes. The string "1" and the number 1 are distinct.
class Names {
 public:
  std::uint32_t number_of(const Scalar& scalar);
  bool is(std::uint32_t number, const Scalar& scalar) const;
  std::vector<std::string> release() { return std::move(texts_); }

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>()(text);
    }
  };
  using Numbers = std::unordered_map<std::string, std::uint32_t, Hash, std::equal_to<>>;

  std::array<Numbers, 2> numbers_;  // of strings; of atoms
  std::vector<std::string> texts_;
  std::vector<Scalar::Kind> kinds_;
};

class Pairing {
 public:
  struct Pending {
    std::uint32_t client = 0;
    std::uint32_t operation = 0;
  };

  // Records that the event invokes `operation`, a number of the caller's. Returns the client.
  squall::Result<std::uint32_t> invoke(const Event& event, std::uint32_t operation);
  // Finds the operation that the event completes.
  squall::Result<Pending> complete(const Event& event);
  // The operations without a completion.
  std::vector<std::uint32_t> pending() const;
  std::vector<std::string> release_names() { return processes_.release(); }

 private:
  struct Client {
    bool pending = false;
    std::uint32_t operation = 0;  // the pending one
    std::uint32_t line = 0;       // of its invocation
    std::uint64_t request = 0;    // the client's number of it
    std::string function{};
  };

  Names processes_;
  std::vector<Client> clients_;
};

}  // namespace linearizability
