// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include <fmt/format.h>

#include "orchestrator/checks/foreign_trace.h"
#include "orchestrator/commands/kinds.h"
#include "orchestrator/commands/page.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/json/json_record.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/result.h"
#include "orchestrator/scenario/kinds.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

// From squall's name of a field to its path in the trace, and of a word to the trace's word.
using TraceMapping = std::map<std::string, std::string>;

scenario::Errors read_mapping(const std::string& source, TraceMapping& mapping) {
  const bool is_name = source.find_first_of("/.") == source.npos;
  const std::string path =
      is_name ? (scenario::shipped_folder() / "traces" / source).string() + ".yaml" : source;
  scenario::Document document = scenario::parse_yaml_file(path);
  scenario::Reading reading{.file = path, .errors = std::move(document.errors)};
  const auto value = [&](const char* key) { return scenario::text(mapping[key], 200); };
  const auto fields = [&](scenario::Form& f) {
    for (const char* key : {"node", "term", "role"})
      f.required(key, value(key));
    for (const char* key : {"event", "voted_for", "commit_index", "last_index"})
      f.optional(key, value(key));
  };
  const auto words = [&](scenario::Form& f) {
    f.required("leader", value("leader"));
    f.optional("started", value("started"));
    f.optional("nobody", value("nobody"));
  };
  const auto whole = [&](scenario::Form& f) {
    f.required("fields", scenario::map("fields", fields));
    f.required("words", scenario::map("words", words));
  };
  if (document.complete) scenario::map("the mapping", whole).read(document.root, reading);
  return reading.errors;
}

json::JsonValue at_path(json::JsonValue value, std::string_view path) {
  if (!value.is_object() || path.empty()) return {};
  const std::size_t dot = path.find('.');
  value = value.field(path.substr(0, dot));
  return dot == path.npos ? value : at_path(value, path.substr(dot + 1));
}

// The state has no node if the line is no event of the trace.
squall::Result<checks::TracedState> traced_state(json::JsonValue line,
                                                 const TraceMapping& mapping) {
  const auto number = [&](const char* field) { return at_path(line, mapping.at(field)).number(); };
  const auto word = [&](const char* field) {
    const json::JsonValue value = at_path(line, mapping.at(field));
    return value.integer() ? std::to_string(*value.integer())
                           : std::string(value.text().value_or(""));
  };
  if (word("node").empty()) return checks::TracedState{};
  for (const char* field : {"term", "commit_index", "last_index"}) {
    if (!mapping.at(field).empty() && !number(field))
      return squall::Error{"has no number " + mapping.at(field)};
  }
  return checks::TracedState{
      .node = word("node"),
      .started = !word("event").empty() && word("event") == mapping.at("started"),
      .term = *number("term"),
      .leads = word("role") == mapping.at("leader"),
      .voted_for = word("voted_for") == mapping.at("nobody") ? "" : word("voted_for"),
      .commit_index = number("commit_index"),
      .last_index = number("last_index")};
}

// Stops at a damaged line, since it may hide a restart. Returns what is wrong with the file.
std::string read_trace(std::istream& file, const TraceMapping& mapping,
                       checks::ForeignTrace& trace) {
  json::JsonRecord record;
  std::uint64_t number = 0;
  bool has_events = false;
  for (std::string line; std::getline(file, line);) {
    ++number;
    if (line.empty()) continue;
    if (!record.parse(line)) return fmt::format("line {} is not a JSON object", number);
    auto state = traced_state(record.root(), mapping);
    if (!state) return fmt::format("line {} {}", number, state.error());
    if (state->node.empty()) continue;
    state->line = number;
    trace.add(*state);
    has_events = true;
  }
  return has_events ? "" : "no line has the field " + mapping.at("node");
}

}  // namespace

int check_trace(const std::string& mapping, const CheckOptions& options) {
  TraceMapping fields;
  const scenario::Errors errors = read_mapping(mapping, fields);
  for (const scenario::Error& error : errors)
    fmt::print(stderr, "{}\n", report::printable(error.text()));
  if (!errors.empty()) return kUsage;
  const std::string name = report::printable(std::string(options.run));
  std::ifstream file(options.run);
  if (!file || std::filesystem::is_directory(options.run)) {
    fmt::print(stderr, "squall check: cannot read the trace {}\n", name);
    return kUsage;
  }
  checks::ForeignTrace trace;
  const checks::Result result = trace.finish(read_trace(file, fields, trace));
  Page page(options.no_color);
  page.print(options.json
                 ? report::result_json(result)
                 : fmt::format("{}\n{}: {}\n", report::full_account(result, {}, page.colour()),
                               checks::name_of(result.verdict), name));
  return exit_code_of(result.verdict);
}

}  // namespace commands
