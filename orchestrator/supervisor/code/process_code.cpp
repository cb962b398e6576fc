// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/process_code.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <unistd.h>

namespace cluster::supervision {

std::vector<CodeMapping> code_mappings(const Caller& caller) {
  std::vector<CodeMapping> mappings;
  const std::string maps = caller.text_of("maps");
  // "FROM-TO RIGHTS OFFSET MAJOR:MINOR INODE PATH"
  for (std::size_t at = 0; (at = maps.find(" r-xp ", at)) != std::string::npos; ++at) {
    const std::size_t begin = maps.rfind('\n', at) + 1;
    const std::string line = maps.substr(begin, maps.find('\n', at) - begin);
    const std::size_t path = line.find('/');
    CodeMapping mapping;
    // NOLINTNEXTLINE(cert-err34-c): the kernel writes valid numbers
    const int fields =
        std::sscanf(line.c_str(), "%" SCNx64 "-%" SCNx64 " r-xp %" SCNx64 " %*s %" SCNu64,
                    &mapping.from, &mapping.to, &mapping.offset, &mapping.inode);
    if (fields != 4 || path == std::string::npos) continue;
    mapping.path = line.substr(path);
    mappings.push_back(std::move(mapping));
  }
  return mappings;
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

bool ProcessCode::replace(std::string_view file, std::string_view found,
                          std::string_view replacement) const {
  constexpr std::uint64_t kSearched = 2 << 20;
  for (const CodeMapping& mapping : code_mappings(caller_)) {
    if (mapping.path.find(file) == std::string::npos) continue;
    const std::uint64_t from = mapping.from;
    std::string text(std::min(mapping.to - from, kSearched), '\0');
    caller_.read(from, text.data(), text.size());
    // Most bytes of code are common, so a search for the first one would be slow.
    const auto next = [&](std::size_t at) {
      return static_cast<const char*>(
          ::memmem(&text[at], text.size() - at, found.data(), found.size()));
    };
    const char* const first = next(0);
    for (const char* at = first; at != nullptr;
         at = next(static_cast<std::size_t>(at - text.data()) + 1))
      write(from + static_cast<std::uint64_t>(at - text.data()), replacement);
    return first != nullptr;
  }
  return false;
}

}  // namespace cluster::supervision
