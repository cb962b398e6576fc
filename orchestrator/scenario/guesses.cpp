// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/guesses.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/writer.h"

namespace scenario {
namespace {

constexpr std::string_view kStepMap = "a step";
constexpr std::string_view kFaultMap = "fault: ";

struct KeyAdvice {
  std::string_view map;  // the start of its name
  std::string_view keys;
  std::string_view text;
};

constexpr std::string_view kNoTimetable = "steps run in order, so put 'sleep: 2s' before this one";
constexpr KeyAdvice kKeyAdvice[] = {
    {kStepMap, "at after time", kNoTimetable},
    {kFaultMap, "at after start_at", kNoTimetable},
    {kFaultMap, "every interval times", "to repeat it, write repeat: {times: 3, steps: [...]}"},
    {kStepMap, "wait", "did you mean 'wait_for'? To wait for a time, write 'sleep: 1s'"},
    {"fault", "restart reboot bounce", "write {fault: kill, target: one, restart_after: 0ms}"},
    {"set", "key value", "'set' changes settings; write put: {key: x, value: a}"},
    {"the kind", "port ports", "write ready: {port: 2379}"},
    {"repeat", "every interval", "end its steps with 'sleep: 1s'"},
    {"the scenario", "duration length for",
     "a run lasts as long as its steps, such as 'sleep: 30s'; 'time_limit' is its upper bound"},
    {"workload", "duration length for",
     "clients work until the steps end, so add 'sleep: 30s' to those"},
    {"workload", "reads writes read_ratio write_ratio", "write mix: {read: 80, put: 20}"},
    {"expect", "linearizable consistent no_data_loss", "the 'checks' judge that in every run"},
};

const Listing& scenario_words() {
  static const Listing listing = all_words();
  return listing;
}

// For `kill: leader`.
std::string advice_on_fault_as_key(const std::string& key) {
  std::vector<std::string_view> words;
  for (const Word& word : scenario_words().words) {
    // A fault's own key, such as `latency`, stands beside the key that is wrong.
    if (word.map.starts_with(kFaultMap) && word.key == key && key != "isolate") return {};
  }
  for (const auto& [map, group] : scenario_words().shared) {
    const std::string_view fault = std::string_view(map).substr(map.find(' ') + 1);
    if (map.starts_with(kFaultMap) && !std::ranges::contains(words, fault)) words.push_back(fault);
  }
  const std::string fault = fmt::format("{}{}", kFaultMap, nearest(key, words));
  const auto& examples = examples_for(fault);
  return examples.empty() ? "" : "; a fault is written like " + write_inline(examples.front());
}

std::string listed_advice(std::string_view map, const std::string& key) {
  for (const KeyAdvice& advice : kKeyAdvice) {
    if (map.starts_with(advice.map) && is_among(key, advice.keys))
      return fmt::format("; {}", advice.text);
  }
  return {};
}

}  // namespace

std::string advice_on_key(std::string_view map, const std::string& key) {
  if (std::string advice = listed_advice(map, key); !advice.empty()) return advice;
  if (map != kStepMap) return {};
  return advice_on_fault_as_key(key) +
         (is_among(key, "pause delay suspend") ? ", and a wait like 'sleep: 1s'" : "");
}

std::string hint_on_key(std::string_view map, const std::string& key,
                        const std::vector<std::string_view>& known) {
  const auto is_known = [&](std::string_view word) { return std::ranges::contains(known, word); };
  if (is_known("restart_after") && is_among(key, "duration for downtime down_for"))
    return "; did you mean 'restart_after'?";
  if (std::string advice = listed_advice(map, key); !advice.empty()) return advice;
  std::string meant = did_you_mean(key, known);
  for (const Word& word : scenario_words().words) {
    if (meant.empty() && word.key == key && is_known(word.map))
      return fmt::format("; it belongs inside '{}'", word.map);
  }
  if (std::string advice = advice_on_key(map, key); !advice.empty()) return advice;
  constexpr std::size_t kMaxListed = 24;
  if (!meant.empty()) return meant;
  if (known.size() <= kMaxListed) return fmt::format("; the keys are {}", fmt::join(known, ", "));
  return fmt::format("; the nearest of its {} keys are {}", known.size(),
                     fmt::join(most_similar(key, known), ", "));
}

bool may_accompany(std::string_view group, std::string_view map, std::string_view key) {
  return std::ranges::any_of(scenario_words().words, [&](const Word& word) {
    const bool is_of_wait = map == "when" && word.map == "wait_for";
    return word.key == key &&
           (map == kStepMap || word.map == group || word.map == map || is_of_wait);
  });
}

std::string hint_on_bare_step(std::string_view map, const std::string& text) {
  if (map != kStepMap) return {};
  const std::string first = text.substr(0, text.find(' '));
  for (const Word& word : scenario_words().words) {
    if (word.map == "step actions" && word.key == first && !examples_for(first).empty())
      return fmt::format("; for example, {}: {}", first, write_inline(examples_for(first).front()));
  }
  const std::string advice = advice_on_key(map, first);
  return advice.empty() ? "; for example, sleep: 1s" : advice;
}

}  // namespace scenario
