// SPDX-License-Identifier: Apache-2.0
// Reassembles one direction of a TCP connection from segments in any order, with any overlap.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace node::decoders {

class TcpStream {
 public:
  explicit TcpStream(std::uint32_t first_seq) : first_seq_(first_seq) {}

  std::uint32_t first_seq() const { return first_seq_; }
  // That of the first byte that is not readable yet.
  std::uint32_t next_seq() const { return first_seq_ + static_cast<std::uint32_t>(readable_); }
  // Returns the bytes that have become readable. Throws Undecodable if too many wait behind a gap.
  std::string add(std::uint32_t seq, std::string_view data);

 private:
  std::uint32_t first_seq_;
  std::int64_t readable_ = 0;                  // bytes so far
  std::map<std::int64_t, std::string> early_;  // by their offset in the stream
  std::size_t early_bytes_ = 0;
};

}  // namespace node::decoders
