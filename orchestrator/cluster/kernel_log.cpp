// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/kernel_log.h"

#include <array>
#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

#include "proxy/wire/numbers.h"

namespace cluster {
namespace {

constexpr std::size_t kLongestRecord = 8192;
// Programs have at most this many characters in the kernel's log.
constexpr std::size_t kLongestName = 15;

}  // namespace

// A record is "6,339,5140900,-;TEXT\n" and then lines for machines: priority, number, microseconds.
std::string killing_in(std::string_view record, std::string_view program, raft::Time since) {
  const std::size_t text = record.find(';');
  if (text == record.npos) return {};
  const std::string_view head = record.substr(0, text);
  const std::size_t time = head.find(',', head.find(',') + 1);
  if (time == head.npos) return {};
  const auto at = squall::leading_number<std::int64_t>(head.substr(time + 1)).value_or(0);
  const std::string name = " (" + std::string(program.substr(0, kLongestName)) + ")";
  std::string_view words = record.substr(text + 1);
  words = words.substr(0, words.find('\n'));
  const bool fits = words.find("Killed process ") != words.npos && words.find(name) != words.npos;
  return fits && raft::Time(at) >= since ? std::string(words) : std::string();
}

std::string last_killing(std::string_view program, raft::Time since) {
  std::string last;
  const int log = ::open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (log < 0) return last;
  std::array<char, kLongestRecord> record{};
  for (;;) {
    const ssize_t size = ::read(log, record.data(), record.size());
    if (size < 0 && errno == EPIPE) continue;  // the kernel has overwritten the next record
    if (size <= 0) break;
    std::string found = killing_in({record.data(), static_cast<std::size_t>(size)}, program, since);
    if (!found.empty()) last = std::move(found);
  }
  ::close(log);
  return last;
}

}  // namespace cluster
