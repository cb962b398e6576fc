// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/validate.h"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/kinds/ignored_keys.h"
#include "orchestrator/engine/kinds/kind_review.h"
#include "orchestrator/engine/stored/as_written.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/surprises.h"
#include "orchestrator/search/campaign/soak_grammar.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/json.h"

namespace commands {
namespace {

struct Validated {
  std::string content{};  // of a valid file: "3 steps, 5 nodes"
  scenario::Errors errors{};
  scenario::Errors warnings{};
};

scenario::Errors joined(scenario::Errors first, const scenario::Errors& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

Validated validated_kind(const std::filesystem::path& file) {
  auto found = scenario::find_kind(std::filesystem::absolute(file));
  if (const auto* kind = std::get_if<scenario::NodeKind>(&found))
    return {fmt::format("a kind that speaks {}", kind->speaks.name),
            engine::mistakes_in_schemas(*kind),
            joined(engine::ignored_keys_of(*kind), engine::absent_files_of(*kind))};
  scenario::Errors errors = std::get<scenario::Errors>(std::move(found));
  for (scenario::Error& error : errors)
    error.file = file;
  return {.errors = std::move(errors)};
}

Validated validated(const std::filesystem::path& file, const scenario::Overrides& overrides);

// A mistake in a part is told once. A kind need not support every combination.
Validated validated_combinations(const std::vector<std::filesystem::path>& paths,
                                 const scenario::Overrides& overrides) {
  std::set<scenario::Error> mistakes;
  std::set<scenario::Error> lacks;
  std::size_t valid = 0;
  for (const std::filesystem::path& path : paths) {
    const scenario::Errors errors = validated(path, overrides).errors;
    valid += errors.empty() ? 1U : 0U;
    (scenario::is_about_kinds(errors) ? lacks : mistakes).insert(errors.begin(), errors.end());
  }
  if (valid == 0) mistakes.merge(lacks);
  return {evidence::count(paths.size(), "combination") +
              (valid < paths.size() ? fmt::format(", of which this kind runs {}", valid) : ""),
          {mistakes.begin(), mistakes.end()}};
}

Validated validated(const std::filesystem::path& file, const scenario::Overrides& overrides) {
  if (scenario::is_kind_file(file)) return validated_kind(file);
  if (scenario::is_grammar(file)) {
    const auto mistake = search::mistake_in_soak(file, overrides);
    return mistake ? Validated{.errors = {*mistake}} : Validated{"a grammar"};
  }
  if (const auto paths = scenario::scenario_files({file}); paths != std::vector{file})
    return validated_combinations(paths, overrides);
  const scenario::ReadResult result = scenario::read_scenario(file, overrides);
  const auto* valid = std::get_if<scenario::Scenario>(&result);
  if (valid == nullptr) return {.errors = std::get<scenario::Errors>(result)};
  if (const std::string why = engine::why_not_storable(*valid); !why.empty())
    return {.errors = {{file, {1, 1}, why}}};
  for (const scenario::NodeKind* kind : scenario::kinds_of(*valid))
    if (scenario::Errors errors = engine::mistakes_in_schemas(*kind); !errors.empty())
      return {.errors = std::move(errors)};
  return {fmt::format("{}, {}", evidence::count(valid->steps.size(), "step"),
                      evidence::count(valid->cluster.nodes, "node")),
          {},
          joined(engine::ignored_keys_of(*valid), scenario::surprises_in(file, overrides, *valid))};
}

void add_advice(proxy::JsonLine& json, const scenario::Advice& advice) {
  if (advice.lines.empty()) return;
  json.begin_array(advice.is_choice ? "add_one_of" : "add");
  for (const scenario::KindLine& line : advice.lines) {
    json.begin_object().field("key", line.path);
    if (!line.is_open) json.field("value", line.value);
    if (!line.replaces.empty()) json.field("replaces", line.replaces);
    json.end_object();
  }
  json.end_array();
}

std::string validated_json(const std::string& file, const scenario::Errors& errors) {
  std::vector<std::string> each;
  for (const scenario::Error& error : errors) {
    proxy::JsonLine line(each.emplace_back());
    line.field("file", error.file)
        .field("line", error.at.line)
        .field("column", error.at.column)
        .field("message", error.message);
    add_advice(line, error.advice);
    line.end_line();
    each.back().pop_back();
  }
  std::string json;
  proxy::JsonLine(json)
      .field("file", file)
      .field("valid", errors.empty())
      .raw("errors", fmt::format("[{}]", fmt::join(each, ",")))
      .end_line();
  return json;
}

}  // namespace

int validate(const std::vector<std::string>& paths, std::ostream& out, std::ostream& errors,
             const ValidateOptions& options) {
  const auto files = scenario::yaml_files(paths);
  if (files.empty()) {
    errors << fmt::format("no scenario (*.yaml) in {}\n",
                          report::printable(fmt::format("{}", fmt::join(paths, ", "))));
    return engine::kNothingMatched;
  }
  int exit_code = engine::kPass;
  for (const std::filesystem::path& file : files) {
    const Validated result = validated(file, options.overrides);
    if (!result.errors.empty()) exit_code = engine::kUsage;
    for (const scenario::Error& warning : result.warnings)
      errors << report::printable(warning.text()) << '\n';
    if (options.json) {
      out << validated_json(file.string(), result.errors);
    } else if (result.errors.empty()) {
      out << fmt::format("ok  {}  ({})\n", report::printable(file.string()), result.content);
    } else {
      for (const scenario::Error& error : result.errors)
        errors << report::printable(error.text()) << '\n';
    }
  }
  return exit_code;
}

}  // namespace commands
