// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/user_tests/junit_files.h"

#include <fstream>
#include <iterator>
#include <set>

namespace node {

TestCases JunitFiles::read_new(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  constexpr std::uintmax_t kMaxReportBytes = 64 << 20;
  std::set<fs::path> changed;  // sorted, so that a seed repeats
  std::error_code gone;
  for (fs::recursive_directory_iterator
           file(folder, fs::directory_options::skip_permission_denied, gone),
       end;
       file != end; file.increment(gone)) {
    if (file->path().extension() != ".xml" || file->is_symlink(gone) ||
        !file->is_regular_file(gone))
      continue;
    const std::pair stamp(file->last_write_time(gone), file->file_size(gone));
    if (std::exchange(seen_[file->path()], stamp) != stamp && stamp.second <= kMaxReportBytes)
      changed.insert(file->path());
  }
  TestCases all;
  for (const fs::path& path : changed) {
    std::ifstream file(path);
    if (const auto cases = read_junit_report(std::string(std::istreambuf_iterator<char>(file), {})))
      all.insert(all.end(), cases->begin(), cases->end());
  }
  return all;
}

}  // namespace node
