// SPDX-License-Identifier: Apache-2.0
// What clients have seen in several runs of a scenario, side by side for its variants. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/suite_report.h"
#include "proxy/wire/json.h"

namespace engine {

class Sample {
 public:
  void add(double value, bool is_lower_bound = false) {
    values_.push_back(value);
    has_lower_bound_ = has_lower_bound_ || is_lower_bound;
  }
  bool has_lower_bound() const { return has_lower_bound_; }
  bool empty() const { return values_.empty(); }
  std::size_t size() const { return values_.size(); }
  // These need a value.
  double mean() const;
  double worst() const;
  double deviation() const;  // of the sample
  void write(proxy::JsonLine& json, std::string_view name) const;
  // Whether chance alone would part the two so far in fewer than 5 of 100 cases.
  bool differs_from(const Sample& other) const;

 private:
  std::vector<double> values_;
  bool has_lower_bound_ = false;
};

// The runs of one scenario with one variant.
struct Repetitions {
  std::string path;
  std::string scenario;
  std::vector<std::string> varied;
  std::size_t runs = 0;
  std::size_t failures = 0;                          // with the verdict `fail`
  std::vector<std::uint64_t> failed_seeds{};         // all that did not pass
  Sample seconds{}, messages{}, bytes{}, commits{};  // of those that passed
  bool shows_commits = false;
  // Of those that reached their end, whatever the verdict.
  Sample failover{}, outage{}, elections{}, median_latency{}, tail_latency{}, max_latency{};

  std::size_t passed() const { return runs - failed_seeds.size(); }
};
// By path, and then in the order of the variants.
std::vector<Repetitions> repetitions_among(const RunRecords& runs);

// The first row has the headings. Empty unless there are variants, or a scenario with a workload
// has run twice.
struct Comparison {
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> notes;

  // The same as numbers, for a plot.
  struct Value {
    std::optional<double> mean{};  // nothing if no run has the figure
    double deviation = 0;
    std::string text{};  // its cell
  };
  struct Setting {
    std::string label;
    std::size_t runs = 0;
    std::size_t failures = 0;
    std::size_t unfinished = 0;   // runs that the figures leave out
    std::vector<Value> values{};  // one for each of `figures`
  };
  std::vector<std::string> figures{};  // their headings
  std::vector<Setting> settings{};
};
Comparison comparison_of(const RunRecords& runs);
std::string text_of(const Comparison& comparison);

}  // namespace engine
