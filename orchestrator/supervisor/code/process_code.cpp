// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/process_code.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <tuple>

#include <fcntl.h>
#include <unistd.h>

#include "proxy/wire/numbers.h"

namespace supervisor {
namespace {

// Nothing if the code cannot be read.
std::optional<std::vector<std::uint64_t>> offsets_in_code(const Caller& caller,
                                                          const Mapping& mapping,
                                                          std::string_view wanted) {
  constexpr std::uint64_t kSearched = 2 << 20;
  constexpr std::uint64_t kChunk = 1 << 16;  // a buffer for all would cost a page fault per page
  const std::uint64_t end = std::min(mapping.to - mapping.from, kSearched);
  std::vector<std::uint64_t> offsets;
  std::string text;
  for (std::uint64_t from = 0; from < end; from += kChunk) {
    text.resize(std::min(end - from, kChunk + wanted.size() - 1));
    if (!caller.read(mapping.from + from, text.data(), text.size())) return std::nullopt;
    // Most bytes of code are common, so a search for the first one would be slow.
    const auto next = [&](std::size_t at) {
      return static_cast<const char*>(
          ::memmem(&text[at], text.size() - at, wanted.data(), wanted.size()));
    };
    for (const char* at = next(0); at != nullptr;
         at = next(static_cast<std::size_t>(at - text.data()) + 1))
      offsets.push_back(from + static_cast<std::uint64_t>(at - text.data()));
  }
  return offsets;
}

}  // namespace

std::uint64_t page_bytes() {
  return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

std::vector<Mapping> code_mappings(const Caller& caller) {
  std::vector<Mapping> mappings;
  const std::string maps = caller.text_of("maps");
  for (std::size_t at = 0; (at = maps.find(" r-xp ", at)) != std::string::npos; ++at) {
    const std::size_t begin = maps.rfind('\n', at) + 1;
    Mapping mapping = parse_mapping(maps.substr(begin, maps.find('\n', at) - begin));
    if (mapping.rights == "r-xp" && !mapping.path.empty()) mappings.push_back(std::move(mapping));
  }
  return mappings;
}

std::optional<std::uint64_t> free_address_near(std::string_view maps, const Mapping& mapping,
                                               std::uint64_t size, std::uint64_t reach) {
  const std::uint64_t page = page_bytes();
  constexpr std::uint64_t kMinAddress = 1 << 16;  // the usual vm.mmap_min_addr
  // Below the mapping, the new one is not in the way of the heap.
  const std::uint64_t distance = reach / 8;
  const std::uint64_t wanted =
      (mapping.from > 2 * distance ? mapping.from - distance : mapping.from / 2) / page * page;
  const auto miss = [wanted](std::uint64_t at) { return at > wanted ? at - wanted : wanted - at; };
  size = (size + page - 1) / page * page;
  std::optional<std::uint64_t> best;
  for (std::uint64_t gap = kMinAddress; !maps.empty();) {
    const auto from = squall::leading_number<std::uint64_t>(maps, squall::kHexadecimal).value_or(0);
    const auto to =
        squall::leading_number<std::uint64_t>(maps.substr(maps.find('-') + 1), squall::kHexadecimal)
            .value_or(0);
    if (from >= gap + size) {
      const std::uint64_t at = std::clamp(wanted, gap, from - size);
      const bool reaches = std::max(at + size, mapping.to) - std::min(at, mapping.from) < reach;
      if (reaches && (!best || miss(at) < miss(*best))) best = at;
    }
    gap = std::max(gap, to);
    maps.remove_prefix(std::min(maps.find('\n'), maps.size() - 1) + 1);
  }
  return best;
}

ProcessCode::ProcessCode(const Caller& caller) : caller_(caller) {
  const std::string path = "/proc/" + std::to_string(caller.thread()) + "/mem";
  const int fd = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  if (fd < 0) throw Unreachable("open the memory of a process in /proc");
  memory_ = proxy::Descriptor(fd, path);
}

void ProcessCode::write(std::uint64_t address, std::string_view bytes) const {
  const ssize_t written =
      ::pwrite(memory_.get(), bytes.data(), bytes.size(), static_cast<off_t>(address));
  if (written == 0) throw Unreachable("the process has ended");
  if (written < 0) {
    throw PatchRefused(
        "the kernel does not let squall change the code of its child processes; boot it with "
        "proc_mem.force_override=always");
  }
}

std::vector<std::uint64_t> ProcessCode::addresses_of(std::string_view file,
                                                     std::string_view found) const {
  // Each restart would search the same program again.
  using Search = std::tuple<std::string, std::uint64_t, std::uint64_t, std::string>;
  thread_local std::map<Search, std::vector<std::uint64_t>> known;
  for (const Mapping& mapping : code_mappings(caller_)) {
    if (mapping.path.find(file) == std::string::npos) continue;
    const auto is_there = [&](std::uint64_t offset) {
      std::string text(found.size(), '\0');
      return caller_.read(mapping.from + offset, text.data(), text.size()) && text == found;
    };
    const Search search(mapping.path, mapping.inode, mapping.to - mapping.from, found);
    const auto entry = known.find(search);
    const bool is_known = entry != known.end() && std::ranges::all_of(entry->second, is_there);
    const std::optional offsets =
        is_known ? entry->second : offsets_in_code(caller_, mapping, found);
    if (!offsets) return {};
    known.try_emplace(search, *offsets);
    std::vector<std::uint64_t> addresses = *offsets;
    for (std::uint64_t& address : addresses)
      address += mapping.from;
    return addresses;
  }
  return {};
}

bool ProcessCode::replace(std::string_view file, std::string_view found,
                          std::string_view replacement) const {
  const std::vector<std::uint64_t> addresses = addresses_of(file, found);
  for (const std::uint64_t address : addresses)
    write(address, replacement);
  return !addresses.empty();
}

}  // namespace supervisor
