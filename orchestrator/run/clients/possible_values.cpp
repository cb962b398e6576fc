// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/possible_values.h"

#include <algorithm>

#include "raft/assert.h"

namespace run {

void PossibleValues::on_request(const node::ClientRequest& request) {
  // A write that is forgotten can only make a reply look wrong.
  constexpr std::size_t kMaxWrites = 64;
  const node::Operation& operation = request.operation;
  if (!node::is_of_register(operation.kind) && operation.kind != node::OpKind::remove) return;
  const std::hash<std::string> hash;
  Register& key = registers_[operation.key];
  if (key.writes.empty()) key.writes.push_back({hash(""), 0, 0});  // at first the key is missing
  open_[request.client] = {request.request, operation.key, operation.kind,
                           ++now_,          key.newest,    key.newest_unclear};
  if (operation.kind == node::OpKind::get) return;
  if (key.writes.size() == kMaxWrites) {
    const auto is_overwritten = [&key](const Write& one) { return one.answered < key.newest; };
    const auto overwritten = std::ranges::find_if(key.writes, is_overwritten);
    key.writes.erase(overwritten != key.writes.end() ? overwritten : key.writes.begin());
  }
  key.writes.push_back({hash(operation.kind == node::OpKind::remove ? "" : operation.value), now_});
}

std::optional<node::UnclearReply> PossibleValues::on_reply(const node::ClientReply& reply) {
  ++now_;
  const auto found = open_.find(reply.client);
  if (found == open_.end() || found->second.request != reply.request) {
    // Its request is forgotten, so nothing shows that a read's answer is right.
    const bool may_answer_read =
        reply.unclear && reply.unclear->possible_answer && reply.unclear->request == "read";
    return may_answer_read ? reply.unclear : std::nullopt;
  }
  const Open open = std::move(open_.extract(found).mapped());
  Register& key = registers_.at(open.key);
  if (open.kind == node::OpKind::get) return on_read(open, key, reply);
  on_write(open, key, reply);
  return std::nullopt;
}

// The earliest write of the value that one invoked at `newest` need not have overwritten, or null.
const PossibleValues::Write* PossibleValues::source_of(const Register& key,
                                                       const std::string& value,
                                                       std::uint64_t newest) {
  const std::size_t hash = std::hash<std::string>()(value);
  const auto found = std::ranges::find_if(
      key.writes, [&](const Write& one) { return one.value == hash && one.answered >= newest; });
  return found == key.writes.end() ? nullptr : &*found;
}

std::optional<node::UnclearReply> PossibleValues::on_read(const Open& read, Register& key,
                                                          const node::ClientReply& reply) {
  const auto* result = std::get_if<node::OpResult>(&reply.outcome);
  if (result == nullptr) {
    const bool is_impossible =
        reply.unclear && reply.unclear->possible_answer &&
        source_of(key, *reply.unclear->possible_answer, read.newest) == nullptr;
    return is_impossible ? reply.unclear : std::nullopt;
  }
  const Write* source = source_of(key, result->value, read.newest);
  if (source == nullptr) return std::nullopt;  // the checks see this answer
  key.newest = std::max(key.newest, source->invoked);
  if (source_of(key, result->value, std::max(read.newest, read.newest_unclear)) != nullptr)
    return std::nullopt;
  RAFT_ASSERT(key.unclear.has_value());
  return key.unclear;
}

void PossibleValues::on_write(const Open& write, Register& key,
                              const node::ClientReply& reply) const {
  const auto own = std::ranges::find(key.writes, write.invoked, &Write::invoked);
  if (own == key.writes.end()) return;
  const auto* result = std::get_if<node::OpResult>(&reply.outcome);
  const bool has_no_effect = result != nullptr
                                 ? write.kind == node::OpKind::cas && !result->swapped
                                 : node::is_certain(std::get<node::ClientError>(reply.outcome));
  if (has_no_effect) {
    key.writes.erase(own);
  } else if (result != nullptr) {
    own->answered = now_;
    key.newest = std::max(key.newest, write.invoked);
  } else if (reply.unclear && reply.unclear->possible_answer) {
    key.newest_unclear = std::max(key.newest_unclear, write.invoked);
    key.unclear = reply.unclear;
  }
}

}  // namespace run
