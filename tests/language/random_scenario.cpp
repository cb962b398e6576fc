// SPDX-License-Identifier: Apache-2.0
#include "tests/language/random_scenario.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "raft/random.h"

namespace scenario {
namespace {

// Short scenarios keep the values of these keys within narrower limits: others would make the run
// long, or leave the cluster no time for an election. Durations are in milliseconds.
struct Limits {
  std::string_view key;
  double least;
  double most;
};
constexpr Limits kShort[] = {
    {"nodes", 1, 6},
    {"clients", 1, 6},
    {"rate", 0.5, 150},
    {"keys", 1, 8},
    {"value_size", 0, 300},
    {"election_timeout", 60, 200},
    {"min", 60, 150},
    {"max", 150, 300},
    {"heartbeat_interval", 10, 50},
    {"snapshot_chunk_bytes", 64, 65'536},
    {"times", 1, 4},
    {"count", 1, 20},
    {"submit", 1, 20},
    {"parallel", 1, 4},
    {"attempts", 1, 3},
    {"log_index", 1, 40},
    {"term", 1, 5},
    {"per_event", 0, 5},
    {"latency", 0, 200},
    {"sleep", 50, 500},
    {"request_timeout", 1, 1500},
};
constexpr Limits kShortDuration{"", 0, 1500};
constexpr Limits kShortNumber{"", 0, 300};

YamlNode scalar(std::string text, bool quoted = false) {
  return {.kind = YamlNode::Kind::scalar, .text = std::move(text), .quoted = quoted};
}

class RandomSampler : public Sampler {
 public:
  RandomSampler(std::uint64_t seed, bool is_short) : random_(seed), is_short_(is_short) {
    reading_.nodes = drawn_.cluster.nodes;
  }

  // Nothing if the steps together break a rule that each one obeys.
  std::optional<Scenario> run() {
    YamlNode root = scenario_value(drawn_).sample(*this);
    for (YamlNode& part : root.children) {
      std::erase_if(part.children, [&part](const YamlNode& one) {
        const bool is_for_servers =
            one.key == "at" || one.key == "abandon" || one.key == "remote_drivers";
        return part.key == "workload" && is_for_servers;
      });
    }
    Reading reading{.file = "drawn.yaml"};
    Scenario scenario;
    scenario_value(scenario).read(root, reading);
    if (reading.errors.empty()) fit_to_kinds(root, scenario, reading);
    if (!reading.errors.empty()) return std::nullopt;
    // The default kind has only registers.
    if (scenario.workload && !scenario.workload->is_of_registers()) return std::nullopt;
    return scenario;
  }

  YamlNode text(std::size_t longest) override {
    // The writer must quote or escape some of these.
    static constexpr std::string_view kPieces[] = {
        "a",  "word", " ",    ", ", ": ",   " #",   "\"", "'",  "\\",   "\n",  "\t",  "é",  "日本",
        "[",  "]",    "{",    "}",  "- ",   "&x",   "*x", "!t", "null", "yes", "~",   "01", "1.5s",
        "%x", "@",    "\x01", ":",  "true", "\x7f", "|",  ">",  "?",    "=",   "🙂"};
    std::string result;
    const std::size_t length = 1 + below(std::min<std::size_t>(longest, 60));
    while (result.size() < length) {
      const std::string_view piece = kPieces[below(std::size(kPieces))];
      if (result.size() + piece.size() > longest) break;
      result += piece;
    }
    return scalar(result.empty() ? "x" : result, /*quoted=*/true);
  }

  YamlNode number(std::uint64_t least, std::uint64_t most) override {
    constexpr double kLargest = 9e18;  // for the conversion to an integer
    const double drawn = of_any_size(static_cast<double>(least), static_cast<double>(most), 1,  //
                                     kShortNumber);
    const auto whole = drawn > kLargest ? most : static_cast<std::uint64_t>(drawn);
    return scalar(fmt::format("{}", std::clamp(whole, least, most)));
  }

  YamlNode decimal(double least, double most) override {
    const auto [low, high] = within(least, most, 1, {"", least, most});
    return scalar(fmt::format("{:.3f}", low + (high - low) * fraction()));
  }

  YamlNode duration(Duration least, Duration most) override {
    constexpr double kMillisecond = 1000;
    const double drawn =
        of_any_size(std::max(0.0, static_cast<double>(least.count())),
                    static_cast<double>(most.count()), kMillisecond, kShortDuration);
    const bool is_negative = least < Duration::zero() && below(2) == 0;
    return scalar(duration_text(Duration(std::llround(is_negative ? -drawn : drawn))));
  }

  YamlNode word(const std::vector<std::string_view>& words) override {
    return scalar(std::string(words[below(words.size())]));
  }

  YamlNode node() override { return scalar(fmt::format("n{}", 1 + below(reading_.nodes))); }

  YamlNode new_id() override { return scalar(fmt::format("id_{}", ++ids_)); }

  YamlNode id(bool Reading::Id::*use) override {
    std::vector<std::string> known;
    for (const auto& [name, uses] : reading_.ids) {
      if (uses.*use) known.push_back(name);
    }
    return scalar(known.empty() ? "none" : known[below(known.size())]);
  }

  YamlNode list(const std::function<Value()>& next) override {
    const std::size_t length = 1 + below(depth_ == 1 ? 12 : 3);
    YamlNode items{.kind = YamlNode::Kind::sequence};
    for (std::size_t i = 0; i < length; ++i) {
      const Value value = next();
      if (auto item = accepted(value, [] {})) items.children.push_back(*std::move(item));
    }
    return items;
  }

  YamlNode map(const std::function<void(Form&)>& fields) override;

  YamlNode one_of(const std::vector<Sample>& alternatives) override {
    return alternatives[below(alternatives.size())](*this);
  }

  std::uint64_t below(std::uint64_t limit) { return random_.below(limit); }
  unsigned depth() const { return depth_; }

  // Draws the value of this key.
  YamlNode at(std::string_view key, const Value& value) {
    const bool is_end = (key == "min" || key == "max") && key_ != "election_timeout";
    const std::string_view outer = std::exchange(key_, is_end ? key_ : key);
    YamlNode drawn = depth_ == 1 ? of_the_scenario(value) : value.sample(*this);
    key_ = outer;
    return drawn;
  }

 private:
  // The keys of the scenario itself, such as `cluster`, are the context of all later ones. Each is
  // drawn until it fits.
  YamlNode of_the_scenario(const Value& value) {
    const Scenario before = drawn_;
    auto drawn = accepted(value, [&] { drawn_ = before; });
    if (!drawn) throw std::logic_error(fmt::format("no value found for '{}'", key_));
    return *std::move(drawn);
  }

  // Draws the value until the reader accepts it after everything before.
  std::optional<YamlNode> accepted(const Value& value, const std::function<void()>& reset) {
    constexpr int kAttempts = 1000;
    const Reading before = reading_;
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      reset();
      YamlNode drawn = value.sample(*this);
      reading_ = before;
      value.read(drawn, reading_);
      if (reading_.errors.empty()) return drawn;
      reading_ = before;
    }
    return std::nullopt;
  }

  double fraction() { return static_cast<double>(below(100'001)) / 100'000; }

  // Small values are as likely as large ones, and the limits are likely, too.
  double of_any_size(double least, double most, double unit, const Limits& usual) {
    const auto [low, high] = within(least, most, unit, usual);
    const std::uint64_t draw = below(16);
    if (draw < 2) return draw == 0 ? low : high;
    const double smallest = std::max(low, unit);
    return smallest * std::pow(std::max(high, smallest) / smallest, fraction());
  }

  // The range of the value that is drawn now. `unit` is the size of one unit of the limits.
  std::pair<double, double> within(double least, double most, double unit,
                                   const Limits& usual) const {
    if (!is_short_) return {least, most};
    const auto* own = std::find_if(std::begin(kShort), std::end(kShort),
                                   [&](const Limits& limits) { return limits.key == key_; });
    const Limits& limits = own == std::end(kShort) ? usual : *own;
    const double low = std::min(most, std::max(least, limits.least * unit));
    return {low, std::max(low, std::min(most, limits.most * unit))};
  }

  raft::Random random_;
  bool is_short_;
  Reading reading_{.file = "drawn.yaml"};
  Scenario drawn_;  // as far as it is drawn
  std::string_view key_;
  unsigned depth_ = 0;  // of maps
  unsigned ids_ = 0;
};

// Draws the keys of one map.
class RandomForm : public Form {
 public:
  explicit RandomForm(RandomSampler& sampler) : sampler_(sampler) {}

  void required(std::string_view key, const Value& value) override {
    YamlNode node = sampler_.at(key, value);
    node.key = key;
    map_.children.push_back(std::move(node));
  }
  void optional(std::string_view key, const Value& value) override {
    const bool needs_a_server = key == "tests" && sampler_.depth() == 1;
    const bool makes_several_scenarios = key == "parts" || key == "exhaustive";
    if (needs_a_server || makes_several_scenarios) return;
    // These keys skip a step, or are valid in few places.
    const bool is_rare = key == "weight" || key == "chance" || key == "only_if" || key == "unless";
    const bool is_drawn = sampler_.below(is_rare ? 16 : 4) == 0;
    if (is_drawn != (sampler_.depth() == 1)) required(key, value);
  }
  void one_key_of(std::string_view /*group*/,
                  const std::vector<Alternative>& alternatives) override {
    pick(alternatives).fields(*this, true);
  }
  void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) override {
    const Alternative& chosen = pick(alternatives);
    map_.children.push_back(scalar(std::string(chosen.word)));
    map_.children.back().key = key;
    chosen.fields(*this, true);
  }

  YamlNode release() { return std::move(map_); }

 private:
  // Lists of steps are not nested without end.
  const Alternative& pick(const std::vector<Alternative>& alternatives) {
    // One word stands for all faults, and `applied` needs the id of a `start` for one of its keys.
    for (const Alternative& one : alternatives) {
      if (one.word == "fault" && sampler_.below(3) == 0) return one;
      if ((one.word == "start" || one.word == "applied") && sampler_.below(6) == 0) return one;
    }
    constexpr unsigned kDeepest = 3;
    const Alternative& chosen = alternatives[sampler_.below(alternatives.size())];
    const std::set<std::string_view> blocks = {"repeat", "serial",   "parallel",
                                               "choose", "attempts", "for_each"};
    const bool is_too_deep = blocks.contains(chosen.word) && sampler_.depth() > kDeepest;
    return is_too_deep ? alternatives.front() : chosen;
  }

  RandomSampler& sampler_;
  YamlNode map_{.kind = YamlNode::Kind::map};
};

YamlNode RandomSampler::map(const std::function<void(Form&)>& fields) {
  ++depth_;
  RandomForm form(*this);
  fields(form);
  --depth_;
  return form.release();
}

Scenario draw(std::uint64_t seed, bool is_short) {
  constexpr int kAttempts = 1000;
  raft::Random seeds(seed);
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    if (auto scenario = RandomSampler(seed, is_short).run()) return *std::move(scenario);
    seed = seeds.next();
  }
  throw std::logic_error("no scenario obeys all rules");
}

}  // namespace

Scenario random_scenario(std::uint64_t seed) {
  return draw(seed, false);
}

Scenario random_short_scenario(std::uint64_t seed) {
  Scenario scenario = draw(seed, true);
  scenario.name = fmt::format("random {}", seed);
  scenario.description.clear();
  scenario.tags.clear();
  scenario.checks.clear();
  scenario.time_scale = 1;
  scenario.time_limit = std::chrono::seconds(15);
  scenario.finish.timeout = std::chrono::seconds(10);
  return scenario;
}

}  // namespace scenario
