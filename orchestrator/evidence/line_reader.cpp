// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/line_reader.h"

#include <cstring>

namespace evidence {
namespace {

constexpr std::size_t kReadBytes = std::size_t{1} << 17;

}  // namespace

std::optional<std::string_view> LineReader::next() {
  std::size_t searched = 0;
  for (;;) {
    const char* begin = buffer_.data() + begin_;
    const std::size_t size = end_ - begin_;
    const void* newline = std::memchr(begin + searched, '\n', size - searched);
    if (newline) {
      const std::string_view line(
          begin, static_cast<std::size_t>(static_cast<const char*>(newline) - begin));
      begin_ += line.size() + 1;
      return line;
    }
    searched = size;
    if (!read_more()) return std::nullopt;
  }
}

bool LineReader::read_more() {
  if ((reads_ && ended_at_ == *reads_) || !problem().empty()) return false;
  std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  const std::size_t size = end_ + kReadBytes + kOverrun;
  if (buffer_.size() < size) buffer_.resize(size);
  const std::size_t count = bytes_.read(buffer_.data() + end_, kReadBytes);
  end_ += count;
  if (!problem().empty()) {  // the unfinished line may be huge, and will never end
    std::string().swap(buffer_);
    end_ = 0;
  }
  if (reads_ && count > 0) ++*reads_;
  if (reads_ && count == 0) ended_at_ = *reads_;
  return count > 0;
}

}  // namespace evidence
