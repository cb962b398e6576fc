// SPDX-License-Identifier: Apache-2.0
// The operations of clients, and which of the fields in requests.h each one has.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace node {

// The key-value store's operations. Operations that change a key always go through the log; a get
// does if the setting raft::Reads is `log`.
enum class OpKind : std::uint8_t {
  get,
  put,
  append,  // appends `value` to the key's string
  cas,     // compare-and-set: stores `value` if the key holds `expected`
  // Only the driver of a server answers these. requests.h has their fields.
  add,
  read_set,
  txn,
  acquire,
  renew,
  release,
  fenced_write,
  remove,  // "delete"
  watch,
  create_queue,
  publish,
  fetch,
  ack,
  administer,
  inspect_queue,
};
constexpr bool is_of_register(OpKind kind) {
  return kind <= OpKind::cas;
}

// The groups of RequestFields, as bits.
namespace sends {
inline constexpr unsigned kElement = 1, kSteps = 2, kOwner = 4, kTtl = 8, kGrant = 16, kValue = 32,
                          kStream = 64, kMessage = 128, kCount = 256, kReceipts = 512,
                          kChange = 1024;
}  // namespace sends

// The groups of ReplyFields.
enum class Returns : std::uint8_t {
  nothing,
  elements,
  steps,
  grant,
  events,
  revision,
  position,
  deliveries,
  confirmation,
  replica
};

// Code outside a workload treats an operation by its shape, and never by its name.
struct OpShape {
  const char* name = nullptr;
  unsigned request = 0;
  Returns reply = Returns::nothing;
  const char* refusal = "refused";  // what the error `mismatch` means

  constexpr bool has(unsigned fields) const { return (request & fields) != 0; }
  constexpr bool has_key() const { return !has(sends::kSteps); }
  constexpr bool is_of_collection() const {
    return has(sends::kElement | sends::kSteps) || reply == Returns::elements;
  }
};

// In the order of OpKind.
inline constexpr auto kOpShapes = std::to_array<OpShape>({
    {"get"},
    {"put"},
    {"append"},
    {"cas"},
    {"add", sends::kElement},
    {"read_set", 0, Returns::elements},
    {"txn", sends::kSteps, Returns::steps, "aborted"},
    {"acquire", sends::kOwner | sends::kTtl, Returns::grant, "the lock is held"},
    {"renew", sends::kOwner | sends::kTtl | sends::kGrant},
    {"release", sends::kOwner | sends::kGrant},
    {"fenced_write", sends::kOwner | sends::kGrant | sends::kValue},
    {"delete", 0, Returns::revision},
    {"watch", sends::kStream, Returns::events},
    {"create_queue", sends::kTtl},
    {"publish", sends::kMessage, Returns::position, "no such queue"},
    {"fetch", sends::kCount | sends::kTtl, Returns::deliveries, "no such queue"},
    {"ack", sends::kReceipts, Returns::confirmation},
    {"administer", sends::kChange},
    {"inspect_queue", 0, Returns::replica},
});
inline constexpr auto kLastOpKind = static_cast<OpKind>(kOpShapes.size() - 1);

constexpr const OpShape& shape_of(OpKind kind) {
  return kOpShapes.at(static_cast<std::size_t>(kind));
}

constexpr bool is_of_queue(OpKind kind) {
  return kind >= OpKind::create_queue;
}

}  // namespace node
