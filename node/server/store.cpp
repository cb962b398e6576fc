// SPDX-License-Identifier: Apache-2.0
#include "node/server/store.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "node/encoding/little_endian.h"

namespace node {

Applied Store::apply(raft::Index index, const ClientRequest& request) {
  summary_.reset();
  auto found = sessions_.find(request.client);
  if (found == sessions_.end()) {
    if (request.since < expired_up_to_) return {{}, Effect::expired};
    if (max_sessions_ != 0 && sessions_.size() >= max_sessions_) expire_oldest_session();
    found = sessions_.emplace(request.client, Session{}).first;
  }
  Session& session = found->second;
  if (request.request < session.last_request) return {{}, Effect::stale};
  if (request.request == session.last_request) return {session.last_result, Effect::duplicate};
  by_last_use_.erase(session.last_index);
  by_last_use_.emplace(index, request.client);
  session.last_index = index;
  session.last_request = request.request;
  session.last_result = execute(request.operation);
  return {session.last_result, Effect::effective};
}

void Store::expire_oldest_session() {
  const auto oldest = by_last_use_.begin();
  expired_up_to_ = oldest->first;
  sessions_.erase(oldest->second);
  by_last_use_.erase(oldest);
}

OpResult Store::get(const std::string& key) const {
  const auto held = values_.find(key);
  return {held == values_.end() ? std::string() : held->second, false};
}

OpResult Store::execute(const Operation& operation) {
  switch (operation.kind) {
    case OpKind::get:
      return get(operation.key);
    case OpKind::put:
      values_[operation.key] = operation.value;
      return {};
    case OpKind::append:
      values_[operation.key] += operation.value;
      return {};
    case OpKind::cas: {
      OpResult result = get(operation.key);
      result.swapped = result.value == operation.expected;
      if (result.swapped) values_[operation.key] = operation.value;
      return result;
    }
    default:  // no command holds such an operation
      return {};
  }
}

// `put` gets the bytes of save() in pieces. A long value is a piece of its own, and is not copied.
template <class Put>
void Store::write_to(const Put& put) const {
  constexpr std::size_t kPieceBytes = 4096;
  std::string out;
  const auto add_text = [&](std::string_view text) {
    append_u64(out, text.size());
    if (out.size() + text.size() < kPieceBytes) return static_cast<void>(out += text);
    put(out);
    put(text);
    out.clear();
  };
  append_u64(out, values_.size());
  for (const auto& [key, value] : values_) {
    add_text(key);
    add_text(value);
  }
  append_u64(out, sessions_.size());
  for (const auto& [client, session] : sessions_) {
    add_text(client);
    append_u64(out, session.last_request);
    append_u64(out, session.last_index.value);
    add_text(session.last_result.value);
    append_u8(out, session.last_result.swapped ? 1 : 0);
  }
  append_u64(out, expired_up_to_.value);
  put(out);
}

const Store::Summary& Store::summary() const {
  if (summary_) return *summary_;
  XXH64_state_t hash;
  XXH64_reset(&hash, 0);
  std::uint64_t bytes = 0;
  write_to([&](std::string_view piece) {
    XXH64_update(&hash, piece.data(), piece.size());
    bytes += piece.size();
  });
  return summary_.emplace(Summary{XXH64_digest(&hash), bytes});
}

std::string Store::save() const {
  std::string out;
  out.reserve(state_bytes());
  write_to([&out](std::string_view piece) { out += piece; });
  return out;
}

squall::Result<void> Store::load(std::string_view bytes) {
  Store loaded(max_sessions_);
  ByteReader in(bytes);
  const auto text = [&in] { return std::string(in.bytes(in.u64())); };
  for (std::uint64_t keys = in.u64(); in.ok() && keys > 0; --keys) {
    std::string key = text();
    loaded.values_.insert_or_assign(std::move(key), text());
  }
  for (std::uint64_t sessions = in.u64(); in.ok() && sessions > 0; --sessions) {
    const std::string client = text();
    Session session;
    session.last_request = in.u64();
    session.last_index = raft::Index{in.u64()};
    session.last_result.value = text();
    session.last_result.swapped = in.u8() != 0;
    loaded.by_last_use_.insert_or_assign(session.last_index, client);
    loaded.sessions_.insert_or_assign(client, std::move(session));
  }
  loaded.expired_up_to_ = raft::Index{in.u64()};
  // Comparing with save() rejects keys and sessions that are out of order or repeated.
  if (!in.ok() || in.remaining() != 0 || loaded.by_last_use_.size() != loaded.sessions_.size() ||
      loaded.save() != bytes) {
    return squall::Error{"not a saved state of the key-value store"};
  }
  *this = std::move(loaded);
  return {};
}

}  // namespace node
