// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/report_files.h"

#include <cstdlib>
#include <system_error>
#include <tuple>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/search/campaign/soak_reports.h"
#include "proxy/edge/descriptor.h"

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

// All commands of a step share this file.
bool is_step_summary(const fs::path& file) {
  const char* summary = std::getenv("GITHUB_STEP_SUMMARY");
  return summary != nullptr && are_one_file(file, summary);
}

squall::Result<void> write_markdown(const fs::path& file, const std::string& text) {
  if (!is_step_summary(file)) return engine::write_output(file, text);
  try {
    proxy::AppendFile summary(file);
    summary.append(summary.size() == 0 ? text : "\n\n" + text);
    return {};
  } catch (const std::system_error& error) {
    return squall::Error{error.what()};
  }
}

}  // namespace

int prepare_reports(const ReportFiles& files, report::ConsoleLog& console) {
  if (are_one_file(files.junit, files.markdown)) {
    console.warn("--junit and --markdown name the same file");
    return engine::kUsage;
  }
  const fs::path markdown = is_step_summary(files.markdown) ? "" : files.markdown;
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
    note("--junit: ", engine::write_output(files.junit, engine::for_sharing(soak_junit(outcome))));
  if (!files.markdown.empty())
    note("--markdown: ",
         write_markdown(files.markdown, engine::for_sharing(soak_markdown(outcome))));
  return are_written;
}

}  // namespace search
