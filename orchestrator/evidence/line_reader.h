// SPDX-License-Identifier: Apache-2.0
// Reads a log line by line, also while another process appends to it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/evidence/log_bytes.h"

namespace evidence {

// Readers of one run share this counter. It grows whenever one of them gets new bytes. A reader at
// the end of its file asks the system again only after the counter has grown, because a line that
// was written later cannot be the cause of a line that was read earlier.
using ReadCounter = std::shared_ptr<std::uint64_t>;

class LineReader {
 public:
  // A missing log has no lines; it may appear later.
  explicit LineReader(std::filesystem::path log, ReadCounter reads = nullptr)
      : bytes_(std::move(log)), reads_(std::move(reads)) {}

  // The caller may read this many bytes after the end of a line. Their values are undefined.
  static constexpr std::size_t kOverrun = 64;

  // The next complete line, without its newline, valid until the next call. nullopt at the end of
  // the log; a later call returns lines that were appended since.
  std::optional<std::string_view> next();
  // Goes to the last part of the log whose first line `is_early`, without unpacking the parts
  // before it. Returns the number of lines that it has skipped. Call it before the first next().
  std::uint32_t skip_parts(
      const std::function<bool(std::uint64_t number, std::string_view line)>& is_early);
  // See LogBytes.
  const std::string& problem() const { return bytes_.problem(); }

 private:
  bool read_more();

  LogBytes bytes_;
  ReadCounter reads_;
  std::optional<std::uint64_t> ended_at_;  // *reads_ when the file last had no more bytes
  std::string buffer_;
  std::size_t begin_ = 0;  // of the bytes not yet returned
  std::size_t end_ = 0;    // of the bytes read
};

}  // namespace evidence
