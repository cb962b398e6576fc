// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/log_line.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "proxy/wire/crc32c.h"
#include "proxy/wire/numbers.h"

namespace proxy {
namespace {

constexpr std::string_view kSeq = ",\"seq\":";
constexpr std::string_view kCrc = ",\"crc\":\"";
constexpr std::string_view kClose = "\"}";
constexpr std::size_t kCrcDigits = 8;
constexpr std::size_t kCrcEnd = kCrc.size() + kCrcDigits + kClose.size();
constexpr std::size_t kSeqDigits = 20;
static_assert(kLongestLineEnd == kSeq.size() + kSeqDigits + kCrcEnd);

using CrcText = std::array<char, kCrcDigits>;

CrcText text_of(std::uint32_t crc) {
  CrcText text;
  for (std::size_t i = kCrcDigits; i > 0; crc >>= 4)
    text[--i] = "0123456789abcdef"[crc & 0xF];
  return text;
}

// What is left of the line before its checksum; nullopt if it has none.
std::optional<std::string_view> before_crc(std::string_view line) {
  if (line.size() < kCrcEnd || !line.ends_with(kClose)) return std::nullopt;
  const std::size_t end = line.size() - kCrcEnd;
  if (line.substr(end, kCrc.size()) != kCrc) return std::nullopt;
  return line.substr(0, end);
}

}  // namespace

void append_log_line(std::string& out, std::string_view line, std::uint64_t seq) {
  line.remove_suffix(1);  // the closing bracket
  std::array<char, kLongestLineEnd + 1> end{};
  char* at = std::copy(kSeq.begin(), kSeq.end(), end.data());
  at = std::to_chars(at, at + kSeqDigits, seq).ptr;
  const CrcText crc = text_of(crc32c({end.data(), at}, crc32c(line)));
  at = std::copy(kCrc.begin(), kCrc.end(), at);
  at = std::copy(crc.begin(), crc.end(), at);
  at = std::copy(kClose.begin(), kClose.end(), at);
  *at++ = '\n';
  out.append(line).append(end.data(), static_cast<std::size_t>(at - end.data()));
}

std::optional<std::uint64_t> number_at_end(std::string_view line) {
  const auto rest = before_crc(line);
  if (!rest) return std::nullopt;
  std::size_t digits = rest->size();
  while (digits > 0 && (*rest)[digits - 1] >= '0' && (*rest)[digits - 1] <= '9')
    --digits;
  if (!rest->substr(0, digits).ends_with(kSeq)) return std::nullopt;
  return squall::parse_number<std::uint64_t>(rest->substr(digits));
}

squall::Result<std::uint64_t> number_of_log_line(std::string_view line) {
  const auto number = number_at_end(line);
  if (!number) return squall::Error{"the line does not end with its number and checksum"};
  const std::string_view checked = *before_crc(line);
  const CrcText crc = text_of(crc32c(checked));
  if (line.substr(checked.size() + kCrc.size(), kCrcDigits) !=
      std::string_view(crc.data(), crc.size())) {
    return squall::Error{"the line was changed: its checksum is wrong"};
  }
  return *number;
}

}  // namespace proxy
