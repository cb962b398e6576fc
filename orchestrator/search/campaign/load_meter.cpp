// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/load_meter.h"

#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include <sched.h>

#include "proxy/edge/descriptor.h"

namespace search {
namespace {

constexpr raft::Duration kSampleInterval{150'000};

std::optional<std::uint64_t> number_in_file(const char* path) {
  std::uint64_t number = 0;
  return std::ifstream(path) >> number ? std::optional(number) : std::nullopt;
}

// A container may have less than the machine.
std::uint64_t free_memory() {
  std::uint64_t bytes = UINT64_MAX;
  std::ifstream machine("/proc/meminfo");
  for (std::string word; machine >> word;) {
    if (std::uint64_t kib = 0; word == "MemAvailable:" && machine >> kib) bytes = kib << 10;
  }
  const auto limit = number_in_file("/sys/fs/cgroup/memory.max");
  if (!limit) return bytes;
  std::uint64_t used = 0;  // without the page cache, which gives way
  std::ifstream group("/sys/fs/cgroup/memory.stat");
  for (std::string word; group >> word;) {
    if (word == "anon") group >> used;
  }
  return std::min(bytes, *limit - std::min(*limit, used));
}

}  // namespace

LoadMeter::LoadMeter() : ticks_(read_ticks()), sampled_at_(proxy::monotonic_now()) {}

// Of the processors that this process may use: "cpu0 user nice system idle iowait irq ...".
LoadMeter::Ticks LoadMeter::read_ticks() {
  constexpr int kIdle = 3;
  constexpr int kWaitingForDisk = 4;
  constexpr int kColumns = 8;  // the later ones are part of these
  cpu_set_t allowed{};
  ::sched_getaffinity(0, sizeof allowed, &allowed);
  Ticks sum;
  std::ifstream file("/proc/stat");
  for (std::string line; std::getline(file, line) && line.starts_with("cpu");) {
    std::istringstream numbers(line.substr(3));
    std::size_t processor = 0;
    if (line[3] == ' ' || !(numbers >> processor) || !CPU_ISSET(processor, &allowed)) continue;
    std::uint64_t ticks = 0;
    for (int column = 0; column < kColumns && numbers >> ticks; ++column) {
      sum.all += ticks;
      if (column == kIdle || column == kWaitingForDisk) sum.idle += ticks;
    }
  }
  return sum;
}

void LoadMeter::woke_late(raft::Duration late) {
  late_ = std::max(late_, late);
}

std::optional<Load> LoadMeter::sample() {
  const raft::Time now = proxy::monotonic_now();
  if (now < sampled_at_ + kSampleInterval) return std::nullopt;
  sampled_at_ = now;
  const Ticks before = std::exchange(ticks_, read_ticks());
  const double idle = static_cast<double>(ticks_.idle) - static_cast<double>(before.idle);
  const double all = static_cast<double>(ticks_.all) - static_cast<double>(before.all);
  // A machine that shows no ticks counts as busy.
  return Load{now, all > 0 ? 1 - idle / all : 1, std::exchange(late_, {}), free_memory()};
}

}  // namespace search
