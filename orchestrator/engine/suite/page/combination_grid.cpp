// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/combination_grid.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace engine::suite_page {
namespace {

using Combination = CombinedFile::Combination;

// By Outcome. They repeat what the colours say.
constexpr std::array<std::string_view, 5> kOutcomeSigns{"×", "?", "n", "✓", "–"};

class Grid {
 public:
  Grid(const SuiteSummary& summary, CombinedFile file)
      : cases_(summary.cases), file_(std::move(file)) {
    std::ranges::sort(file_.combinations, {}, [this](const Combination& one) {
      return std::tie(one.parts, cases_.at(one.number).name);
    });
  }

  std::string html(const ScenarioList& list, std::size_t number, bool is_alone) const {
    const SuiteSummary::Counts counts = outcomes([](const Combination&) { return true; });
    std::vector<std::string> score;
    for (const auto& [count, name] : std::views::zip(counts, SuiteSummary::kOutcomeNames))
      if (count > 0) score.push_back(fmt::format("{} {}", count, name));
    std::string columns;
    for (const Combination& one : file_.combinations)
      columns += column(one, list);
    std::size_t rows = 0;
    for (const CombinedFile::Dimension& dimension : file_.dimensions)
      rows += dimension.parts.size() + 1;
    const bool has_trouble = counts[SuiteSummary::kFailed] + counts[SuiteSummary::kUndecided] > 0;
    return fmt::format(
        R"(<details class="card" id="grid-{}"{}><summary><b>{}</b> <span class="soft">{}</span>)"
        R"(</summary><div class="grid scroll" style="--rows: {}"><div class="parts">{}</div>{})"
        "</div></details>\n",
        number + 1, has_trouble || is_alone ? " open" : "",
        markup_escaped(list.short_path(file_.path)), fmt::join(score, ", "), rows, labels(),
        columns);
  }

 private:
  template <class Test>
  SuiteSummary::Counts outcomes(const Test& is_counted) const {
    SuiteSummary::Counts counts{};
    for (const Combination& one : file_.combinations)
      if (is_counted(one)) ++counts.at(cases_.at(one.number).outcome);
    return counts;
  }

  std::string labels() const {
    std::string html;
    for (std::size_t i = 0; i < file_.dimensions.size(); ++i) {
      const auto& [name, parts] = file_.dimensions[i];
      html += "<b>" + markup_escaped(name) + "</b>";
      for (std::size_t part = 0; part < parts.size(); ++part) {
        const SuiteSummary::Counts counts =
            outcomes([&](const Combination& one) { return one.parts.at(i) == part; });
        const std::size_t failed = counts[SuiteSummary::kFailed];
        const std::size_t judged = failed + counts[SuiteSummary::kPassed];
        html += fmt::format(
            "<span>{}{}</span>", markup_escaped(parts[part]),
            failed == 0 ? "" : fmt::format(" <small>{} of {} failed</small>", failed, judged));
      }
    }
    return html;
  }

  std::string column(const Combination& one, const ScenarioList& list) const {
    const SuiteSummary::Case& its_case = cases_.at(one.number);
    std::string cells;
    std::size_t heading = 1;  // the row of the dimension's name; CSS counts from 1
    for (std::size_t i = 0; i < one.parts.size(); ++i) {
      cells += fmt::format(R"(<i style="grid-row: {}">{}</i>)", heading + 1 + one.parts[i],
                           kOutcomeSigns.at(its_case.outcome));
      heading += file_.dimensions.at(i).parts.size() + 1;
    }
    return fmt::format(R"(<a href="{0}" data-row="{1}" data-outcome="{2}" title="{2}: {3}" )"
                       R"(aria-label="{2}: {3}">{4}</a>)"
                       "\n",
                       list.url_of(one.number), ScenarioList::id_of(one.number),
                       SuiteSummary::kOutcomeNames.at(its_case.outcome),
                       markup_escaped(its_case.name), cells);
  }

  const std::vector<SuiteSummary::Case>& cases_;
  CombinedFile file_;
};

}  // namespace

Section combination_grids(const SuiteSummary& summary, const std::vector<CombinedFile>& files,
                          const ScenarioList& list) {
  Section section{"combinations", "Combinations", ""};
  if (files.empty()) return section;
  section.html = R"(<p class="soft key">Each column is a run, with a mark at each of its parts.)";
  for (std::size_t i = 0; i < kOutcomeSigns.size(); ++i) {
    if (summary.totals.at(i) > 0)
      section.html += fmt::format(R"( <span data-outcome="{0}"><i>{1}</i> {0}</span>)",
                                  SuiteSummary::kOutcomeNames.at(i), kOutcomeSigns.at(i));
  }
  section.html += "</p>\n";
  for (std::size_t number = 0; number < files.size(); ++number)
    section.html += Grid(summary, files[number]).html(list, number, files.size() == 1);
  return section;
}

}  // namespace engine::suite_page
