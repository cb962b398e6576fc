// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/comparison_plot.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "orchestrator/engine/suite/summary.h"

namespace engine::suite_page {
namespace {

// Of a plot's width; the numbers have the rest. With percentages the plot fits any window, and its
// text keeps its size.
constexpr double kPercentForBars = 66;

// The label is HTML, because SVG cannot wrap a long one.
std::string bar_of(const Comparison::Setting& setting, const Comparison::Value& value, double end) {
  const double mean = value.mean.value_or(0);
  const auto place = [end](double number) { return kPercentForBars * std::max(number, 0.0) / end; };
  const std::string failures =
      setting.failures == 0
          ? ""
          : fmt::format(" <small>{} of {} failed</small>", setting.failures, setting.runs);
  std::string html = fmt::format(
      R"(<div>{}{}</div><svg height="16"><rect class="track" width="{}%" height="16"/>)",
      markup_escaped(setting.label), failures, kPercentForBars);
  html += fmt::format(R"(<rect class="mean" width="{:.1f}%" height="16"/>)", place(mean));
  if (value.deviation > 0) {
    html += fmt::format(R"(<line x1="{0:.1f}%" x2="{1:.1f}%" y1="8" y2="8"/>)"
                        R"(<line x1="{0:.1f}%" x2="{0:.1f}%" y1="4" y2="12"/>)"
                        R"(<line x1="{1:.1f}%" x2="{1:.1f}%" y1="4" y2="12"/>)",
                        place(mean - value.deviation), place(mean + value.deviation));
  }
  return html + fmt::format(R"(<text x="100%" y="12" text-anchor="end">{}</text></svg>)",
                            markup_escaped(value.text));
}

// Empty if no run has this figure.
std::string plot_of(const Comparison& comparison, std::size_t figure) {
  double largest = -1;
  for (const Comparison::Setting& setting : comparison.settings) {
    const Comparison::Value& value = setting.values.at(figure);
    if (value.mean) largest = std::max(largest, *value.mean + value.deviation);
  }
  if (largest < 0) return {};
  const double end = end_of_axis(largest);
  std::string html = fmt::format(R"(<figure class="card"><figcaption>{}</figcaption>)",
                                 comparison.figures.at(figure));
  for (const Comparison::Setting& setting : comparison.settings) {
    const Comparison::Value& value = setting.values.at(figure);
    if (value.mean) html += bar_of(setting, value, end) + '\n';
  }
  return html + fmt::format(R"(<svg class="axis" height="16"><text y="13">0</text>)"
                            R"(<text x="{}%" y="13" text-anchor="middle">{:g}</text>)"
                            R"(<text x="{}%" y="13" text-anchor="end">{:g}</text></svg></figure>)",
                            kPercentForBars / 2, end / 2, kPercentForBars, end);
}

}  // namespace

double end_of_axis(double largest) {
  if (largest <= 0) return 1;
  const double power = std::pow(10, std::floor(std::log10(largest)));
  for (const double factor : {1, 2, 4, 6, 8})
    if (factor * power >= largest) return factor * power;
  return 10 * power;
}

Section side_by_side(const Comparison& comparison) {
  Section section{"comparison", "Side by side", ""};
  if (comparison.rows.empty()) return section;
  std::string plots;
  for (std::size_t figure = 0; figure < comparison.figures.size(); ++figure)
    plots += plot_of(comparison, figure);
  if (!plots.empty())
    section.html = fmt::format("<div class=\"figures\" tabindex=\"0\">{}</div>\n", plots);
  std::string rows;
  for (std::size_t i = 1; i < comparison.rows.size(); ++i) {
    rows += "<tr>";
    for (const std::string& cell : comparison.rows[i])
      rows += "<td>" + markup_escaped(cell);
    rows += '\n';
  }
  section.html += table(comparison.rows.front(), rows) + remarks(comparison.notes);
  return section;
}

}  // namespace engine::suite_page
