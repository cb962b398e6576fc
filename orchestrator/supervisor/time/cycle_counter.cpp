// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/cycle_counter.h"

#include <mutex>
#include <ranges>
#include <set>
#include <sstream>
#include <tuple>

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/code/shared_memo.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "proxy/wire/base64.h"

namespace supervisor {
namespace {

using cpu::CounterSite;

// Nothing if one leaves no room for a jump. Some readings of each clock would be worse than all of
// the real one.
using FileSites = std::optional<std::vector<CounterSite>>;

FileSites sites_in_file(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return std::vector<CounterSite>();
  const Handle file(fd);
  const auto size = static_cast<std::size_t>(file.status().st_size);
  void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd, 0);
  if (bytes == MAP_FAILED) return std::vector<CounterSite>();
  FileSites sites = cpu::find_counter_sites({static_cast<char*>(bytes), size});
  ::munmap(bytes, size);
  return sites;
}

// One site to a line, with its code in hex; "none" for nothing.
std::string sites_as_text(const FileSites& sites) {
  if (!sites) return "none";
  std::string text;
  for (const CounterSite& site : *sites)
    text += fmt::format("{} {}\n", site.offset, squall::hex_of(site.code));
  return text;
}

FileSites sites_of(const Caller& caller, const Mapping& mapping) {
  std::vector<CounterSite> sites;
  // The loader has timed its start already, only for its statistics.
  if (mapping.path.contains("/ld-linux")) return sites;
  const std::string text = memoized("counter sites " + identity_of_file(caller, mapping), [&] {
    return sites_as_text(sites_in_file(path_through_root(caller, mapping.path)));
  });
  if (text == "none") return std::nullopt;
  std::istringstream lines(text);
  for (CounterSite site; lines >> site.offset >> site.code;)
    sites.push_back({site.offset, squall::from_hex(site.code).value()});
  return sites;
}

std::optional<std::uint64_t> map_near(Tracee& tracee, const Mapping& mapping, std::size_t size) {
  const std::optional<std::uint64_t> address =
      free_address_near(Caller(tracee.tid()).text_of("maps"), mapping, size, cpu::jump_reach());
  if (!address) return std::nullopt;
  const std::int64_t mapped =
      tracee.call(SYS_mmap, {*address, size, PROT_READ | PROT_EXEC,
                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ULL, 0});
  return mapped < 0 ? std::nullopt : address;
}

// Mappings that got no trampolines. Each attempt restarts the thread's syscall, which would lead to
// the next attempt.
class Unpatchable {
 public:
  bool has(const Caller& caller, const Mapping& mapping) {
    const std::lock_guard lock(mutex_);
    return !mappings_.empty() && mappings_.contains(key_of(caller, mapping));
  }

  void add(const Caller& caller, const Mapping& mapping) {
    const std::lock_guard lock(mutex_);
    mappings_.insert(key_of(caller, mapping));
  }

 private:
  using Key = std::tuple<pid_t, std::uint64_t, std::uint64_t>;

  static Key key_of(const Caller& caller, const Mapping& mapping) {
    return {caller.process(), mapping.from, mapping.inode};
  }

  std::mutex mutex_;
  std::set<Key> mappings_;
};

}  // namespace

void replace_counter_reads(const Caller& caller, std::span<const Mapping> mappings, ClockUse use,
                           Unmodelled& unmodelled, const std::function<Tracee*()>& stop) {
  static Unpatchable unpatchable;
  for (const Mapping& mapping : mappings) {
    const auto give_up = [&] {
      const std::string_view name =
          std::string_view(mapping.path).substr(mapping.path.rfind('/') + 1);
      unmodelled.note(caller, fmt::format("code in {} whose {} reads the real clock", name,
                                          cpu::counter_name()));
      if (use == ClockUse::virtual_time) unmodelled.note_real_time("program reads the real clock");
    };
    const FileSites found = sites_of(caller, mapping);
    if (!found) {
      give_up();
      continue;
    }
    const std::vector<CounterSite>& sites = *found;
    const auto address_of = [&](const CounterSite& site) {
      return mapping.from + site.offset - mapping.offset;
    };
    const auto is_mapped = [&](const CounterSite& site) {
      return site.offset >= mapping.offset && address_of(site) + site.code.size() <= mapping.to;
    };
    if (sites.empty() || !std::ranges::all_of(sites, is_mapped)) continue;
    std::string first(sites.front().code.size(), '\0');
    caller.read(address_of(sites.front()), first.data(), first.size());
    if (first != sites.front().code) continue;
    if (unpatchable.has(caller, mapping)) {
      give_up();
      continue;
    }
    Tracee* const tracee = stop();
    if (tracee == nullptr) continue;
    const ProcessCode code(caller);
    cpu::CounterPatch patch{.file_address = mapping.from - mapping.offset,
                            .clock_function = clock_function_of(caller),
                            .is_in_virtual_time = use == ClockUse::virtual_time};
    const auto address = map_near(*tracee, mapping, cpu::trampolines_for(sites, patch).code.size());
    if (!address) {
      unpatchable.add(caller, mapping);
      give_up();
      continue;
    }
    patch.address = *address;
    const auto [trampolines, jumps] = cpu::trampolines_for(sites, patch);
    code.write(*address, trampolines);
    for (const auto& [site, jump] : std::views::zip(sites, jumps))
      code.write(address_of(site), jump);
  }
}

}  // namespace supervisor
