// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/process_code.h"

#include <algorithm>
#include <cstring>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orchestrator/supervisor/code/shared_memo.h"
#include "proxy/wire/numbers.h"

namespace supervisor {
namespace {

// Separated by spaces. The file is searched, since a process may be patched already.
std::string offsets_in_file(const Caller& caller, const Mapping& mapping, std::string_view wanted) {
  constexpr std::uint64_t kSearched = 2 << 20;
  std::string text(std::min(mapping.to - mapping.from, kSearched), '\0');
  std::ifstream file(path_through_root(caller, mapping.path), std::ios::binary);
  file.seekg(static_cast<std::streamoff>(mapping.offset));
  // A deleted file is left only in memory.
  if (!file) caller.read(mapping.from, text.data(), text.size());
  file.read(text.data(), std::ssize(text));
  std::string offsets;
  // Most bytes of code are common, so a search for the first one would be slow.
  const auto next = [&](std::size_t at) {
    return static_cast<const char*>(
        ::memmem(&text[at], text.size() - at, wanted.data(), wanted.size()));
  };
  for (const char* at = next(0); at != nullptr;
       at = next(static_cast<std::size_t>(at - text.data()) + 1))
    offsets += fmt::format("{} ", at - text.data());
  return offsets;
}

}  // namespace

std::uint64_t page_bytes() {
  return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

// In a chroot, the paths in /proc/PID/maps begin with the chroot's own folder.
std::string path_through_root(const Caller& caller, std::string_view path) {
  const std::string link = fmt::format("/proc/{}/root", caller.thread());
  const std::string root = link_text(AT_FDCWD, link);
  if (path.starts_with(root + '/')) path.remove_prefix(root.size());
  return link + std::string(path);
}

std::string identity_of_file(const Caller& caller, const Mapping& mapping) {
  FileStatus status{};
  ::stat(path_through_root(caller, mapping.path).c_str(), &status);
  return fmt::format("{} {} {} {} {}.{}", mapping.path, mapping.device, mapping.inode,
                     status.st_size, status.st_mtim.tv_sec, status.st_mtim.tv_nsec);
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
  if (!mappings_) mappings_ = code_mappings(caller_);
  const auto mapping = std::ranges::find_if(
      *mappings_, [file](const Mapping& one) { return one.path.contains(file); });
  if (mapping == mappings_->end()) return {};
  const auto is_there = [&](std::uint64_t address) {
    std::string text(found.size(), '\0');
    return caller_.read(address, text.data(), text.size()) && text == found;
  };
  const std::string key =
      fmt::format("offsets {} {} {}", identity_of_file(caller_, *mapping), mapping->offset, found);
  std::vector<std::uint64_t> addresses;
  std::istringstream offsets(
      memoized(key, [&] { return offsets_in_file(caller_, *mapping, found); }));
  for (std::uint64_t offset = 0; offsets >> offset;)
    if (is_there(mapping->from + offset)) addresses.push_back(mapping->from + offset);
  return addresses;
}

bool ProcessCode::replace(std::string_view file, std::string_view found,
                          std::string_view replacement) const {
  const std::vector<std::uint64_t> addresses = addresses_of(file, found);
  for (const std::uint64_t address : addresses)
    write(address, replacement);
  return !addresses.empty();
}

}  // namespace supervisor
