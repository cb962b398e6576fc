// SPDX-License-Identifier: Apache-2.0
// libraft's messages as bytes. The library encodes them only inside its libuv backend.
#pragma once

#include <cstring>
#include <span>
#include <string>
#include <string_view>

#include "squall_kind.h"
extern "C" {
#include <raft.h>
}

namespace libraft {

// libraft frees the memory that it is given.
template <class T>
T* allocate(std::size_t count = 1) {
  return count == 0 ? nullptr : static_cast<T*>(raft_calloc(count, sizeof(T)));
}

inline raft_buffer copy_of(std::string_view bytes) {
  char* copy = allocate<char>(bytes.size() + 1);
  return {copy, bytes.copy(copy, bytes.size())};
}

// All nodes run on one machine, so structs travel as they are in memory. The bytes behind their
// pointers follow them.
inline std::string encode(const raft_message& m) {
  std::string bytes;
  const auto add = [&](const void* data, std::size_t size) {
    bytes.append(static_cast<const char*>(data), size);
  };
  add(&m, sizeof m);
  if (m.type == RAFT_IO_INSTALL_SNAPSHOT)
    add(m.install_snapshot.data.base, m.install_snapshot.data.len);
  if (m.type != RAFT_IO_APPEND_ENTRIES) return bytes;
  for (const raft_entry& entry : std::span(m.append_entries.entries, m.append_entries.n_entries)) {
    add(&entry, sizeof entry);
    add(entry.buf.base, entry.buf.len);
  }
  return bytes;
}

// The caller sets the sender, and the configuration of a snapshot.
inline raft_message decode(std::string_view bytes) {
  raft_message m{};
  std::memcpy(&m, bytes.data(), sizeof m);
  bytes.remove_prefix(sizeof m);
  if (m.type == RAFT_IO_INSTALL_SNAPSHOT) m.install_snapshot.data = copy_of(bytes);
  if (m.type != RAFT_IO_APPEND_ENTRIES) return m;
  m.append_entries.entries = allocate<raft_entry>(m.append_entries.n_entries);
  char* const batch = bytes.empty() ? nullptr : static_cast<char*>(copy_of(bytes).base);
  char* next = batch;
  for (raft_entry& entry : std::span(m.append_entries.entries, m.append_entries.n_entries)) {
    std::memcpy(&entry, next, sizeof entry);
    entry.batch = batch;
    entry.buf.base = next + sizeof entry;
    next += sizeof entry + entry.buf.len;
  }
  return m;
}

// Sets the fields by which faults select messages.
inline void label(const raft_message& m, squall_message& out) {
  out.term = m.request_vote.term;  // the first field of every type
  out.is_reply = m.type == RAFT_IO_APPEND_ENTRIES_RESULT || m.type == RAFT_IO_REQUEST_VOTE_RESULT;
  if (m.type == RAFT_IO_APPEND_ENTRIES) out.entries = m.append_entries.n_entries;
  if (m.type == RAFT_IO_REQUEST_VOTE || m.type == RAFT_IO_REQUEST_VOTE_RESULT) {
    const bool pre_vote = out.is_reply ? m.request_vote_result.pre_vote == raft_tribool_true
                                       : m.request_vote.pre_vote;
    out.type = pre_vote ? SQUALL_PRE_VOTE : SQUALL_REQUEST_VOTE;
  } else {
    out.type = m.type == RAFT_IO_INSTALL_SNAPSHOT ? SQUALL_INSTALL_SNAPSHOT
               : m.type == RAFT_IO_TIMEOUT_NOW    ? SQUALL_TIMEOUT_NOW
                                                  : SQUALL_APPEND_ENTRIES;
  }
}

}  // namespace libraft
