// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/scenario_list.h"

#include <algorithm>
#include <array>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/describe.h"

namespace engine::suite_page {
namespace {

std::string linked(const std::string& url, std::string_view text) {
  return url.empty() ? markup_escaped(text)
                     : fmt::format(R"(<a href="{}">{}</a>)", url, markup_escaped(text));
}

std::string companion_items(std::string_view title,
                            const std::vector<FailureCause::Companion>& all) {
  std::string html;
  for (const FailureCause::Companion& one : all)
    html +=
        fmt::format("<li><span class=\"soft\">{}:</span> {} ", title, markup_escaped(text_of(one)));
  return html;
}

// The titles of those of Raft's rules that have one of the points.
std::string rules_with(const checks::PointCounts& points) {
  const auto is_among = [&points](checks::Point point) { return points[point] > 0; };
  std::vector<std::string_view> titles;
  for (const checks::RaftRule& rule : checks::raft_rules())
    if (std::ranges::any_of(rule.points(), is_among)) titles.push_back(rule.title);
  return markup_escaped(fmt::format("{}", fmt::join(titles, "; ")));
}

// A run names a check's rule, and the reader may know it only by its title in Raft.
std::string titles_of(const std::vector<std::string>& ids) {
  const auto is_among = [&ids](const checks::Rule* own) {
    return std::ranges::contains(ids, own->id);
  };
  std::vector<std::string_view> titles;
  for (const checks::RaftRule& rule : checks::raft_rules())
    if (std::ranges::any_of(rule.violated_by, is_among)) titles.push_back(rule.title);
  return markup_escaped(fmt::format("{}", fmt::join(titles, "; ")));
}

// The search leaves out what nearly all rows have, or it would find them all.
enum class Searched : bool { no, yes };
std::string fact(std::string_view term, const std::string& html, Searched searched) {
  if (html.empty()) return {};
  return fmt::format(R"(<dt class="unsearched">{}<dd{}>{} )", term,
                     searched == Searched::yes ? "" : R"( class="unsearched")", html);
}

}  // namespace

ScenarioList::ScenarioList(const SuiteSummary& summary, const Background& background)
    : summary_(summary), background_(background) {
  std::vector<std::string> paths(summary.cases.size());
  std::ranges::transform(summary.cases, paths.begin(), &SuiteSummary::Case::path);
  for (const CombinedFile& file : background.combined)
    paths.push_back(file.path);
  shared_folder_ = common_folder(paths);
}

std::string ScenarioList::id_of(std::size_t number) {
  return fmt::format("scenario-{}", number + 1);
}

std::string ScenarioList::url_of(std::size_t number) const {
  const std::string page = page_of(summary_.cases.at(number).folder);
  return page.empty() ? '#' + id_of(number) : page;
}

std::string ScenarioList::short_path(const std::string& path) const {
  return path.substr(shared_folder_.size());
}

std::string ScenarioList::page_of(const std::string& folder) const {
  const auto kept = background_.kept.find(folder);
  const bool has_page = kept != background_.kept.end() && kept->second.has_page;
  return has_page ? kept->second.url + "report.html" : "";
}

std::string ScenarioList::card_of(std::size_t number) const {
  const FailureCause& cause = summary_.causes.at(number);
  const RunRecord& run = cause.example;
  // Further lines are a diagram.
  const std::string& message = run.proof.message;
  const std::size_t end = std::min(message.find('\n'), message.size());
  const std::string diagram = preformatted(message.substr(end));
  const std::string on_the_wire =
      run.proof.on_the_wire.empty() ? "" : " On the wire: " + run.proof.on_the_wire;
  std::vector<std::string> others;
  for (const std::string& path : cause.paths)
    if (path != run.path) others.push_back(markup_escaped(short_path(path)));
  const std::string companions = companion_items(kAfterException, cause.exceptions) +
                                 companion_items(kConsequence, cause.consequences);
  return fmt::format(
      R"(<div class="card violation" data-status="failed" id="cause-{}" data-words="{}">)"
      R"(<p><b>{}</b> <span class="soft">in {}{}:</span> {} <span class="soft">{}</span></p> )"
      R"(<p>{}</p> {}<details><summary class="soft unsearched">The command{}{}</summary> )"
      R"(<div class="unsearched">{}</div> {}<p>{}</p></details></div>)"
      "\n",
      number + 1, run.broken.empty() ? "" : titles_of({run.broken.front().rule}),
      markup_escaped(cause.signature), evidence::count(cause.count, "run"),
      cause.is_known() ? ", known" : "", linked(page_of(run.folder), short_path(run.path)),
      markup_escaped(run.proof.where), markup_escaped(message.substr(0, end) + on_the_wire),
      companions.empty() ? "" : "<ul>" + companions + "</ul>",
      diagram.empty() ? "" : ", the operations",
      others.empty() ? "" : ", " + evidence::count(others.size(), "other scenario"),
      preformatted(run.run_again), diagram, fmt::join(others, ", "));
}

Section ScenarioList::failures() const {
  std::string html;
  for (std::size_t number = 0; number < summary_.causes.size(); ++number)
    html += card_of(number);
  if (!summary_.run_failures.empty())
    html += "<p>Run the failures again: " + code(summary_.run_failures) + "</p>";
  return {"failures", "Failures, by cause", html};
}

std::string ScenarioList::about(const SuiteSummary::Case& one) const {
  const auto described = background_.descriptions.find(one.path);
  std::string html;
  if (described != background_.descriptions.end()) {
    std::string description = described->second;
    std::ranges::replace(description, '\n', ' ');
    html += fact("checks", markup_escaped(description), Searched::yes);
  }
  html += fact("aims at", rules_with(one.named), Searched::yes) +
          fact("broke", titles_of(one.rules), Searched::yes) +
          fact("exercised", rules_with(one.reached), Searched::no);
  if (const auto kept = background_.kept.find(one.folder); kept != background_.kept.end()) {
    const std::string draw = program() + " report " + shell_quoted_path(one.folder);
    html += fact("evidence", linked(kept->second.url, "the run's folder"), Searched::no) +
            fact("draw it", kept->second.has_page ? "" : code(draw), Searched::no);
  }
  return html + fact("run it again", one.has_run ? code(one.run_again) : "", Searched::no);
}

std::string ScenarioList::row_of(std::size_t number) const {
  // By Outcome.
  constexpr std::array<std::string_view, 5> kBadges{"fail", "unknown", "", "pass", ""};
  const SuiteSummary::Case& one = summary_.cases.at(number);
  std::string reason =
      one.rules.empty() ? one.reason : fmt::format("{}", fmt::join(one.rules, ", "));
  std::ranges::replace(reason, '\n', ' ');
  const std::string path = code(short_path(one.path));
  const std::string facts = about(one);
  const std::string_view outcome = SuiteSummary::kOutcomeNames.at(one.outcome);
  return fmt::format(
      "<tr data-status=\"{}\" id=\"{}\"><td>{} <td>{} {} <td>{} <td class=\"unsearched\">{} "
      "<td>{}\n",
      outcome, id_of(number), badge(kBadges.at(one.outcome), outcome),
      linked(facts.empty() ? "" : url_of(number), one.name),
      facts.empty()
          ? path
          : fmt::format("<details><summary>{}</summary> <dl>{}</dl></details>", path, facts),
      one.topic, one.seconds ? time_taken(*one.seconds) : "", prose(reason));
}

Section ScenarioList::scenarios() const {
  std::string rows;
  for (std::size_t number = 0; number < summary_.cases.size(); ++number)
    rows += row_of(number);
  rows += R"(<tr id="nothing" hidden><td colspan="5">No scenario matches.)";
  return {"scenarios", "Scenarios",
          table({"status", "scenario", "topic", "time", "details"}, rows)};
}

std::string list_controls(const SuiteSummary& summary) {
  std::string html = fmt::format(
      R"(<div class="tools" id="filter" hidden>)"
      R"(<input type="search" aria-label="Search" autocomplete="off" )"
      R"(placeholder="Search names, paths, topics and rules"><button value="">all {}</button>)",
      summary.cases.size());
  for (const auto& [total, name] : std::views::zip(summary.totals, SuiteSummary::kOutcomeNames))
    if (total > 0) html += fmt::format(R"(<button value="{0}">{0} {1}</button>)", name, total);
  return html + "<output class=\"soft\"></output></div>\n";
}

}  // namespace engine::suite_page
