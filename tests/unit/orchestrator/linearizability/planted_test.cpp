// SPDX-License-Identifier: Apache-2.0
// For each format and model: a generated correct history passes, and with one wrong answer it
// never does.
#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "orchestrator/linearizability/check.h"
#include "raft/random.h"
#include "tests/unit/orchestrator/linearizability/random_etcd_report.h"
#include "tests/unit/orchestrator/linearizability/reading.h"

namespace linearizability {
namespace {

Verdict whole_verdict(const std::string& text) {
  const ReadHistory history = read(text, kAny);
  if (history.judgement)
    return history.judgement->anomalies.empty() ? Verdict::linearizable : Verdict::not_linearizable;
  if (history.anomaly) return Verdict::not_linearizable;
  const Verdict verdict = check(history.history).verdict;
  return verdict == Verdict::linearizable && !history.doubts.empty() ? Verdict::unknown : verdict;
}

// Tier: default.
TEST(Planted, a_correct_report_of_etcd_passes) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    const std::string text = random_etcd_report(seed, seed < 294 ? 120 : 4000, EtcdLie::none).text;
    ASSERT_EQ(whole_verdict(text), Verdict::linearizable) << seed;
  }
}

TEST(Planted, one_wrong_field_in_a_report_of_etcd_fails) {
  for (int lie = 1; lie <= static_cast<int>(EtcdLie::stale_revision); ++lie) {
    int planted = 0;
    for (std::uint64_t seed = 0; seed < 40; ++seed) {
      const RandomEtcdReport report = random_etcd_report(seed, 90, static_cast<EtcdLie>(lie));
      if (!report.lies) continue;
      ++planted;
      ASSERT_EQ(whole_verdict(report.text), Verdict::not_linearizable)
          << "lie " << lie << ", seed " << seed << '\n'
          << report.text;
    }
    EXPECT_GE(planted, 10) << "lie " << lie;
  }
}

TEST(Planted, a_replay_without_budget_has_a_doubt) {
  const std::string text = random_etcd_report(1, 120, EtcdLie::none).text;
  EXPECT_THAT(read(text, {.replay_budget = 0}).doubts,
              testing::ElementsAre(testing::HasSubstr("spent its budget")));
}

enum class Object : std::uint8_t { cas, keyed, versioned, counter, set, ids, lists };

struct PlantedEvent {
  int time = 0;
  int process = 0;
  std::string type;
  std::string function;
  std::string value;  // in EDN
};

// Clients of an atomic object. Every operation has a process of its own.
class PlantedHistory {
 public:
  PlantedHistory(Object object, std::uint64_t seed, bool lie) : object_(object), random_(seed) {
    constexpr int kOperations = 40;
    const int wrong = static_cast<int>(random_.between(10, kOperations - 1));
    for (int i = 0; i < kOperations; ++i) {
      // The wrong read overlaps nothing, and lacks the effect of the operation before it.
      alone_ = i == wrong || i == wrong - 1;
      now_ += alone_ || i == wrong + 1 ? 100 : 10;
      if (i == wrong - 1 || (!alone_ && random_.below(2) == 0)) {
        change(i);
      } else {
        observe(i, lie && i == wrong);
      }
    }
    std::stable_sort(events.begin(), events.end(),
                     [](const auto& a, const auto& b) { return a.time < b.time; });
  }

  std::vector<PlantedEvent> events;

 private:
  void add(int process, const char* function, const std::string& asked, const std::string& got,
           bool timeout) {
    events.push_back(
        {now_ - 1 - static_cast<int>(random_.below(20)), process, "invoke", function, asked});
    events.push_back({now_ + 1 + static_cast<int>(random_.below(20)), process,
                      timeout ? "info" : "ok", function, timeout ? asked : got});
  }
  std::string wrapped(const std::string& value, std::size_t version) const {
    if (object_ == Object::keyed) return fmt::format("[7 {}]", value);
    if (object_ != Object::versioned) return value;
    return fmt::format("[{} {}]", version == 0 ? "nil" : std::to_string(version), value);
  }

  void change(int process) {
    const bool timeout = !alone_ && random_.below(8) == 0;
    const std::string before = written_.empty() ? "" : written_.back();
    written_.push_back(std::to_string(process));
    std::string value = written_.back();
    if (object_ == Object::ids) return add(process, "generate", "nil", value, timeout);
    if (object_ == Object::counter) return add(process, "add", "1", "1", timeout);
    if (object_ == Object::set) return add(process, "add", value, value, timeout);
    if (object_ == Object::lists) {
      value = fmt::format("[[:append 7 {}]]", value);
      return add(process, "txn", value, value, timeout);
    }
    const bool swaps = !before.empty() && random_.below(2) == 0;
    if (swaps) value = fmt::format("[{} {}]", before, value);
    add(process, swaps ? "cas" : "write", wrapped(value, 0), wrapped(value, written_.size()),
        timeout);
  }

  void observe(int process, bool lie) {
    std::vector<std::string> seen = written_;
    if (object_ == Object::ids)
      return add(process, "generate", "nil", lie ? seen.back() : std::to_string(process), false);
    if (lie) seen.pop_back();
    // Operations of unknown outcome could make up for one missing add.
    if (object_ == Object::counter)
      return add(process, "read", "nil", lie ? "0" : std::to_string(seen.size()), false);
    const std::string all = fmt::format("[{}]", fmt::join(seen, " "));
    if (object_ == Object::set) return add(process, "read", "nil", all, false);
    if (object_ == Object::lists)
      return add(process, "txn", "[[:r 7 nil]]", fmt::format("[[:r 7 {}]]", all), false);
    // The same holds for a write of unknown outcome, so the lie is the initial value.
    const std::string value = lie || seen.empty() ? "nil" : seen.back();
    add(process, "read", wrapped("nil", 0), wrapped(value, lie ? 0 : seen.size()), false);
  }

  Object object_;
  raft::Random random_;
  std::vector<std::string> written_;
  int now_ = 100;
  bool alone_ = false;
};

std::string in_json(std::string value) {
  const std::map<std::string, std::string> words = {
      {"nil", "null"}, {":append", "\"append\""}, {":r", "\"r\""}, {" ", ","}};
  for (const auto& [edn, json] : words) {
    for (std::size_t at = value.find(edn); at != value.npos; at = value.find(edn, at + json.size()))
      value.replace(at, edn.size(), json);
  }
  return value;
}

// Index, process, type, function, value in EDN, value in JSON.
constexpr std::array kPlantedLayouts = {
    "{{:index {0}, :process {1}, :type :{2}, :f :{3}, :value {4}}}\n",
    R"({{"process":{1},"type":"{2}","f":"{3}","value":{5}}})"
    "\r\n\r\n",
    "[{1} :{2} :{3} {4}]\n",
    "{1}\t:{2}\t:{3}\t{4}\n",
    "lein test\nINFO [2020-01-01 10:00:00,000] jepsen worker {1} - jepsen.util "
    "{1}\t:{2}\t:{3}\t{4}\n",
    R"([10:00:00] ready)"
    "\n"
    R"(10:00:00 DEBUG {{"process":{1},"type":"{2}","f":"{3}","value":{5}}})"
    "\n",
};

std::string written_as(const std::vector<PlantedEvent>& events, std::size_t layout) {
  std::vector<std::string> lines;
  lines.reserve(events.size());
  for (const PlantedEvent& it : events) {
    lines.push_back(fmt::format(fmt::runtime(kPlantedLayouts.at(layout)), lines.size(), it.process,
                                it.type, it.function, it.value, in_json(it.value)));
  }
  if (layout == 0) std::reverse(lines.begin(), lines.end());  // the indexes give the order
  return fmt::format("{}{}", layout == 1 ? "\xEF\xBB\xBF" : "", fmt::join(lines, ""));
}

// Tier: default.
TEST(Planted, each_layout_and_model_passes_and_fails) {
  for (int object = 0; object <= static_cast<int>(Object::lists); ++object) {
    for (std::uint64_t seed = 0; seed < 20 * kPlantedLayouts.size(); ++seed) {
      for (const bool lie : {false, true}) {
        const PlantedHistory history(static_cast<Object>(object), seed, lie);
        const std::string text = written_as(history.events, seed % kPlantedLayouts.size());
        const Verdict verdict = whole_verdict(text);
        // Nobody may have seen the version of a cas of unknown outcome.
        if (!lie && verdict == Verdict::unknown && static_cast<Object>(object) == Object::versioned)
          continue;
        ASSERT_EQ(verdict, lie ? Verdict::not_linearizable : Verdict::linearizable) << text;
      }
    }
  }
}

}  // namespace
}  // namespace linearizability
