// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/junit_files.h"

#include <fstream>
#include <set>

namespace node {

namespace {

// A report that was cut off before its first element has only its name to go by.
bool is_stub_of_report(const std::filesystem::path& path) {
  std::string start(100, '\0');
  std::ifstream file(path);
  file.read(start.data(), std::ssize(start));
  const bool has_element = file.good() || start.contains("</") || start.contains("/>");
  const std::string name = path.filename();
  return !has_element &&
         std::ranges::any_of(std::array{"TEST-", "pytest", "junit", "report", "result"},
                             [&name](const char* word) { return name.contains(word); });
}

}  // namespace

JunitReport JunitFiles::read_new(const std::filesystem::path& folder, bool may_still_write) {
  namespace fs = std::filesystem;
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
    if (seen_[file->path()] != stamp) changed.insert(file->path());
    seen_[file->path()] = stamp;
  }
  JunitReport all;
  for (const fs::path& path : changed) {
    std::ifstream file(path);
    JunitReport report = read_junit_report(file);
    if (is_stub_of_report(path)) report.problem = "it is empty or cut off";
    if (!report.problem.empty() && may_still_write) {
      seen_.erase(path);
      continue;
    }
    if (!report.problem.empty())
      all.problem = path.lexically_relative(folder).string() + ": " + report.problem;
    for (TestCase& test : report.cases)
      hold_test(all.cases, std::move(test));
  }
  return all;
}

}  // namespace node
