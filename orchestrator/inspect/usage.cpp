// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/usage.h"

#include <algorithm>
#include <cstdlib>
#include <set>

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

// Adds up the sizes of files. One with several names counts once.
class DiskUse {
 public:
  void add_folder(const std::filesystem::path& folder) {
    std::error_code error;
    struct stat info{};
    if (::stat(folder.c_str(), &info) == 0) device_ = info.st_dev;
    for (std::filesystem::recursive_directory_iterator entry(folder, error);
         !error && entry != end(entry); entry.increment(error)) {
      if (::lstat(entry->path().c_str(), &info) == 0) add(info);
    }
    has_failed_ = has_failed_ || error;
  }

  // A deleted file takes its space until it is closed.
  void add_deleted_files(pid_t pid) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(fmt::format("/proc/{}/fd", pid), error);
         !error && entry != end(entry); entry.increment(error)) {
      struct stat info{};
      if (::stat(entry->path().c_str(), &info) == 0 && info.st_nlink == 0 && info.st_dev == device_)
        add(info);
    }
  }

  std::int64_t bytes() const { return has_failed_ ? kUnmeasured : bytes_; }

 private:
  // The holes of a sparse file do not count, and neither does the unused end of a block.
  void add(const struct stat& info) {
    if (S_ISREG(info.st_mode) && counted_.insert(info.st_ino).second)
      bytes_ += std::min<std::int64_t>(info.st_size, info.st_blocks * S_BLKSIZE);
  }

  dev_t device_ = 0;
  std::set<ino_t> counted_;
  std::int64_t bytes_ = 0;
  bool has_failed_ = false;
};

// Mapped files do not count, because the kernel decides how much of them is resident. A page that
// several processes share counts for each in part, which takes a walk of their page tables.
std::int64_t memory_of(pid_t pid, const std::string& status, bool may_share) {
  const std::string rollup = may_share ? proc_text(pid, "smaps_rollup") : "";
  const std::int64_t part = number_in_status(rollup, "\nPss_Anon:");
  const std::int64_t resident = part >= 0 ? part : number_in_status(status, "\nRssAnon:");
  const std::int64_t swapped =
      part >= 0 ? number_in_status(rollup, "\nSwapPss:") : number_in_status(status, "\nVmSwap:");
  return resident < 0 ? kUnmeasured : (resident + std::max<std::int64_t>(swapped, 0)) * 1024;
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
  DiskUse disk;
  disk.add_folder(kind.speaks.has_own_files ? state / node::kWorkFolder : state);

  const auto add = [](std::int64_t& sum, std::int64_t part) {
    if (part >= 0) sum = std::max<std::int64_t>(sum, 0) + part;
  };
  // Any program that began after those of the kind is a command of an operator.
  const std::size_t programs = std::max<std::size_t>(kind.server().spec.processes.size(), 1);
  const std::vector<Process> processes = inspector.processes_of(node, programs);
  for (const Process& process : processes) {
    const std::string status = proc_text(process.pid, "status");
    add(sample.memory, memory_of(process.pid, status, processes.size() > 1));
    add(sample.threads, number_in_status(status, "\nThreads:"));
    add(sample.descriptors, open_descriptors(process.pid));
    disk.add_deleted_files(process.pid);
  }
  sample.disk = disk.bytes();
  for (const Process& process : inspector.driver_of(node))
    add(sample.driver_descriptors, open_descriptors(process.pid));
}

}  // namespace inspect
