// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/report_files.h"

#include <system_error>
#include <tuple>

#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/search/campaign/soak_reports.h"

namespace search {
namespace {

namespace fs = std::filesystem;

// Several may write to a device or a pipe.
bool are_one_file(const fs::path& one, const fs::path& other) {
  if (one.empty() || other.empty()) return false;
  std::error_code none;
  if (fs::exists(one, none))
    return fs::is_regular_file(one, none) && fs::equivalent(one, other, none);
  return fs::absolute(one, none).lexically_normal() == fs::absolute(other, none).lexically_normal();
}

}  // namespace

int prepare_reports(const ReportFiles& files, report::ConsoleLog& console) {
  if (are_one_file(files.junit, files.markdown)) {
    console.warn("--junit and --markdown name the same file");
    return engine::kUsage;
  }
  const fs::path markdown = engine::is_step_summary(files.markdown) ? "" : files.markdown;
  for (const auto& [option, file] :
       {std::pair("--junit: ", files.junit), {"--markdown: ", markdown}}) {
    if (const auto problem = engine::output_problem(file)) {
      console.warn(option + problem->text);
      return problem->exit_code;
    }
  }
  for (const fs::path& file : {files.junit, markdown}) {
    if (std::error_code none; fs::is_regular_file(file, none))
      std::ignore = engine::write_output(file, "");
  }
  return 0;
}

bool write_reports(const ReportFiles& files, const SoakOutcome& outcome,
                   report::ConsoleLog& console) {
  bool are_written = true;
  const auto note = [&](const char* option, const squall::Result<void>& written) {
    if (written) return;
    console.warn(option + written.error());
    are_written = false;
  };
  if (!files.junit.empty())
    note("--junit: ", engine::write_output(files.junit, soak_junit(outcome)));
  if (!files.markdown.empty())
    note("--markdown: ", engine::write_summary(files.markdown, soak_markdown(outcome)));
  return are_written;
}

}  // namespace search
