// SPDX-License-Identifier: Apache-2.0
// suite.html. It needs no script, and has the style of a run's page.
#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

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
summary {{ padding: 8px 12px }}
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
constexpr std::array<std::string_view, 5> kBadges{"fail", "unknown", "", "pass", ""};  // by Outcome

std::string badge(std::string_view style, std::string_view text) {
  return fmt::format(R"(<span class="badge {}">{}</span>)", style, text);
}

// To the run's page, or else to its folder.
std::string link(const std::string& folder, const fs::path& out, const std::string& text) {
  if (folder.empty()) return inert(text);
  std::error_code none;
  const bool has_page = fs::exists(fs::path(folder) / "report.html", none);
  std::string url = "./";
  for (const char c :
       (fs::proximate(folder, out, none) / (has_page ? "report.html" : "")).string()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain =
        std::isalnum(byte) != 0 || std::string_view("/._-").find(c) != std::string_view::npos;
    url += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return fmt::format(R"(<a href="{}">{}</a>)", url, inert(text));
}

std::string verdict_part(const SuiteSummary& summary, const std::string& title,
                         std::string_view setting, std::string_view commit) {
  constexpr std::array<std::string_view, 4> kColours{"bad", "candidate", "good", "edge"};
  const std::string_view style = summary.exit_code == kPass   ? "pass"
                                 : summary.exit_code == kFail ? "fail"
                                                              : "unknown";
  std::string html = fmt::format(
      R"(<div class="title">{}<h2>{}</h2><span class="soft">{}, by squall {}</span></div>)"
      R"(<p class="finding">{}</p><div class="bar">)",
      badge(style, word_for(summary.exit_code)), title, setting, inert(commit), summary.score());
  for (std::size_t i = 0; i < kColours.size(); ++i) {
    if (summary.totals.at(i) > 0)
      html += fmt::format(R"html(<i style="flex: {}; background: var(--{})"></i>)html",
                          summary.totals.at(i), kColours.at(i));
  }
  html += "</div>\n";
  for (const std::string& note : summary.notes)
    html += fmt::format("<p class=\"note\">{}</p>\n", inert(note));
  return html;
}

std::string companions_part(std::string_view title,
                            const std::vector<FailureCause::Companion>& all) {
  std::string html;
  for (const FailureCause::Companion& one : all)
    html += fmt::format("<li><span class=\"soft\">{}:</span> {}", title, inert(text_of(one)));
  return html;
}

std::string causes_part(const SuiteSummary& summary, const fs::path& out) {
  std::string html = summary.causes.empty() ? "" : "<h3>Failures, by cause</h3>\n";
  for (const FailureCause& cause : summary.causes) {
    const RunRecord& run = cause.example;
    // Further lines are a diagram.
    const std::string& message = run.proof.message;
    const std::size_t end = std::min(message.find('\n'), message.size());
    const std::string diagram = inert(message.substr(end));
    html += fmt::format(
        R"(<section class="card violation"><p><b>{}</b> <span class="soft">in {}{}</span></p>)"
        R"(<p>{}</p>{}<ul>{}</ul><p>{} <span class="soft">{}</span></p><pre>{}</pre></section>)"
        "\n",
        inert(cause.signature), evidence::count(cause.count, "run"),
        cause.is_known() ? ", known" : "", inert(message.substr(0, end)),
        diagram.empty() ? "" : "<pre>" + diagram + "</pre>",
        companions_part(kAfterException, cause.exceptions) +
            companions_part(kConsequence, cause.consequences),
        link(run.folder, out, run.path), inert(run.proof.where), inert(run.run_again));
  }
  return html;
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
        row.rule->title, row.rule->source, inert(row.rule->statement), badge(style, row.status()));
    for (const checks::Situation& situation : row.rule->situations) {
      const std::uint64_t times = summary.reached[situation.point];
      html += fmt::format(R"(<span class="point{}" title="{}"><code>{}</code> {}</span>)",
                          times > 0 ? " reached" : "", inert(situation.text), situation.id,
                          times > 0 ? evidence::grouped(times) : "never");
    }
    html += '\n';
  }
  html += "</table></div>\n";
  if (std::ranges::any_of(summary.rules, &SuiteSummary::RuleRow::is_in_doubt))
    html += fmt::format("<p class=\"soft\">{}</p>\n", SuiteSummary::kDoubt);
  return html;
}

std::string scenarios_part(const SuiteSummary& summary, const fs::path& out) {
  std::string html = "<h3>Scenarios</h3>\n";
  for (const auto& [topic, counts] : summary.topics) {
    std::vector<std::string> totals;
    for (std::size_t i = 0; i < counts.size(); ++i)
      if (counts.at(i) > 0)
        totals.push_back(fmt::format("{} {}", counts.at(i), SuiteSummary::kOutcomeNames.at(i)));
    html += fmt::format(
        R"(<details class="card scroll"><summary><b>{}</b> <span class="soft">{}</span>)"
        R"(</summary><table class="list"><tbody>)",
        topic, fmt::join(totals, ", "));
    for (const SuiteSummary::Case& one : summary.cases) {
      if (one.topic != topic) continue;
      std::string reason =
          one.rules.empty() ? one.reason : fmt::format("{}", fmt::join(one.rules, ", "));
      std::ranges::replace(reason, '\n', ' ');
      html +=
          fmt::format("<tr><td>{}<td title=\"{}\">{}<td class=\"soft\">{}\n",
                      badge(kBadges.at(one.outcome), SuiteSummary::kOutcomeNames.at(one.outcome)),
                      inert(one.path), link(one.folder, out, one.name), inert(reason));
    }
    html += "</table></details>\n";
  }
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
        keys.empty() ? "no key of the kind's file" : "<code>" + inert(keys) + "</code>");
  }
  return html + "</table></div>\n";
}

}  // namespace

std::string summary_page(const SuiteSummary& summary, const fs::path& out, std::string_view setting,
                         std::string_view commit) {
  const std::string title = summary.system.empty() ? "squall's own Raft" : inert(summary.system);
  // Many failures would push the rules far below the fold.
  constexpr std::size_t kFewCauses = 3;
  const std::string causes = causes_part(summary, out);
  const std::string rules = rules_part(summary);
  return fmt::format(kHead, fmt::arg("title", title), fmt::arg("style", report::page_style())) +
         verdict_part(summary, title, setting, commit) +
         (summary.causes.size() <= kFewCauses ? causes + rules : rules + causes) +
         scenarios_part(summary, out) + skips_part(summary) + "</main></html>\n";
}

}  // namespace engine
