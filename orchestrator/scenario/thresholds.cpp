// SPDX-License-Identifier: Apache-2.0
// The key `thresholds`, and the notation of k6 for one threshold.
#include <algorithm>
#include <iterator>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/workloads.h"
#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using Statistic = Threshold::Statistic;

constexpr std::string_view kStatistics[] = {"p(N)", "avg", "min", "med", "max", "count", "rate"};
constexpr std::string_view kComparisons[] = {"<=", ">=", "<", ">"};
constexpr double kHighestLimit = 1e9;

void read_threshold(const YamlNode& node, Threshold& threshold, bool of_times, Reading& reading) {
  std::string whole = node.text;
  std::erase(whole, ' ');
  const std::size_t sign = whole.find_first_of("<>");
  const std::size_t limit = whole.find_first_not_of("<>=", sign);
  if (limit == whole.npos) {
    return reading.refuse(node, of_times ? "a threshold such as \"p(95) < 1s\""
                                         : "a threshold such as \"rate > 50\"");
  }
  const auto part = [&](std::size_t from, std::size_t to) {
    return YamlNode{
        .kind = YamlNode::Kind::scalar, .at = node.at, .text = whole.substr(from, to - from)};
  };
  const std::size_t errors = reading.errors.size();
  threshold = {.statistic = Statistic::percentile};
  if (whole.starts_with("p(") && whole[sign - 1] == ')') {
    percent(threshold.percentile).read(part(2, sign - 1), reading);
  } else {
    enumerator(threshold.statistic, kStatistics).read(part(0, sign), reading);
  }
  enumerator(threshold.comparison, kComparisons).read(part(sign, limit), reading);
  if (reading.errors.size() != errors) return;
  if (of_times ? threshold.statistic == Statistic::rate : threshold.is_duration()) {
    return reading.refuse(part(0, sign),
                          of_times ? "p(N), avg, min, med, max or count" : "rate or count");
  }
  if (threshold.is_duration()) {
    Duration time{};
    duration(time, {}, hours(24)).read(part(limit, whole.size()), reading);
    threshold.limit = static_cast<double>(time.count());
  } else {
    decimal(threshold.limit, 0, kHighestLimit).read(part(limit, whole.size()), reading);
    if (threshold.statistic == Statistic::rate) threshold.limit /= reading.time_scale;
  }
}

bool is_queue_name(std::string_view word) {
  return word.size() > 1 && word.starts_with('q') &&
         word.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

// "writes", "fetches of q1" or "q1".
void read_class(const YamlNode& node, const std::string& text, Threshold& threshold,
                Reading& reading) {
  const std::vector<std::string_view> classes = workloads::class_names();
  std::istringstream stream(text);
  const std::vector<std::string> words(std::istream_iterator<std::string>(stream), {});
  const bool has_class = !words.empty() && std::ranges::count(classes, words.front()) > 0;
  const bool has_queue = !words.empty() && is_queue_name(words.back());
  const bool is_one_name = words.size() == 1 && (has_class || has_queue);
  const bool is_class_of_queue = words.size() == 3 && has_class && words[1] == "of" && has_queue;
  if (is_one_name || is_class_of_queue) {
    if (has_class) threshold.of = words.front();
    if (has_queue) threshold.queue = words.back();
    return;
  }
  reading.fail(node.at,
               fmt::format("after 'for', write one of {}, or a queue: 'q1', 'fetches of q1'",
                           fmt::join(classes, ", ")));
}

void read_threshold_of_class(const YamlNode& node, Threshold& threshold, Reading& reading) {
  constexpr std::string_view kFor = " for ";
  const std::size_t at = node.text.find(kFor);
  YamlNode limit = node;
  limit.text = node.text.substr(0, at);
  read_threshold(limit, threshold, /*of_times=*/true, reading);
  if (at != std::string::npos)
    read_class(node, node.text.substr(at + kFor.size()), threshold, reading);
}

Value threshold_list(std::vector<Threshold>& field, bool of_times, bool has_class = false) {
  return list<Threshold>(field, "thresholds", [of_times, has_class](Threshold& threshold) {
    Value value{.expected = "a threshold"};
    value.read = [&threshold, of_times, has_class](const YamlNode& node, Reading& reading) {
      if (has_class) return read_threshold_of_class(node, threshold, reading);
      read_threshold(node, threshold, of_times, reading);
    };
    value.write = [&threshold] {
      return YamlNode{
          .kind = YamlNode::Kind::scalar, .text = threshold_text(threshold), .quoted = true};
    };
    value.sample = [](Sampler& sampler) {
      return sampler.edited(R"({"type": "string", "pattern": "^[a-z0-9(). ]+[<>]=? *[0-9]"})",
                            [](Sampler& s) {
                              return s.word({"p(99.9) < 5s", "avg<=2s", "min >= 1us", "med < 1s",
                                             "max < 1m", "count >= 0", "rate > 0.5"});
                            });
    };
    return value;
  });
}

}  // namespace

std::string threshold_text(const Threshold& threshold) {
  double limit = threshold.limit;
  double percentile = threshold.percentile;
  const std::string selector = threshold.of +
                               (threshold.of.empty() || threshold.queue.empty() ? "" : " of ") +
                               threshold.queue;
  return fmt::format("{} {} {}{}",
                     threshold.statistic == Statistic::percentile
                         ? fmt::format("p({})", percent(percentile).write()->text)
                         : std::string(kStatistics[static_cast<std::size_t>(threshold.statistic)]),
                     kComparisons[static_cast<std::size_t>(threshold.comparison)],
                     threshold.is_duration()
                         ? duration_text(Duration(static_cast<Duration::rep>(limit)))
                         : decimal(limit, 0, kHighestLimit).write()->text,
                     selector.empty() ? "" : " for " + selector);
}

Value thresholds_value(Thresholds& field) {
  Value value = map("thresholds", [&field](Form& f) {
    f.optional("election_duration", threshold_list(field.election_duration, /*of_times=*/true));
    f.optional("latency", threshold_list(field.latency, /*of_times=*/true, /*has_class=*/true));
    f.optional("throughput", threshold_list(field.throughput, /*of_times=*/false));
    f.optional("outage", threshold_list(field.outage, /*of_times=*/true, /*has_class=*/true));
    f.optional("availability_gap",
               threshold_list(field.availability_gap, /*of_times=*/true, /*has_class=*/true));
    f.needs("election_duration", can::kShowsRoles);
    f.needs("election_duration", can::kShowsElections);
    for (const char* key : {"latency", "throughput", "outage", "availability_gap"})
      f.needs(key, can::kRequests);
    f.optional("memory", resource_limits(field.memory, /*in_bytes=*/true));
    f.optional("descriptors", resource_limits(field.descriptors, /*in_bytes=*/false));
    f.optional("threads", resource_limits(field.threads, /*in_bytes=*/false));
    f.optional("disk", resource_limits(field.disk, /*in_bytes=*/true));
    f.optional("traffic", resource_limits(field.traffic, /*in_bytes=*/true));
  });
  value.write = [&field, write = value.write] {
    return field == Thresholds{} ? std::nullopt : write();
  };
  return value;
}

}  // namespace scenario
