// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/summary_page.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <ctime>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "orchestrator/engine/suite/page/combination_grid.h"
#include "orchestrator/engine/suite/page/comparison_plot.h"
#include "orchestrator/engine/suite/page/scenario_list.h"
#include "orchestrator/engine/suite/page/survey_findings.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/html/page.h"
#include "proxy/wire/strings.h"

namespace engine {
namespace suite_page {
namespace {

constexpr unsigned char kOwnStyle[] = {
#embed "style.css"
};
constexpr unsigned char kThemeScript[] = {
#embed "theme.js"
};
constexpr unsigned char kViewScript[] = {
#embed "view.js"
};

// The theme is set before anything is drawn, and the view before the browser restores its scroll.
constexpr std::string_view kFrame = R"html(<!doctype html>
<html lang="en"><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>{title}</title>
<style>{shared_style}{style}</style>
<script>{theme}</script>
<header><h1>squall</h1><nav>{links}</nav>
<button type="button" id="theme" hidden>Dark / light</button></header>
<main>
{main}</main>
<script>{view}</script>
</html>
)html";

std::string verdict_of(const SuiteSummary& summary, const std::string& title,
                       const RunMetadata& metadata) {
  // By Outcome. The bar leaves out the skipped ones.
  constexpr std::array<std::string_view, 4> kColours{"bad", "candidate", "edge", "good"};
  const std::string_view style = summary.exit_code == kPass   ? "pass"
                                 : summary.exit_code == kFail ? "fail"
                                                              : "unknown";
  std::string html =
      fmt::format(R"(<div class="title">{}<h2>{}</h2><span class="soft">{}, by squall {}, )"
                  R"(on <time>{:%Y-%m-%d at %H:%M} UTC</time>, in {}</span></div>)"
                  R"(<p class="finding">{}</p><div class="bar">)",
                  badge(style, word_for(summary.exit_code)), title, metadata.setting,
                  markup_escaped(metadata.commit),
                  fmt::gmtime(std::chrono::system_clock::to_time_t(metadata.began)),
                  time_taken(metadata.seconds), summary.score());
  for (std::size_t i = 0; i < kColours.size(); ++i) {
    if (summary.totals.at(i) > 0)
      html += fmt::format(R"html(<i style="flex: {}; background: var(--{})"></i>)html",
                          summary.totals.at(i), kColours.at(i));
  }
  html += "</div>\n";
  for (const std::string& note : summary.notes)
    html += fmt::format("<p class=\"note\">{}</p>\n", prose(note));
  return html;
}

// The summary does not count the points of a run whose failure no rule of Raft explains.
// Some points are reached only by obeying the rule.
std::string times_reached(checks::Point point, const SuiteSummary::RuleRow& row,
                          const SuiteSummary& summary) {
  if (summary.reached[point] > 0) return evidence::grouped(summary.reached[point]);
  const auto has_reached = [point](const SuiteSummary::Case& one) {
    return one.reached[point] > 0;
  };
  if (std::ranges::any_of(summary.cases, has_reached)) return "only in failed runs";
  return row.violations > 0 ? "not passed" : "never";
}

std::string rule_row(const SuiteSummary::RuleRow& row, const SuiteSummary& summary) {
  const std::string_view style = row.violations > 0  ? "fail"
                                 : row.is_in_doubt() ? "unknown"
                                 : row.has_held()    ? "pass"
                                                     : "";
  std::string ids;  // by which a failure names it
  for (const checks::Rule* own : row.rule->violated_by)
    ids += fmt::format("{} ", own->id);
  std::string html =
      fmt::format(R"(<tr data-words="{}"><td><b>{}</b> <span class="soft">{}</span> )"
                  R"(<blockquote>{}</blockquote> <td>{} <td>)",
                  ids, row.rule->title, row.rule->source, markup_escaped(row.rule->statement),
                  badge(style, row.status()));
  for (const checks::Situation& situation : row.rule->situations) {
    html += fmt::format(R"(<span class="point{}" title="{}"><code>{}</code> {}</span> )",
                        summary.reached[situation.point] > 0 ? " reached" : "",
                        markup_escaped(situation.text), situation.id,
                        times_reached(situation.point, row, summary));
  }
  return html + '\n';
}

Section rules_of(const SuiteSummary& summary) {
  Section section{"rules", "Raft's rules", ""};
  std::string rows;
  for (const SuiteSummary::RuleRow& row : summary.rules)
    rows += rule_row(row, summary);
  if (!rows.empty()) section.html = table({"rule", "result", "coverage points"}, rows);
  if (std::ranges::any_of(summary.rules, &SuiteSummary::RuleRow::is_in_doubt))
    section.html += remarks({std::string(SuiteSummary::kDoubt)});
  return section;
}

Section handlers_of(const HandlerTable& handlers) {
  Section section{"handlers", "Handlers", ""};
  const std::vector<std::vector<std::string>> rows = handlers.rows();
  if (rows.empty()) return section;
  // By State.
  constexpr std::array<std::string_view, 3> kStyles{"pass", "", "unknown"};
  constexpr std::array<std::string_view, 3> kWords{"reached", "impossible", "not reached"};
  std::string html;
  for (std::size_t i = 0; i < handlers.states.size(); ++i) {
    if (i % checks::kCellsInRow == 0)
      html += "\n<tr><td>" + code(rows.at(1 + i / checks::kCellsInRow).front());
    html += fmt::format(R"(<td title="{}">{})", checks::all_cells()[i].id,
                        badge(kStyles.at(handlers.states[i]), kWords.at(handlers.states[i])));
  }
  section.html = table(rows.front(), html) +
                 remarks({handlers.score() + ". A column is the receiver's role, and the message's "
                                             "term compared with the receiver's."});
  return section;
}

Section skips_of(const SuiteSummary& summary) {
  std::string rows;
  for (const auto& [keys, count] : summary.skips) {
    rows += fmt::format("<tr><td>{}<td>{}\n", count,
                        keys.empty() ? "no key of the kind's file" : prose(keys));
  }
  return {"skips", "Skipped", rows.empty() ? "" : table({"scenarios", "would run with"}, rows)};
}

}  // namespace
}  // namespace suite_page

std::string summary_page(const SuiteSummary& summary, const suite_page::Background& background,
                         const RunMetadata& metadata) {
  using namespace suite_page;
  const std::string title =
      summary.system.empty() ? "squall's own Raft" : markup_escaped(summary.system);
  std::string links;
  std::string main = verdict_of(summary, title, metadata);
  const auto add = [&](const Section& section) {
    if (section.html.empty()) return;
    links += fmt::format("<a href=\"#{}\">{}</a> ", section.id, section.title);
    main += fmt::format("<section id=\"{}\"><h3>{}</h3>\n{}</section>\n", section.id, section.title,
                        section.html);
  };
  const ScenarioList list(summary, background);
  add(side_by_side(summary.comparison));
  // The controls stay in sight for as long as something that they filter does.
  main += "<div>" + list_controls(summary);
  add(list.failures());
  add(list.scenarios());
  add(combination_grids(summary, background.combined, list));
  add(rules_of(summary));
  main += "</div>\n";
  add(handlers_of(summary.handlers));
  add(survey_findings(background.servers));
  add(skips_of(summary));
  return fmt::format(kFrame, fmt::arg("title", title),
                     fmt::arg("shared_style", report::page_style()),
                     fmt::arg("style", squall::embedded_text(kOwnStyle)),
                     fmt::arg("theme", squall::embedded_text(kThemeScript)),
                     fmt::arg("view", squall::embedded_text(kViewScript)), fmt::arg("links", links),
                     fmt::arg("main", main));
}

}  // namespace engine
