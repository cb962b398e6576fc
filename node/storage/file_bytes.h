// SPDX-License-Identifier: Apache-2.0
// The content of a file in memory. It is kept in pieces, since one string would double its room
// as it grows, and so take several times the size of a large log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace node {

class FileBytes {
 public:
  std::uint64_t size() const { return size_; }
  // Returns fewer bytes at the end of the file.
  std::string read(std::uint64_t offset, std::uint64_t length) const;
  std::string read_all() const { return read(0, size_); }
  // Both extend the file with zeros if needed.
  void write(std::uint64_t offset, std::string_view bytes);
  void resize(std::uint64_t size);

 private:
  static constexpr std::uint64_t kPieceBytes = 1 << 20;

  std::vector<std::string> pieces_;  // a piece may lack the zeros at its end
  std::uint64_t size_ = 0;
};

}  // namespace node
