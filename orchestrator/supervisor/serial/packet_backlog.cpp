// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/packet_backlog.h"

#include <algorithm>
#include <string>

#include <fcntl.h>
#include <sched.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "node/process/machine_lacks.h"
#include "proxy/wire/numbers.h"

namespace supervisor {
namespace {

bool defers_packets() {
  utsname system{};
  return ::uname(&system) == 0 && node::kernel_version(system.release) < std::pair(6, 5);
}

// Each column has eight hex digits.
std::uint64_t column_of(std::string_view line, std::size_t number) {
  constexpr std::size_t kDigits = 8;
  const std::string_view text = line.substr(std::min(line.size(), number * (kDigits + 1)), kDigits);
  return squall::leading_number<std::uint64_t>(text, squall::kHexadecimal).value_or(0);
}

}  // namespace

std::uint64_t backlog_of(std::string_view softnet_stat, unsigned cpu) {
  constexpr std::size_t kBacklog = 11;
  constexpr std::size_t kCpu = 12;
  while (!softnet_stat.empty()) {
    const std::string_view line = softnet_stat.substr(0, softnet_stat.find('\n'));
    if (column_of(line, kCpu) == cpu) return column_of(line, kBacklog);
    softnet_stat.remove_prefix(std::min(softnet_stat.size(), line.size() + 1));
  }
  return 0;
}

void await_packet_backlog() {
  static const bool kIsNeeded = defers_packets();
  if (!kIsNeeded) return;
  constexpr int kMaxYields = 10'000;  // other programs may keep the queue filled
  constexpr std::size_t kMaxLineBytes = 160;
  const int file = ::open("/proc/net/softnet_stat", O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  const auto cpu = static_cast<unsigned>(std::max(::sched_getcpu(), 0));
  std::string text((cpu + 1) * kMaxLineBytes, '\0');
  for (int yields = 0; yields < kMaxYields; ++yields) {
    const ssize_t size = ::pread(file, text.data(), text.size(), 0);
    if (size <= 0 || backlog_of({text.data(), static_cast<std::size_t>(size)}, cpu) == 0) break;
    ::sched_yield();
  }
  ::close(file);
}

}  // namespace supervisor
