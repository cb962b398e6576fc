// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/assertion_files.h"

#include <cerrno>
#include <fstream>
#include <set>
#include <system_error>

#include <sys/inotify.h>
#include <unistd.h>

namespace node {
namespace {

namespace fs = std::filesystem;

// The first byte of a new file. It stays there as long as all writers append.
constexpr char kUntouched = '\n';

}  // namespace

AssertionFiles::AssertionFiles()
    : events_(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC), "inotify_init1") {}

void AssertionFiles::open(const fs::path& file) {
  fs::create_directories(file.parent_path());
  std::ofstream(file) << kUntouched;
  // The kernel merges equal events that follow each other, and the opens keep the closes apart.
  const int watch = ::inotify_add_watch(events_.get(), file.c_str(), IN_OPEN | IN_CLOSE_WRITE);
  if (watch < 0) throw std::system_error(errno, std::generic_category(), "inotify_add_watch");
  watches_[file] = watch;
}

AssertionFiles::Contents AssertionFiles::close(const fs::path& file) {
  const int watch = watches_.extract(file).mapped();
  ::inotify_rm_watch(events_.get(), watch);
  count_writers();
  const bool was_truncated = std::ifstream(file).get() != kUntouched;
  Contents contents{{}, was_truncated && writers_[watch] > 1};
  writers_.erase(watch);

  std::error_code absent;
  if (fs::file_size(file, absent) <= 1) fs::remove(file, absent);
  const std::set<fs::path> all(fs::directory_iterator(file.parent_path(), absent), {});
  for (const fs::path& one : all) {
    if (one.extension() != ".jsonl" || !fs::is_regular_file(one, absent)) continue;
    std::ifstream text(one);
    for (std::string line; std::getline(text, line);)
      contents.lines.push_back(line);
  }
  if (all.empty()) fs::remove(file.parent_path(), absent);
  return contents;
}

// The event of a watched file has no name, so each one has the same size.
void AssertionFiles::count_writers() {
  for (inotify_event event{}; ::read(events_.get(), &event, sizeof event) == sizeof event;) {
    if ((event.mask & IN_CLOSE_WRITE) != 0) ++writers_[event.wd];
  }
}

}  // namespace node
