// SPDX-License-Identifier: Apache-2.0
#include "node/storage/file_bytes.h"

#include <algorithm>

namespace node {

std::string FileBytes::read(std::uint64_t offset, std::uint64_t length) const {
  std::string bytes(offset < size_ ? std::min(length, size_ - offset) : 0, '\0');
  for (std::uint64_t done = 0; done < bytes.size();) {
    const std::string& piece = pieces_[(offset + done) / kPieceBytes];
    const std::uint64_t at = (offset + done) % kPieceBytes;
    if (at < piece.size()) piece.copy(&bytes[done], bytes.size() - done, at);
    done += kPieceBytes - at;
  }
  return bytes;
}

void FileBytes::write(std::uint64_t offset, std::string_view bytes) {
  if (size_ < offset + bytes.size()) resize(offset + bytes.size());
  while (!bytes.empty()) {
    std::string& piece = pieces_[offset / kPieceBytes];
    const std::uint64_t at = offset % kPieceBytes;
    const std::string_view part = bytes.substr(0, kPieceBytes - at);
    if (offset >= kPieceBytes) piece.reserve(kPieceBytes);
    if (piece.size() < at) piece.resize(at);
    piece.replace(at, part.size(), part);
    offset += part.size();
    bytes.remove_prefix(part.size());
  }
}

void FileBytes::resize(std::uint64_t size) {
  size_ = size;
  pieces_.resize((size + kPieceBytes - 1) / kPieceBytes);
  const std::uint64_t rest = size % kPieceBytes;
  if (rest > 0 && pieces_.back().size() > rest) pieces_.back().resize(rest);
}

}  // namespace node
