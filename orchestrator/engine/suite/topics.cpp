// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/topics.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/text/printable.h"

namespace engine {
namespace {

constexpr std::array<std::string_view, 4> kOutcomeNames{"passed", "failed", "unknown", "skipped"};
constexpr std::array<std::string_view, 10> kTopics{
    "elections", "replication", "persistence",  "snapshots", "membership",
    "reads",     "clients",     "availability", "network",   "other"};

// A numeric reference is plain text in HTML and in Markdown.
std::string inert(std::string_view raw) {
  std::string text;
  for (const char c : report::printable(raw)) {
    const bool is_markup = std::string_view("&<>\"\\`*[]|~!@$").find(c) != std::string_view::npos;
    text += is_markup ? fmt::format("&#{};", int{c}) : std::string(1, c);
  }
  return text;
}

}  // namespace

std::string topic_of(const std::vector<std::string>& tags) {
  static const std::vector<std::pair<std::string_view, std::vector<std::string_view>>> kTags{
      {"membership", {"membership"}},
      {"snapshots", {"snapshots", "snapshot", "part_d"}},
      {"reads", {"reads"}},
      {"persistence", {"persistence", "disk", "part_c"}},
      {"elections", {"election", "transfer", "part_a"}},
      {"replication", {"replication", "part_b"}},
      {"clients", {"sessions", "kv", "clients", "workload"}},
      {"availability", {"availability", "incident", "faults"}},
      {"network", {"network", "partition"}},
      {"persistence", {"crash", "kill"}}};
  for (const auto& [topic, words] : kTags)
    if (std::ranges::find_first_of(tags, words) != tags.end()) return std::string(topic);
  return std::string(kTopics.back());
}

TopicTable::TopicTable(const RunRecords& runs, const std::vector<SkippedScenario>& skipped) {
  std::map<std::string, Case> cases;
  for (const RunRecord& run : runs) {
    Case& one = cases.try_emplace(run.path, Case{run.path, run.topic}).first->second;
    if (run.passed() || one.outcome == kFailed) continue;
    one.outcome = run.figures.is_skipped ? kSkipped : kUndecided;
    if (run.figures.exit_code == kFail) one.outcome = kFailed;
    one.reason =
        fmt::format("seed {}: {}", run.seed, run.message.substr(0, run.message.find('\n')));
  }
  for (const SkippedScenario& one : skipped)
    cases[one.path] = {one.path, one.topic, kSkipped, one.reason};
  Row all{"all"};
  for (const std::string_view topic : kTopics) {
    Row row{std::string(topic)};
    for (const auto& [path, one] : cases) {
      if (one.topic != topic) continue;
      ++row.counts.at(one.outcome);
      ++all.counts.at(one.outcome);
      if (one.outcome != kPassed) others_.push_back(one);
    }
    if (std::ranges::max(row.counts) > 0) rows_.push_back(std::move(row));
  }
  rows_.push_back(std::move(all));
  std::ranges::stable_sort(others_, {}, &Case::outcome);
}

std::string TopicTable::text() const {
  std::string out = fmt::format("{:<14}{:>9}\n", "topic", fmt::join(kOutcomeNames, ""));
  for (const Row& row : rows_)
    out += fmt::format("{:<14}{:>9}\n", row.topic, fmt::join(row.counts, ""));
  return out;
}

std::string TopicTable::markdown() const {
  std::string out =
      fmt::format("| topic | {} |\n|---|--:|--:|--:|--:|\n", fmt::join(kOutcomeNames, " | "));
  for (const Row& row : rows_)
    out += fmt::format("| {} | {} |\n", row.topic, fmt::join(row.counts, " | "));
  if (!others_.empty()) out += "\n| scenario | outcome | reason |\n|---|---|---|\n";
  for (const Case& one : others_)
    out += fmt::format("| {} | {} | {} |\n", inert(one.path), kOutcomeNames.at(one.outcome),
                       inert(one.reason));
  return out;
}

std::string TopicTable::html() const {
  std::string out = R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark">
<title>squall suite</title>
<style>
body { font: 15px/1.4 system-ui, sans-serif; max-width: 70rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; margin: 2rem 0 }
th, td { padding: .3rem .8rem; border-bottom: 1px solid #8886; text-align: left }
td { vertical-align: top }
#topics td { text-align: right }
</style>
<h1>Scenarios by topic</h1>
)";
  out +=
      fmt::format("<table id=\"topics\"><tr><th>topic<th>{}\n", fmt::join(kOutcomeNames, "<th>"));
  for (const Row& row : rows_)
    out += fmt::format("<tr><th>{}<td>{}\n", row.topic, fmt::join(row.counts, "<td>"));
  if (!others_.empty()) out += "</table>\n<table><tr><th>scenario<th>outcome<th>reason\n";
  for (const Case& one : others_)
    out += fmt::format("<tr><td>{}<td>{}<td>{}\n", inert(one.path), kOutcomeNames.at(one.outcome),
                       inert(one.reason));
  return out + "</table></html>\n";
}

}  // namespace engine
