// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/usage.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <sys/stat.h>

namespace inspect {
namespace {

using evidence::kUnmeasured;

std::int64_t number_in_status(const std::string& status, std::string_view label) {
  const std::size_t at = status.find(label);
  return at == status.npos ? kUnmeasured : std::strtoll(&status[at + label.size()], nullptr, 10);
}

std::int64_t open_descriptors(pid_t pid) {
  const std::string folder = fmt::format("/proc/{}/fd", pid);
  // Since Linux 6.2 the size of the folder is the count.
  if (struct stat info{}; ::stat(folder.c_str(), &info) == 0 && info.st_size > 0)
    return info.st_size;
  std::error_code error;
  std::int64_t count = 0;
  for (std::filesystem::directory_iterator entry(folder, error); !error && entry != end(entry);
       entry.increment(error))
    ++count;
  return error ? kUnmeasured : count;
}

// The holes of a sparse file do not count, and neither does the unused end of a block.
std::int64_t bytes_of_files(const std::filesystem::path& folder) {
  std::error_code error;
  std::int64_t bytes = 0;
  for (std::filesystem::recursive_directory_iterator entry(folder, error);
       !error && entry != end(entry); entry.increment(error)) {
    if (struct stat info{}; ::lstat(entry->path().c_str(), &info) == 0 && S_ISREG(info.st_mode))
      bytes += std::min<std::int64_t>(info.st_size, info.st_blocks * S_BLKSIZE);
  }
  return error ? kUnmeasured : bytes;
}

}  // namespace

void measure_usage(const Inspector& inspector, evidence::ResourceSample& sample) {
  const raft::NodeId node = sample.node_id();
  if (inspector.is_in_process(node)) {
    sample.disk = inspector.simulated_disk_use(node);
    return;
  }
  const scenario::NodeKind& kind = inspector.kind_of(node);
  const std::filesystem::path state = inspector.folder().node_state(node);
  sample.disk = bytes_of_files(kind.speaks.has_own_files ? state / node::kWorkFolder : state);

  const auto add = [](std::int64_t& sum, std::int64_t part) {
    if (part >= 0) sum = std::max<std::int64_t>(sum, 0) + part;
  };
  // Any program that began after those of the kind is a command of an operator.
  const std::size_t programs = std::max<std::size_t>(kind.server().spec.processes.size(), 1);
  for (const Process& process : inspector.processes_of(node, programs)) {
    const std::string status = proc_text(process.pid, "status");
    // Mapped files do not count, because the kernel decides how much of them is resident.
    for (const char* label : {"\nRssAnon:", "\nVmSwap:"})
      add(sample.memory, number_in_status(status, label) * 1024);
    add(sample.threads, number_in_status(status, "\nThreads:"));
    add(sample.descriptors, open_descriptors(process.pid));
  }
}

}  // namespace inspect
