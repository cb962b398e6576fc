// SPDX-License-Identifier: Apache-2.0
// The chained digest of a log: digest(i) = XXH64(seed = digest(i - 1), index, term, kind, command),
// digest(0) = 0. docs/reference/evidence.md gives the exact bytes. If two logs have the same digest
// at an index, they have the same entries up to that index.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace node {

// The digest at `index`: `previous` is the digest at the index before, `entry` the entry at
// `index`.
std::uint64_t chain_digest(std::uint64_t previous, raft::Index index, const raft::Entry& entry);

// A digest in evidence is 16 lower-case hexadecimal digits.
class DigestText {
 public:
  explicit DigestText(std::uint64_t digest);
  operator std::string_view() const { return {digits_.data(), digits_.size()}; }

 private:
  std::array<char, 16> digits_{};
};
std::string digest_text(std::uint64_t digest);
// Nothing if `text` is not exactly 16 such digits.
std::optional<std::uint64_t> digest_from_text(std::string_view text);

// The digest at every index of a log. It follows the log: append at the end, truncate the end, and
// compact the beginning into a snapshot.
class DigestChain {
 public:
  // The lowest index whose digest is known: 0, or the index where the log was compacted.
  raft::Index base_index() const { return base_index_; }
  raft::Index last_index() const { return base_index_ + digests_.size(); }
  // Precondition: base_index() <= index <= last_index().
  std::uint64_t at(raft::Index index) const;
  // Adds the entry at last_index() + 1 and returns its digest.
  std::uint64_t append(const raft::Entry& entry);
  // Removes `index` and every later index. Precondition: index > base_index().
  void truncate_from(raft::Index index);
  // Removes every index below `index`. Precondition: index <= last_index().
  void compact_to(raft::Index index);
  // Starts over with an empty log after `index`, where the digest is `digest`.
  void reset(raft::Index index, std::uint64_t digest);

 private:
  raft::Index base_index_;
  std::uint64_t base_digest_ = 0;
  std::deque<std::uint64_t> digests_;  // digests_[0] is the digest at base_index_ + 1
};

}  // namespace node
