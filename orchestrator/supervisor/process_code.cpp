// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/process_code.h"

#include <algorithm>
#include <sstream>

#include <fcntl.h>
#include <unistd.h>

namespace cluster::supervision {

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

void ProcessCode::replace(std::string_view file, std::string_view found,
                          std::string_view replacement) const {
  constexpr std::uint64_t kSearched = 2 << 20;
  std::istringstream maps(caller_.text_of("maps"));
  // "FROM-TO RIGHTS OFFSET MAJOR:MINOR INODE PATH"
  for (std::string line; std::getline(maps, line);) {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    char dash = 0;
    std::string rights;
    std::istringstream(line) >> std::hex >> from >> dash >> to >> rights;
    if (rights.find('x') == std::string::npos || line.find(file) == std::string::npos) continue;
    std::string text(std::min(to - from, kSearched), '\0');
    caller_.read(from, text.data(), text.size());
    for (std::size_t at = 0; (at = text.find(found, at)) != std::string::npos; ++at)
      write(from + at, replacement);
    return;
  }
}

}  // namespace cluster::supervision
