// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/comparison.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"

namespace engine {
namespace {

struct Column {
  const char* heading;
  Sample Repetitions::* sample;
  int digits;
};
constexpr std::array<Column, 5> kComparedColumns{{{"failover (s)", &Repetitions::failover, 2},
                                                  {"outage (s)", &Repetitions::outage, 2},
                                                  {"elections", &Repetitions::elections, 1},
                                                  {"p50 (ms)", &Repetitions::median_latency, 1},
                                                  {"p99 (ms)", &Repetitions::tail_latency, 0}}};
constexpr std::size_t kRunsForDifference = 4;  // no test finds one with fewer

void add_run(const RunRecord& run, Repetitions& same) {
  ++same.runs;
  same.failures += run.figures.exit_code == kFail ? 1U : 0U;
  const RunRecord::Service& service = run.figures.service;
  const auto add = [](Sample& sample, std::optional<double> value, bool is_lower_bound = false) {
    if (value) sample.add(*value, is_lower_bound);
  };
  add(same.failover, service.failover_seconds);
  add(same.outage, service.outage_seconds, service.has_unended_outage);
  add(same.elections, service.elections);
  add(same.median_latency, service.median_ms, service.may_median_be_more);
  add(same.tail_latency, service.p99_ms, service.may_p99_be_more);
  add(same.max_latency, service.max_ms);
  if (!run.passed()) return same.failed_seeds.push_back(run.seed);
  const checks::Numbers& numbers = run.figures.numbers;
  same.seconds.add(numbers.seconds);
  same.messages.add(static_cast<double>(numbers.messages));
  same.bytes.add(static_cast<double>(numbers.bytes));
  same.shows_commits = same.shows_commits || run.figures.shows_commits;
  same.commits.add(static_cast<double>(numbers.committed));
}

// A kind's path is shortened to what tells it from the others.
std::string label_of(const Repetitions& one, const std::vector<Repetitions>& all) {
  std::vector<std::string> words;
  if (one.varied.empty() || all.front().path != all.back().path) words.push_back(one.scenario);
  for (std::size_t i = 0; i < one.varied.size(); ++i) {
    const auto value_of = [i](const Repetitions& row) {
      std::string value = row.varied.at(i).substr(row.varied.at(i).find('=') + 1);
      std::erase(value, '"');
      return value;
    };
    std::vector<std::string> values(all.size());
    std::ranges::transform(all, values.begin(), value_of);
    words.push_back(value_of(one).substr(common_folder(values).size()));
  }
  return fmt::format("{}", fmt::join(words, ", "));
}

std::string heading_of_labels(const std::vector<Repetitions>& all) {
  std::vector<std::string> names;
  if (all.front().varied.empty() || all.front().path != all.back().path)
    names.emplace_back("scenario");
  for (const std::string& setting : all.front().varied) {
    const std::string name = setting.substr(0, setting.find('='));
    names.push_back(name.starts_with("cluster.") ? name.substr(name.find('.') + 1) : name);
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

// A run that has passed has finished, even if it has no figure.
std::size_t runs_cut_short(const Repetitions& one) {
  return one.runs - std::max({one.elections.size(), one.median_latency.size(), one.passed()});
}

bool has_runs_cut_short(const Repetitions& one) {
  return runs_cut_short(one) > 0;
}

bool fails_without_randomness(const Repetitions& one) {
  const auto is_single_timeout = [](const std::string& setting) {
    return setting.starts_with("cluster.election_timeout=") && !setting.ends_with('}');
  };
  return one.passed() < one.runs && std::ranges::any_of(one.varied, is_single_timeout);
}

// At least two digits of the mean must show.
int digits_for(const Sample& sample, const Column& column) {
  constexpr int kMaxDigits = 4;
  const double mean = sample.mean();
  const int needed = mean > 0 ? 1 - static_cast<int>(std::floor(std::log10(mean))) : 1;
  return std::clamp(needed, column.digits, kMaxDigits);
}

std::string cell_of(const Sample& sample, const Column& column) {
  if (sample.empty()) return "-";
  const int digits = digits_for(sample, column);
  std::string text =
      fmt::format("{}{:.{}f}", sample.has_lower_bound() ? ">" : "", sample.mean(), digits);
  return sample.size() == 1 ? text : text + fmt::format(" ± {:.{}f}", sample.deviation(), digits);
}

std::vector<std::string> worst_of(const Repetitions& one) {
  std::vector<std::string> row{"  worst", ""};
  for (const Column& column : kComparedColumns) {
    const Sample& sample = one.*column.sample;
    row.push_back(sample.empty() ? "-"
                                 : fmt::format("{}{:.{}f}", sample.has_lower_bound() ? ">" : "",
                                               sample.worst(), digits_for(sample, column)));
  }
  return row;
}

Comparison::Setting setting_of(const Repetitions& one, std::string label) {
  Comparison::Setting setting{std::move(label), one.runs, one.failures, runs_cut_short(one)};
  for (const Column& column : kComparedColumns) {
    const Sample& sample = one.*column.sample;
    setting.values.push_back({sample.empty() ? std::nullopt : std::optional(sample.mean()),
                              sample.deviation(), cell_of(sample, column)});
  }
  return setting;
}

std::vector<std::string> figures_of(const Repetitions& one, const Comparison::Setting& setting) {
  const std::size_t undecided = one.failed_seeds.size() - one.failures;
  std::vector<std::string> row{
      setting.label, fmt::format("{}{}/{}/{}", has_runs_cut_short(one) ? "*" : "", one.passed(),
                                 one.failures, undecided)};
  for (const Comparison::Value& value : setting.values)
    row.push_back(value.text);
  return row;
}

std::vector<std::string> changes_of(const Repetitions& one, const Repetitions& first) {
  std::vector<std::string> row{"  change", ""};
  for (const Column& column : kComparedColumns) {
    const Sample& sample = one.*column.sample;
    const Sample& base = first.*column.sample;
    if (sample.empty() || base.empty()) {
      row.emplace_back("-");
    } else if (!sample.differs_from(base)) {
      row.emplace_back("~");
    } else {
      row.push_back(base.mean() == 0
                        ? "more"
                        : fmt::format("{:+.0f}%", 100 * (sample.mean() / base.mean() - 1)));
    }
  }
  return row;
}

std::vector<std::string> notes_on(const std::vector<Repetitions>& all, bool has_changes) {
  std::vector<std::string> notes{
      "Mean ± deviation. verdicts: pass/fail/unknown. failover: a run's longest time from a fault "
      "on a leader to the next leader. outage: its longest time without service. p50, p99: latency "
      "from when an operation was due."};
  if (std::ranges::any_of(all, has_runs_cut_short))
    notes.emplace_back("*: the figures leave out runs that ended early, and may look too good.");
  if (std::ranges::any_of(all, fails_without_randomness))
    notes.emplace_back(
        "A single election_timeout is not random, so votes may split: give {min, max}.");
  if (has_changes)
    notes.emplace_back("change: against the first row; ~ may be chance (Mann-Whitney, p > 0.05).");
  if (!has_changes && !all.front().varied.empty())
    notes.emplace_back("--repeat 10 runs ten seeds of each, and tests the differences.");
  const auto has_lower_bound = [](const Repetitions& one) {
    return std::ranges::any_of(kComparedColumns, [&one](const Column& column) {
      return (one.*column.sample).has_lower_bound();
    });
  };
  if (std::ranges::any_of(all, has_lower_bound))
    notes.emplace_back(">: at least; an outage never ended, or operations got no answer.");
  const auto has_outage = [](const Repetitions& one) { return !one.outage.empty(); };
  const auto has_finished_run = [](const Repetitions& one) {
    return runs_cut_short(one) < one.runs;
  };
  if (std::ranges::any_of(all, has_outage)) {
    notes.emplace_back("A client waits for a dead node until its `request_timeout`.");
  } else if (std::ranges::any_of(all, has_finished_run)) {
    notes.emplace_back("Outages need a scenario with a `workload`.");
  }
  return notes;
}

}  // namespace

double Sample::mean() const {
  return std::reduce(values_.begin(), values_.end()) / static_cast<double>(values_.size());
}

double Sample::worst() const {
  return std::ranges::max(values_);
}

double Sample::deviation() const {
  if (values_.size() < 2) return 0;
  const double centre = mean();
  double squares = 0;
  for (const double value : values_)
    squares += (value - centre) * (value - centre);
  return std::sqrt(squares / static_cast<double>(values_.size() - 1));
}

void Sample::write(proxy::JsonLine& json, std::string_view name) const {
  if (values_.empty()) return;
  json.begin_object(name).field("mean", mean()).field("deviation", deviation());
  json.field("min", std::ranges::min(values_)).field("max", std::ranges::max(values_));
  json.field("runs", values_.size()).end_object();
}

// The Mann-Whitney U test, by its normal approximation. Ignoring ties errs towards "no".
bool Sample::differs_from(const Sample& other) const {
  constexpr double kTwoSided5Percent = 1.96;
  std::vector<double> theirs = other.values_;
  std::ranges::sort(theirs);
  double wins = 0;
  for (const double value : values_) {
    const auto [low, high] = std::equal_range(theirs.begin(), theirs.end(), value);
    wins += static_cast<double>(low - theirs.begin()) + static_cast<double>(high - low) / 2;
  }
  const auto n = static_cast<double>(values_.size());
  const auto m = static_cast<double>(theirs.size());
  return std::abs(wins - n * m / 2) - 0.5 > kTwoSided5Percent * std::sqrt(n * m * (n + m + 1) / 12);
}

std::vector<Repetitions> repetitions_among(const RunRecords& runs) {
  std::map<std::tuple<std::string, std::size_t, std::string>, Repetitions> groups;
  for (const RunRecord& run : runs) {
    if (run.figures.is_skipped) continue;
    const auto group = groups.try_emplace({run.path, run.variant, run.scenario},
                                          Repetitions{run.path, run.scenario, run.varied});
    add_run(run, group.first->second);
  }
  std::vector<Repetitions> all;
  all.reserve(groups.size());
  for (auto& [key, same] : groups)
    all.push_back(std::move(same));
  return all;
}

Comparison comparison_of(const RunRecords& runs) {
  std::vector<Repetitions> all = repetitions_among(runs);
  std::erase_if(all, [](const Repetitions& one) {
    return one.varied.empty() && (one.runs < 2 || one.outage.empty());
  });
  if (all.empty()) return {};
  Comparison table{{{heading_of_labels(all), "verdicts"}}, {}};
  for (const Column& column : kComparedColumns) {
    table.rows.front().emplace_back(column.heading);
    table.figures.emplace_back(column.heading);
  }
  bool has_changes = false;
  const Repetitions* first = nullptr;  // of the same scenario
  for (const Repetitions& one : all) {
    table.settings.push_back(setting_of(one, label_of(one, all)));
    table.rows.push_back(figures_of(one, table.settings.back()));
    if (one.runs > 1) table.rows.push_back(worst_of(one));
    if (first == nullptr || first->path != one.path) {
      first = &one;
    } else if (std::min(one.runs, first->runs) >= kRunsForDifference) {
      table.rows.push_back(changes_of(one, *first));
      has_changes = true;
    }
  }
  table.notes = notes_on(all, has_changes);
  return table;
}

std::string text_of(const Comparison& comparison) {
  if (comparison.rows.empty()) return {};
  std::vector<std::size_t> widths(comparison.rows.front().size());
  for (const std::vector<std::string>& row : comparison.rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], report::columns_of(report::printable(row[i])));
  }
  const std::size_t of_figures =
      std::reduce(widths.begin() + 1, widths.end()) + 2 * (widths.size() - 1);
  widths[0] = std::min(widths[0], report::kPageWidth - std::min(of_figures, report::kPageWidth));
  std::string text;
  for (const std::vector<std::string>& row : comparison.rows) {
    // A label must stay whole to tell its row from the others.
    const std::string label = report::printable(row[0]);
    const bool fits = report::columns_of(label) <= widths[0];
    text += (fits ? "" : report::indented(label, 0)) + report::padded(fits ? label : "", widths[0]);
    for (std::size_t i = 1; i < row.size(); ++i)
      text += std::string(2 + widths[i] - report::columns_of(row[i]), ' ') + row[i];
    text += '\n';
  }
  return text + report::indented(fmt::format("{}", fmt::join(comparison.notes, " ")), 0);
}

}  // namespace engine
