// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/suite_page.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/survey_findings.h"
#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/text/printable.h"

namespace engine {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

// Null if the run was not kept. Only a failed run gets its page at once, since each takes time.
Json kept_run(const std::string& folder, const fs::path& out) {
  std::error_code none;
  if (!fs::is_directory(folder, none)) return {};
  return {{"folder", fs::proximate(folder, out, none).string()},
          {"has_page", fs::exists(fs::path(folder) / "report.html", none)},
          {"draw", program() + " report " + shell_quoted_path(folder)}};
}

std::string titles_of_rules(const std::function<bool(const checks::RaftRule&)>& is_meant) {
  std::vector<std::string_view> titles;
  for (const checks::RaftRule& rule : checks::raft_rules())
    if (is_meant(rule)) titles.push_back(rule.title);
  return fmt::format("{}", fmt::join(titles, "; "));
}

std::string rules_with(const checks::PointCounts& points) {
  return titles_of_rules([&](const checks::RaftRule& rule) {
    return std::ranges::any_of(rule.points(), [&](checks::Point one) { return points[one] > 0; });
  });
}

// A run names a check's rule, and the reader may know it only by its title in Raft.
std::string rules_behind(const std::vector<std::string>& ids) {
  return titles_of_rules([&](const checks::RaftRule& rule) {
    return std::ranges::any_of(rule.violated_by,
                               [&](auto* own) { return std::ranges::contains(ids, own->id); });
  });
}

Json json_of_case(const SuiteSummary::Case& one, const fs::path& out) {
  Json json{{"path", one.path},
            {"name", one.name},
            {"topic", one.topic},
            {"outcome", SuiteSummary::kOutcomeNames.at(one.outcome)},
            {"known", one.is_known},
            {"runs", one.runs},
            {"passed_runs", one.passed_runs},
            {"reason", one.reason},
            {"rules", one.rules},
            {"aims_at", rules_with(one.named)},
            {"broke", rules_behind(one.rules)},
            {"exercised", rules_with(one.reached)},
            {"run_again", one.run_again},
            {"kept", kept_run(one.folder, out)}};
  if (one.seconds) json["seconds"] = *one.seconds;
  if (const auto file = scenario::file_with_parts_of(one.path)) {
    json["file"] = file->string();
    json["parts"] = scenario::parts_in_name(fs::path(one.path).stem());
  }
  return json;
}

Json dimensions_in(const std::string& file) {
  const scenario::Document document = scenario::parse_yaml_file(file);
  Json dimensions = Json::array();
  const scenario::YamlNode* parts = document.root.find("parts");
  if (parts == nullptr) return dimensions;  // it was edited during the runs
  for (const scenario::YamlNode& dimension : parts->children) {
    dimensions.push_back({{"name", dimension.key}, {"parts", Json::array()}});
    for (const scenario::YamlNode& part : dimension.children)
      dimensions.back()["parts"].push_back(part.key);
  }
  return dimensions;
}

Json json_of_cause(const FailureCause& cause, const fs::path& out) {
  const RunRecord& run = cause.example;
  Json companions = Json::array();
  for (const FailureCause::Companion& one : cause.exceptions)
    companions.push_back({{"title", kAfterException}, {"text", text_of(one)}});
  for (const FailureCause::Companion& one : cause.consequences)
    companions.push_back({{"title", kConsequence}, {"text", text_of(one)}});
  return {{"signature", cause.signature},
          {"runs", cause.count},
          {"known", cause.is_known()},
          {"broke", rules_behind({run.broken.at(0).rule})},
          {"path", run.path},
          {"paths", cause.paths},
          {"kept", kept_run(run.folder, out)},
          {"where", run.proof.where},
          {"message", run.proof.message},
          {"on_the_wire", run.proof.on_the_wire},
          {"companions", companions},
          {"run_again", run.run_again}};
}

Json json_of_rule(const SuiteSummary::RuleRow& row, const SuiteSummary& summary) {
  const char* verdict = row.violations > 0  ? "fail"
                        : row.is_in_doubt() ? "unknown"
                        : row.has_held()    ? "pass"
                                            : "";
  Json json{{"title", row.rule->title},
            {"source", row.rule->source},
            {"statement", row.rule->statement},
            {"status", row.status()},
            {"verdict", verdict}};
  for (const checks::Rule* own : row.rule->violated_by)
    json["ids"].push_back(own->id);
  for (const checks::Situation& one : row.rule->situations) {
    // The summary does not count the points of a run whose failure no rule of Raft explains.
    const bool in_any_run = std::ranges::any_of(
        summary.cases, [&](const auto& run) { return run.reached[one.point] > 0; });
    json["points"].push_back({{"id", one.id},
                              {"text", one.text},
                              {"times", summary.reached[one.point]},
                              {"in_any_run", in_any_run}});
  }
  return json;
}

Json json_of_comparison(const Comparison& comparison) {
  Json json{
      {"rows", comparison.rows}, {"notes", comparison.notes}, {"figures", comparison.figures}};
  for (const Comparison::Setting& setting : comparison.settings) {
    Json values = Json::array();
    for (const auto& [mean, deviation, text] : setting.values)
      values.push_back(
          {{"mean", mean ? Json(*mean) : Json()}, {"deviation", deviation}, {"text", text}});
    json["settings"].push_back({{"label", setting.label},
                                {"runs", setting.runs},
                                {"failures", setting.failures},
                                {"unfinished", setting.unfinished},
                                {"values", values}});
  }
  return json;
}

void add_files(const std::vector<ScenarioFile>& files, const RunOptions& options, Json& page) {
  std::set<const WireSurvey*> seen;
  std::map<std::string, std::string> descriptions;
  for (const ScenarioFile& file : files) {
    descriptions[file.path] = file.scenario.description;
    for (const scenario::NodeKind* kind : scenario::kinds_of(file.scenario)) {
      const bool is_surveyed =
          kind->server().spec.has_client || kind->server().spec.wire.uses_rpc();
      const WireSurvey* survey = is_surveyed ? options.surveys->find(*kind) : nullptr;
      if (survey != nullptr && seen.insert(survey).second)
        page["surveys"].push_back(survey_findings(kind->name, *survey));
    }
  }
  std::vector<std::string> paths;
  std::set<std::string> combined;
  for (Json& one : page["cases"]) {
    one["description"] = descriptions[paths.emplace_back(one["path"])];
    if (one.contains("file")) combined.insert(paths.emplace_back(one["file"]));
  }
  for (const std::string& file : combined)
    page["grids"].push_back({{"file", file}, {"dimensions", dimensions_in(file)}});
  page["shared_folder"] = common_folder(paths);
}

void make_texts_printable(Json& json) {
  if (json.is_string()) json = report::printable_lines(json.get<std::string>());
  if (json.is_structured()) std::ranges::for_each(json, make_texts_printable);
}

}  // namespace

std::string suite_page_data(const SuiteSummary& summary, const std::vector<ScenarioFile>& files,
                            const RunOptions& options,
                            std::chrono::system_clock::time_point began) {
  const std::chrono::duration<double> took = std::chrono::system_clock::now() - began;
  Json page{{"system", summary.system},
            {"verdict", word_for(summary.exit_code)},
            {"setting", setting_text("", options.simulate)},
            {"commit", options.commit},
            {"began", fmt::format("{:%Y-%m-%d at %H:%M} UTC",
                                  fmt::gmtime(std::chrono::system_clock::to_time_t(began)))},
            {"seconds", took.count()},
            {"score", summary.score()},
            {"notes", summary.notes},
            {"run_failures", summary.run_failures},
            {"doubt", SuiteSummary::kDoubt},
            {"comparison", json_of_comparison(summary.comparison)},
            {"handlers", {{"rows", summary.handlers.rows()}, {"score", summary.handlers.score()}}}};
  for (const char* list : {"cases", "causes", "rules", "skips", "grids", "surveys"})
    page[list] = Json::array();
  for (const SuiteSummary::Case& one : summary.cases)
    page["cases"].push_back(json_of_case(one, options.out));
  for (const FailureCause& cause : summary.causes)
    page["causes"].push_back(json_of_cause(cause, options.out));
  for (const SuiteSummary::RuleRow& row : summary.rules)
    page["rules"].push_back(json_of_rule(row, summary));
  for (std::size_t i = 0; i < summary.handlers.states.size(); ++i)
    page["handlers"]["cells"].push_back(
        {{"id", checks::all_cells()[i].id}, {"state", summary.handlers.states[i]}});
  for (const auto& [keys, count] : summary.skips)
    page["skips"].push_back({{"keys", keys}, {"count", count}});
  add_files(files, options, page);
  make_texts_printable(page);
  return json_for_sharing(Json{{"suite", page}}.dump());
}

void remove_suite_page(const fs::path& page) {
  std::error_code none;
  if (!fs::is_regular_file(page, none)) return;
  std::ifstream file(page);
  const std::string text(std::istreambuf_iterator<char>(file), {});
  if (text.contains("json\">\n{\"suite\":")) fs::remove(page, none);
}

bool has_combinations(const std::vector<ScenarioFile>& files) {
  std::set<fs::path> with_parts;
  return std::ranges::any_of(files, [&with_parts](const ScenarioFile& one) {
    const auto file = scenario::file_with_parts_of(one.path);
    return file && !with_parts.insert(*file).second;
  });
}

}  // namespace engine
