// SPDX-License-Identifier: Apache-2.0
#include "node/wire/decoders/tcp_stream.h"

#include "node/wire/decoders/decoder.h"

namespace node::decoders {

std::string TcpStream::add(std::uint32_t seq, std::string_view data) {
  // Beyond any window, a segment belongs to an earlier connection between the same ports.
  constexpr std::int32_t kMaxWindow = 32 << 20;
  // Sequence numbers wrap around.
  const auto ahead = static_cast<std::int32_t>(seq - next_seq());
  if (ahead > kMaxWindow || data.empty()) return {};
  if (std::string& kept = early_[readable_ + ahead]; data.size() > kept.size()) {
    early_bytes_ += data.size() - kept.size();
    kept = data;
  }
  if (early_bytes_ > kMaxMessageBytes) throw Undecodable("a gap in a TCP stream is never filled");
  std::string fresh;
  while (!early_.empty() && early_.begin()->first <= readable_) {
    const auto part = early_.extract(early_.begin());
    early_bytes_ -= part.mapped().size();
    const std::int64_t end = part.key() + std::ssize(part.mapped());
    if (end <= readable_) continue;
    fresh.append(part.mapped(), static_cast<std::size_t>(readable_ - part.key()));
    readable_ = end;
  }
  return fresh;
}

}  // namespace node::decoders
