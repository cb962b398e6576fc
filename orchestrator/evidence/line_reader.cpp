// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/line_reader.h"

#include <cstring>

#include "proxy/edge/log_file.h"
#include "proxy/wire/log_line.h"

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

std::uint32_t LineReader::skip_parts(
    const std::function<bool(std::uint64_t number, std::string_view line)>& is_early) {
  std::uint32_t skipped = 0;
  for (unsigned part = 2; proxy::is_log_part_finished(bytes_.log(), part - 1); ++part) {
    LineReader probe(bytes_.log());
    probe.bytes_.start_at_part(part);
    const std::optional<std::string_view> first = probe.next();
    if (!first) break;
    const squall::Result<std::uint64_t> number = proxy::number_of_log_line(*first);
    if (!number) continue;  // a kill has torn the line
    if (!is_early(*number, *first)) break;
    bytes_.start_at_part(part);
    skipped = static_cast<std::uint32_t>(*number - 1);
  }
  return skipped;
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
