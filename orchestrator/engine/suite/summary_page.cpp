// SPDX-License-Identifier: Apache-2.0
// suite.html. It has the style of a run's page, and needs its script only to search and filter.
#include <algorithm>
#include <cctype>
#include <ctime>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/html/page.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kHead = R"html(<!doctype html>
<html lang="en"><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<style>{style}
main {{ max-width: 1100px; margin: 0 auto; padding-bottom: 32px }}
h3 {{ font-size: 15px; color: var(--ink); margin: 24px 0 8px }}
table {{ white-space: normal }}
td, th {{ vertical-align: top; overflow-wrap: break-word }}
.tools {{ margin: 12px 0 }}
.violation p, .violation ul {{ margin: 6px 0; overflow-wrap: anywhere }}
.violation pre {{ margin: 6px 0 0 }}
#scenarios {{ max-height: 60vh; overflow-y: auto }}
#scenarios th {{ position: sticky; top: 0; background: var(--card) }}
#scenarios td:is(:nth-child(2), :last-child) {{ overflow-wrap: anywhere; min-width: 200px }}
#scenarios td:nth-child(2) {{ width: 38% }}
#scenarios td > code {{ display: block; color: var(--soft) }}
#scenarios time {{ white-space: nowrap }}
pre {{ white-space: pre-wrap; overflow-wrap: anywhere }}
.badge {{ white-space: nowrap }}
.badge.unknown {{ background: var(--candidate); color: #000 }}
.title .badge {{ font-size: 15px }}
.bar {{ display: flex; gap: 2px; height: 8px }}
.bar i {{ min-width: 4px; border-radius: 2px }}
.point {{ display: block; white-space: nowrap }}
.point:not(.reached) {{ color: var(--soft) }}
</style>
<script>if (matchMedia("(prefers-color-scheme: dark)").matches)
  document.documentElement.dataset.theme = "dark"</script>
<header><h1>squall</h1><span class="soft">the Raft suite</span></header>
<main>
)html";
// It reads the text that the page shows, so no text of a user gets into a script.
constexpr std::string_view kScript = R"html(<script>
const search = document.querySelector("input"), buttons = [...document.querySelectorAll("button")];
let chosen = "";
function filter() {
  const words = search.value.toLowerCase().split(/\s+/);
  for (const one of document.querySelectorAll("[data-status]")) {
    const text = one.textContent.toLowerCase();
    one.hidden = !["", one.dataset.status].includes(chosen) ||
      !words.every((word) => text.includes(word));
  }
  for (const button of buttons) button.setAttribute("aria-pressed", button.value === chosen);
  document.querySelector("#failures").hidden = !document.querySelector(".violation:not([hidden])");
  document.querySelector("#nothing").hidden =
    !!document.querySelector("tr[data-status]:not([hidden])");
}
search.oninput = filter;
for (const button of buttons) button.onclick = () => { chosen = button.value; filter(); };
document.querySelector(".tools").hidden = false;
filter();
</script>
)html";
constexpr std::array<std::string_view, 5> kBadges{"fail", "unknown", "", "pass", ""};  // by Outcome

std::string badge(std::string_view style, std::string_view text) {
  return fmt::format(R"(<span class="badge {}">{}</span>)", style, text);
}

bool has_page(const std::string& folder) {
  std::error_code none;
  return !folder.empty() && fs::exists(fs::path(folder) / "report.html", none);
}

// Plain text unless the run has a page.
std::string link(const std::string& folder, const fs::path& out, const std::string& text) {
  if (!has_page(folder)) return markup_escaped(text);
  std::error_code none;
  std::string url = "./";
  for (const char c : (fs::proximate(folder, out, none) / "report.html").string()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain =
        std::isalnum(byte) != 0 || std::string_view("/._-").find(c) != std::string_view::npos;
    url += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return fmt::format(R"(<a href="{}">{}</a>)", url, markup_escaped(text));
}

std::string length_part(double seconds) {
  const auto whole = static_cast<std::int64_t>(seconds);
  return whole < 60 ? fmt::format("<time>{:.1f} s</time>", seconds)
                    : fmt::format("<time>{} min {} s</time>", whole / 60, whole % 60);
}

std::string verdict_part(const SuiteSummary& summary, const std::string& title,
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
                  length_part(metadata.seconds), summary.score());
  for (std::size_t i = 0; i < kColours.size(); ++i) {
    if (summary.totals.at(i) > 0)
      html += fmt::format(R"html(<i style="flex: {}; background: var(--{})"></i>)html",
                          summary.totals.at(i), kColours.at(i));
  }
  html += "</div>\n";
  for (const std::string& note : summary.notes)
    html += fmt::format("<p class=\"note\">{}</p>\n", markup_escaped(note));
  return html;
}

std::string tools_part(const SuiteSummary& summary) {
  std::string html = fmt::format(
      R"(<div class="tools" hidden><input type="search" aria-label="Search" )"
      R"(placeholder="Search names, paths, topics and rules"><button value="">all {}</button>)",
      summary.cases.size());
  for (std::size_t i = 0; i < summary.totals.size(); ++i) {
    if (summary.totals.at(i) > 0)
      html += fmt::format(R"(<button value="{0}">{0} {1}</button>)",
                          SuiteSummary::kOutcomeNames.at(i), summary.totals.at(i));
  }
  return html + "</div>\n";
}

std::string companions_part(std::string_view title,
                            const std::vector<FailureCause::Companion>& all) {
  std::string html;
  for (const FailureCause::Companion& one : all)
    html +=
        fmt::format("<li><span class=\"soft\">{}:</span> {} ", title, markup_escaped(text_of(one)));
  return html;
}

// `shared` is the length of the folder that all scenarios are in.
std::string cause_part(const FailureCause& cause, const fs::path& out, std::size_t shared) {
  const RunRecord& run = cause.example;
  // Further lines are a diagram.
  const std::string& message = run.proof.message;
  const std::size_t end = std::min(message.find('\n'), message.size());
  const std::string diagram = markup_escaped(message.substr(end));
  const std::string on_the_wire =
      run.proof.on_the_wire.empty() ? "" : " On the wire: " + run.proof.on_the_wire;
  std::vector<std::string> others;
  for (const std::string& path : cause.paths)
    if (path != run.path) others.push_back(markup_escaped(path.substr(shared)));
  const std::string companions = companions_part(kAfterException, cause.exceptions) +
                                 companions_part(kConsequence, cause.consequences);
  return fmt::format(
      R"(<section class="card violation" data-status="failed">)"
      R"(<p><b>{}</b> <span class="soft">in {}{}:</span> {} <span class="soft">{}</span></p> )"
      R"(<p>{}</p> {}<details><summary class="soft">The command{}{}</summary> )"
      R"(<pre>{}</pre> {}<p>{}</p>)"
      "</details></section>\n",
      markup_escaped(cause.signature), evidence::count(cause.count, "run"),
      cause.is_known() ? ", known" : "", link(run.folder, out, run.path.substr(shared)),
      markup_escaped(run.proof.where), markup_escaped(message.substr(0, end) + on_the_wire),
      companions.empty() ? "" : "<ul>" + companions + "</ul>",
      diagram.empty() ? "" : ", the operations",
      others.empty() ? "" : ", " + evidence::count(others.size(), "other scenario"),
      markup_escaped(run.run_again), diagram.empty() ? "" : "<pre>" + diagram + "</pre>",
      fmt::join(others, ", "));
}

std::string causes_part(const SuiteSummary& summary, const fs::path& out, std::size_t shared) {
  std::string html = summary.causes.empty() ? "" : "<h3>Failures, by cause</h3>\n";
  for (const FailureCause& cause : summary.causes)
    html += cause_part(cause, out, shared);
  if (!summary.run_failures.empty())
    html += fmt::format("<p>Run the failures again: <code>{}</code></p>",
                        markup_escaped(summary.run_failures));
  return "<div id=\"failures\">" + html + "</div>\n";
}

std::string rules_part(const SuiteSummary& summary) {
  if (summary.rules.empty()) return {};
  std::string html = R"(<h3>Raft's rules</h3><div class="card scroll"><table class="list">)"
                     "<thead><tr><th>rule<th>result<th>coverage points<tbody>\n";
  for (const SuiteSummary::RuleRow& row : summary.rules) {
    const std::string_view style = row.violations > 0  ? "fail"
                                   : row.is_in_doubt() ? "unknown"
                                   : row.has_held()    ? "pass"
                                                       : "";
    html += fmt::format(
        R"(<tr><td><b>{}</b> <span class="soft">{}</span><blockquote>{}</blockquote><td>{}<td>)",
        row.rule->title, row.rule->source, markup_escaped(row.rule->statement),
        badge(style, row.status()));
    for (const checks::Situation& situation : row.rule->situations) {
      const std::uint64_t times = summary.reached[situation.point];
      html += fmt::format(R"(<span class="point{}" title="{}"><code>{}</code> {}</span>)",
                          times > 0 ? " reached" : "", markup_escaped(situation.text), situation.id,
                          times > 0 ? evidence::grouped(times) : "never");
    }
    html += '\n';
  }
  html += "</table></div>\n";
  if (std::ranges::any_of(summary.rules, &SuiteSummary::RuleRow::is_in_doubt))
    html += fmt::format("<p class=\"soft\">{}</p>\n", SuiteSummary::kDoubt);
  return html;
}

std::string scenario_row(const SuiteSummary::Case& one, const fs::path& out, std::size_t shared) {
  std::string reason =
      one.rules.empty() ? one.reason : fmt::format("{}", fmt::join(one.rules, ", "));
  std::ranges::replace(reason, '\n', ' ');
  reason = markup_escaped(reason);
  // Only a failed run gets its page at once, because each takes time and room.
  if (!one.folder.empty() && !has_page(one.folder))
    reason += fmt::format("<code>{} report {}</code>", markup_escaped(program()),
                          markup_escaped(shell_quoted_path(one.folder)));
  return fmt::format("<tr data-status=\"{}\"><td>{} <td>{} <code>{}</code> <td>{} <td>{} <td>{}\n",
                     SuiteSummary::kOutcomeNames.at(one.outcome),
                     badge(kBadges.at(one.outcome), SuiteSummary::kOutcomeNames.at(one.outcome)),
                     link(one.folder, out, one.name), markup_escaped(one.path.substr(shared)),
                     one.topic, one.seconds ? length_part(*one.seconds) : "", reason);
}

std::string scenarios_part(const SuiteSummary& summary, const fs::path& out, std::size_t shared) {
  std::string html = R"(<h3>Scenarios</h3><div class="card scroll" id="scenarios" tabindex="0">)"
                     R"(<table class="list">)"
                     "<thead><tr><th>status<th>scenario<th>topic<th>time<th>details<tbody>\n";
  for (const SuiteSummary::Case& one : summary.cases)
    html += scenario_row(one, out, shared);
  return html + "<tr id=\"nothing\" hidden><td colspan=\"5\">No scenario matches.</table></div>\n";
}

std::string comparison_part(const Comparison& comparison) {
  if (comparison.rows.empty()) return {};
  std::string html = R"(<h3>Side by side</h3><div class="card scroll" id="comparison">)"
                     R"(<table class="list"><thead>)";
  for (const std::vector<std::string>& row : comparison.rows) {
    const bool is_head = &row == &comparison.rows.front();
    html += "<tr>";
    for (const std::string& cell : row)
      html += (is_head ? "<th>" : "<td>") + markup_escaped(cell);
    html += is_head ? "<tbody>\n" : "\n";
  }
  html += "</table></div>\n";
  for (const std::string& note : comparison.notes)
    html += fmt::format("<p class=\"soft\">{}</p>\n", markup_escaped(note));
  return html;
}

std::string skips_part(const SuiteSummary& summary) {
  if (summary.skips.empty()) return {};
  std::string html =
      R"(<h3>Skipped, by what would unlock them</h3><div class="card"><table class="list"><tbody>)";
  for (auto [keys, count] : summary.skips) {
    std::erase(keys, '`');
    html += fmt::format(
        "<tr><td>{}<td>{}\n", count,
        keys.empty() ? "no key of the kind's file" : "<code>" + markup_escaped(keys) + "</code>");
  }
  return html + "</table></div>\n";
}

}  // namespace

std::string summary_page(const SuiteSummary& summary, const fs::path& out,
                         const RunMetadata& metadata) {
  const std::string title =
      summary.system.empty() ? "squall's own Raft" : markup_escaped(summary.system);
  std::vector<std::string> paths;
  paths.reserve(summary.cases.size());
  for (const SuiteSummary::Case& one : summary.cases)
    paths.push_back(one.path);
  const std::size_t shared = common_folder(paths).size();
  return fmt::format(kHead, fmt::arg("title", title), fmt::arg("style", report::page_style())) +
         verdict_part(summary, title, metadata) + comparison_part(summary.comparison) +
         tools_part(summary) + causes_part(summary, out, shared) +
         scenarios_part(summary, out, shared) + rules_part(summary) + skips_part(summary) +
         "</main>\n" + std::string(kScript) + "</html>\n";
}

}  // namespace engine
