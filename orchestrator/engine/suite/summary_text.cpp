// SPDX-License-Identifier: Apache-2.0
// The summary of a suite for the console, and as Markdown.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/markdown.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/wrap.h"

namespace engine {
namespace {

// The later paragraphs of a message draw a counterexample, which needs its own lines.
std::string on_one_line(std::string text) {
  text.erase(std::min(text.find("\n\n"), text.size()));
  std::ranges::replace(text, '\n', ' ');
  return text;
}

// Only the first paragraph is cut: a part of a counterexample would be none.
std::string first_lines(const std::string& message, std::size_t most) {
  constexpr std::size_t kWidth = report::kPageWidth - 2;
  std::vector<std::string> lines = report::wrapped_lines(message, kWidth);
  if (lines.size() > most)
    lines = report::wrapped_lines(message.substr(0, message.find("\n\n")), kWidth);
  if (lines.size() > most) {
    lines[most - 1] = report::shortened(lines[most - 1] + ' ' + lines[most], kWidth);
    lines.resize(most);
  }
  std::string text;
  for (const std::string& line : lines)
    text += "  " + line + '\n';
  return text;
}

// Its path, with its variant if it has one.
std::string label_of(const SuiteSummary::Case& one) {
  return one.varied.empty() ? one.path
                            : fmt::format("{}, {}", one.path, fmt::join(one.varied, ", "));
}

// The id stands for the rule's statement, which leaves the room to what happened.
std::string what_happened(const RunRecord& run) {
  std::string message = run.proof.message;
  const checks::Rule* rule = checks::find_rule(run.broken.at(0).rule);
  if (const std::size_t at = rule != nullptr ? message.find(rule->statement) : std::string::npos;
      at != std::string::npos)
    message.erase(0, message.find_first_not_of(' ', at + rule->statement.size()));
  return message.empty() || message.starts_with("But ") ? run.proof.message : message;
}

std::string companion_lines(std::string_view title,
                            const std::vector<FailureCause::Companion>& all) {
  constexpr std::size_t kShown = 5;
  std::string text = all.empty() ? "" : fmt::format("  {}:\n", title);
  for (std::size_t i = 0; i < std::min(all.size(), kShown); ++i)
    text += report::indented(text_of(all[i]), 4);
  return all.size() > kShown ? text + fmt::format("    and {} more\n", all.size() - kShown) : text;
}

std::string causes_in_markdown(const std::vector<FailureCause>& causes) {
  std::string text = causes.empty() ? "" : "\n";
  for (const FailureCause& cause : causes) {
    text += fmt::format("- **{}** in {}{}: {}\n", without_markup(cause.signature),
                        evidence::count(cause.count, "run"), cause.is_known() ? ", known" : "",
                        without_markup(on_one_line(what_happened(cause.example))));
    for (const FailureCause::Companion& one : cause.exceptions)
      text += fmt::format("  - {}: {}\n", kAfterException, without_markup(text_of(one)));
    for (const FailureCause::Companion& one : cause.consequences)
      text += fmt::format("  - {}: {}\n", kConsequence, without_markup(text_of(one)));
  }
  return text;
}

using TextRows = std::vector<std::vector<std::string>>;

TextRows topic_rows(const SuiteSummary& summary) {
  TextRows rows{{"topic", "passed", "failed", "unknown", "skipped"}};
  std::vector<SuiteSummary::Topic> topics = summary.topics;
  topics.push_back({"all", summary.totals});
  for (const auto& [name, counts] : topics) {
    const auto [failed, undecided, not_reached, passed, skipped] = counts;
    rows.push_back({name, std::to_string(passed), std::to_string(failed),
                    std::to_string(undecided + not_reached), std::to_string(skipped)});
  }
  return rows;
}

// The first few scenarios whose runs ended so, each with its reason.
std::string reasons_for(const SuiteSummary& summary, SuiteSummary::Outcome outcome) {
  constexpr std::size_t kShown = 4;
  const std::string_view word = SuiteSummary::kOutcomeNames.at(outcome);
  std::string text;
  std::size_t count = 0;
  for (const SuiteSummary::Case& one : summary.cases) {
    if (one.outcome != outcome || ++count > kShown) continue;
    text += fmt::format("{}  {}\n", word, report::printable(label_of(one)));
    text += first_lines(one.reason, 3);
  }
  return count > kShown ? text + fmt::format("and {} more that are {}\n", count - kShown, word)
                        : text;
}

std::string skipped_midway_lines(const SuiteSummary& summary) {
  std::vector<std::string> names;
  for (const SuiteSummary::Case& one : summary.cases) {
    const bool is_in_table =
        std::ranges::any_of(checks::all_cells(),
                            [&one](const checks::Cell& cell) { return one.named[cell.point] > 0; });
    if (one.has_run && one.outcome == SuiteSummary::kSkipped && !is_in_table)
      names.push_back(report::printable(one.name));
  }
  if (names.empty()) return {};
  return "skipped midway, since no run met their situation; a legal design may avoid it:\n" +
         first_lines(fmt::format("{}", fmt::join(names, ", ")), 2);
}

std::string footnote_of(const std::vector<SuiteSummary::RuleRow>& rules) {
  const bool has_doubt = std::ranges::any_of(rules, &SuiteSummary::RuleRow::is_in_doubt);
  return has_doubt ? std::string(SuiteSummary::kDoubt) + '\n' : "";
}

std::string rules_in_two_columns(const std::vector<SuiteSummary::RuleRow>& rules) {
  const auto cell = [](const SuiteSummary::RuleRow& row) {
    return fmt::format("{:<20} {}", row.rule->title, row.status());
  };
  std::string text;
  const std::size_t half = (rules.size() + 1) / 2;
  for (std::size_t i = 0; i < half; ++i) {
    text += half + i < rules.size()
                ? fmt::format("{:<39} {}\n", cell(rules[i]), cell(rules[half + i]))
                : cell(rules[i]) + '\n';
  }
  const bool has_gap = std::ranges::any_of(rules, &SuiteSummary::RuleRow::was_never_exercised);
  return text + footnote_of(rules) +
         (has_gap ? "never exercised: no run met that situation, so a bug there may pass.\n" : "");
}

std::string skip_lines(const std::vector<SuiteSummary::Skips>& skips) {
  constexpr std::size_t kShown = 4;
  std::string text;
  std::size_t others = 0;
  for (std::size_t i = 0; i < skips.size(); ++i) {
    const auto& [keys, count] = skips[i];
    if (keys.empty()) continue;
    others += i < kShown ? 0 : count;
    if (i < kShown)
      text += fmt::format("{:>4} skipped without {}\n", count, report::hanging(keys, 21));
  }
  if (others > 0) text += fmt::format("{:>4} skipped without other keys\n", others);
  if (!skips.empty() && skips.back().keys.empty())
    text += fmt::format("{:>4} skipped whatever the kind's file says\n", skips.back().count);
  return text;
}

}  // namespace

std::string text_of_failure(const FailureCause& cause) {
  constexpr std::size_t kMessageLines = 6;
  const RunRecord& run = cause.example;
  return fmt::format(
      "{}  {}, in {}{}\n{}{}  {}\n", cause.is_known() ? "known" : "fail ",
      report::shortened(report::printable(cause.signature), report::kPageWidth),
      evidence::count(cause.count, "run"),
      run.folder.empty() ? ""
                         : fmt::format(": {}/{}", shell_quoted_path(run.folder), run.proof.where),
      first_lines(what_happened(run), kMessageLines) +
          (run.proof.on_the_wire.empty()
               ? ""
               : first_lines("On the wire: " + run.proof.on_the_wire, kMessageLines + 2)),
      companion_lines(kAfterException, cause.exceptions) +
          companion_lines(kConsequence, cause.consequences),
      report::printable(run.run_again));
}

std::string run_failures_line(const SuiteSummary& summary) {
  if (summary.run_failures.empty()) return {};
  return "run the failures again: " + report::printable(summary.run_failures) + '\n';
}

std::string summary_text(const SuiteSummary& summary, bool is_brief) {
  std::vector<std::string> parts(1);
  for (const FailureCause& cause : summary.causes)
    parts.back() += text_of_failure(cause);
  if (is_brief) {
    parts.push_back(reasons_for(summary, SuiteSummary::kUndecided));
  } else {
    parts.emplace_back();
    for (const std::vector<std::string>& row : topic_rows(summary))
      parts.back() +=
          fmt::format("{:<14}{:>9}\n", row.front(), fmt::join(row.begin() + 1, row.end(), ""));
  }
  parts.push_back(reasons_for(summary, SuiteSummary::kNotReached));
  parts.push_back(skipped_midway_lines(summary));
  parts.push_back(rules_in_two_columns(summary.rules));
  parts.push_back(summary.handlers.text());
  parts.push_back(skip_lines(summary.skips));
  // Whoever has a failure to fix needs no more of them yet.
  if (summary.causes.empty()) parts.push_back(scenario::text_of(summary.missing_lines));
  parts.push_back(run_failures_line(summary));
  std::string text;
  for (const std::string& part : parts)
    if (!part.empty()) text += '\n' + part;
  return text;
}

std::string summary_markdown(const SuiteSummary& summary) {
  std::string out = fmt::format("**{}** {}{}\n", word_for(summary.exit_code),
                                summary.system.empty() ? "" : without_markup(summary.system) + ": ",
                                summary.score());
  for (const std::string& note : summary.notes)
    out += '\n' + without_markup(note) + '\n';
  out += causes_in_markdown(summary.causes);
  if (!summary.run_failures.empty())
    out += fenced_block(summary.run_failures, summary.run_failures.size() * 4);
  const auto add_table = [&out](const TextRows& rows, std::string_view alignment,
                                const std::string& note = {}) {
    out += markdown_table(rows, alignment);
    if (rows.size() > 1 && !note.empty()) out += '\n' + without_markup(note) + '\n';
  };
  add_table(summary.comparison.rows,
            "--:", fmt::format("{}", fmt::join(summary.comparison.notes, " ")));
  TextRows rules{{"rule", "source", "result"}};
  for (const SuiteSummary::RuleRow& row : summary.rules)
    rules.push_back({std::string(row.rule->title), std::string(row.rule->source), row.status()});
  add_table(rules, "---",
            footnote_of(summary.rules).empty() ? "" : std::string(SuiteSummary::kDoubt));
  add_table(summary.handlers.rows(),
            "--:", fmt::format("{}: {}.", summary.handlers.score(), legend_of_handlers()));
  add_table(topic_rows(summary), "--:");
  TextRows others{{"scenario", "outcome", "reason"}};
  for (const SuiteSummary::Case& one : summary.cases) {
    if (one.outcome != SuiteSummary::kPassed)
      others.push_back({label_of(one), std::string(SuiteSummary::kOutcomeNames.at(one.outcome)),
                        on_one_line(one.reason)});
  }
  add_table(others, "---");
  return out;
}

}  // namespace engine
