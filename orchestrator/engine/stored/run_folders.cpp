// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stored/run_folders.h"

#include <system_error>

#include <fcntl.h>
#include <sys/file.h>

#include "orchestrator/evidence/reader.h"
#include "orchestrator/evidence/run_folder.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

bool is_run(const fs::path& folder) {
  const evidence::RunFolder files{folder};
  std::error_code none;
  return fs::exists(files.faults_log(), none) || fs::exists(files.scenario(), none);
}

proxy::Descriptor opened_folder(const fs::path& folder) {
  const int fd = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return fd < 0 ? proxy::Descriptor() : proxy::Descriptor(fd, folder);
}

// The scenario is the first file of a run, and never changes.
fs::file_time_type start_of_run(const fs::path& folder) {
  std::error_code gone;
  return fs::last_write_time(evidence::RunFolder{folder}.scenario(), gone);
}

}  // namespace

std::vector<fs::path> run_folders(const fs::path& runs) {
  std::vector<fs::path> found;
  std::error_code error;
  auto entry =
      fs::recursive_directory_iterator(runs, fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    std::error_code none;
    if (entry->is_symlink(none) || !entry->is_directory(none) || !is_run(entry->path())) continue;
    found.push_back(entry->path());
    entry.disable_recursion_pending();
  }
  return found;
}

std::optional<evidence::RunStarted> run_started_in(const fs::path& folder) {
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  const evidence::FaultEvent* first = faults.next();
  const auto* started = first ? std::get_if<evidence::RunStarted>(&first->detail) : nullptr;
  return started != nullptr ? std::optional(*started) : std::nullopt;
}

// A folder's name begins with the time of its run.
fs::path running_run(const fs::path& runs) {
  fs::path newest;
  for (const fs::path& folder : run_folders(runs)) {
    std::error_code none;
    if (fs::exists(evidence::RunFolder{folder}.result(), none)) continue;
    if (newest.empty() || folder.filename() > newest.filename()) newest = folder;
  }
  return newest;
}

proxy::Descriptor mark_as_live(const fs::path& folder) {
  proxy::Descriptor lock = opened_folder(folder);
  ::flock(lock.get(), LOCK_EX | LOCK_NB);
  return lock;
}

bool is_live(const fs::path& folder) {
  const proxy::Descriptor probe = opened_folder(folder);
  return ::flock(probe.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

fs::path current_run(const fs::path& runs) {
  std::error_code none;
  fs::path newest = runs / fs::read_symlink(runs / "latest", none);
  if (none) newest = runs / "latest";
  for (const fs::path& folder : run_folders(runs)) {
    const bool has_begun =
        fs::file_size(evidence::RunFolder{folder}.faults_log(), none) > 0 && !none;
    if (has_begun && start_of_run(folder) >= start_of_run(newest) && is_live(folder))
      newest = folder;
  }
  return newest;
}

}  // namespace engine
