// SPDX-License-Identifier: Apache-2.0
// Reads a log that may consist of several parts (proxy/edge/log_file.h), as if it were one file,
// also while other processes append to it, finish its parts and compress them.
#pragma once

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>

namespace evidence {

// A small compressed part can unpack to any size. Both limits are far above what squall writes.
inline constexpr std::size_t kMostLineBytes = std::size_t{64} << 20;
inline constexpr std::size_t kMostUnpackedBytes = std::size_t{256} << 20;  // of one part

// Whether the log has a file or a part.
bool log_exists(const std::filesystem::path& log);

class LogBytes {
 public:
  // A missing log has no bytes; it may appear later.
  explicit LogBytes(std::filesystem::path log);
  ~LogBytes();
  LogBytes(LogBytes&&) noexcept;
  LogBytes& operator=(LogBytes&&) = delete;

  // Call it before the first read().
  void start_at_part(unsigned part) { part_ = part; }
  const std::filesystem::path& log() const { return log_; }

  // Reads at most `size` bytes and returns their number. Returns 0 at the end of the log; a later
  // call returns bytes that were appended since.
  std::size_t read(char* to, std::size_t size);
  // Why the log can't be read to its end: a damaged part, or a limit. Otherwise empty. Nothing
  // after that point is read.
  const std::string& problem() const { return problem_; }

 private:
  class Decompressor;

  bool open_part();
  std::size_t read_part(char* to, std::size_t size);
  bool keeps_line_limit(std::string_view bytes);

  std::filesystem::path log_;
  unsigned part_ = 1;  // the number of the part that is read; the current file gets this number
                       // once it is finished
  std::ifstream in_;
  bool finished_ = false;                     // nobody writes to the part any more
  std::unique_ptr<Decompressor> compressed_;  // null if the part is plain
  std::size_t line_bytes_ = 0;                // read since the last newline
  std::string problem_;
};

}  // namespace evidence
