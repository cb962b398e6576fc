// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/run_list.h"

#include <system_error>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/result.h"
#include "proxy/wire/json.h"

namespace web {
namespace {

namespace fs = std::filesystem;

std::string row_of(const fs::path& folder, const fs::path& runs) {
  std::string out;
  proxy::JsonLine json(out);
  json.field("run", folder.lexically_relative(runs).string());
  if (const auto run = engine::run_started_in(folder)) {
    // A number of JavaScript cannot hold every seed.
    json.field("scenario", run->scenario).field("seed", std::to_string(run->seed));
    json.field("cluster", run->cluster).field("commit", run->commit).field("kind", run->kind);
    const report::Secrets secrets =
        run->settings.empty() ? report::Secrets() : engine::secrets_of_run(folder);
    json.array("settings", run->settings,
               [&secrets](const std::string& one) { return secrets.masked(one); });
  }
  if (const auto readable = evidence::format_of(folder).readable(); !readable) {
    json.field("verdict", "error").field("check", readable.error());
  } else if (const auto result = report::read_result(folder)) {
    json.field("verdict", result->harness_error ? "error" : checks::name_of(result->verdict));
    json.field("check", result->check).array("rules", result->rules);
    json.field("seconds", result->seconds);
  } else {
    json.field("verdict", "unfinished");
  }
  json.end_line();
  out.pop_back();
  return out;
}

}  // namespace

std::string RunList::json() {
  const std::scoped_lock lock(mutex_);
  std::map<std::string, Row> earlier = std::exchange(finished_, {});
  std::string rows;
  for (const fs::path& folder : engine::run_folders(runs_)) {
    std::error_code unfinished;
    const auto judged_at = fs::last_write_time(evidence::RunFolder{folder}.result(), unfinished);
    const auto known = earlier.find(folder.native());
    const bool is_current = known != earlier.end() && known->second.judged_at == judged_at;
    std::string row = is_current ? std::move(known->second.json) : row_of(folder, runs_);
    rows.append(rows.empty() ? "" : ",").append(row);
    if (!unfinished) finished_.try_emplace(folder.native(), judged_at, std::move(row));
  }
  return R"({"runs":[)" + rows + "]}\n";
}

}  // namespace web
