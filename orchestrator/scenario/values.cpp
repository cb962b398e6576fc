// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/values.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/utf8.h"

namespace scenario {
namespace {

YamlNode plain(std::string text) {
  return {.kind = YamlNode::Kind::scalar, .text = std::move(text)};
}

bool all_digits(std::string_view text) {
  return !text.empty() &&
         std::all_of(text.begin(), text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

// Accepts "0" and "17", but not "017".
std::optional<std::uint64_t> whole(std::string_view text) {
  if (!all_digits(text) || (text.size() > 1 && text.front() == '0')) return std::nullopt;
  return squall::parse_number<std::uint64_t>(text);
}

std::optional<double> with_fraction(std::string_view text) {
  const std::size_t point = text.find('.');
  const bool fraction = point != text.npos && all_digits(text.substr(point + 1));
  if (!whole(text.substr(0, point)) || (point != text.npos && !fraction)) return std::nullopt;
  return squall::parse_number<double>(text);
}

// The shortest text that reads back as the same number, without an exponent.
std::string decimal_text(double n) {
  char buffer[400];
  const auto end = std::to_chars(buffer, buffer + sizeof buffer, n, std::chars_format::fixed).ptr;
  return {buffer, end};
}

// How to correct a value that looks like a number but is not accepted.
std::string number_hint(const YamlNode& node) {
  if (node.kind != YamlNode::Kind::scalar) return {};
  const std::string_view t = node.text;
  if (node.quoted) return ": remove the quotes";
  if (t.starts_with("0x") || t.starts_with("0b") || t.starts_with("0o")) {
    return ": write it in decimal";
  }
  if (t.size() > 1 && t.front() == '0' && all_digits(t)) return ": write it without leading zeros";
  if (t.find_first_of("eE") != t.npos && std::isdigit(static_cast<unsigned char>(t.front()))) {
    return ": write it without an exponent";
  }
  if (t.find('_') != t.npos || t.find(',') != t.npos) return ": write digits only";
  return {};
}

bool looks_like_probability(double percentage) {
  return percentage > 0 && percentage < 1;
}

struct Unit {
  std::string_view name;
  Duration::rep us;
};
constexpr Unit kUnits[] = {
    {"us", 1}, {"ms", 1'000}, {"s", 1'000'000}, {"m", 60'000'000}, {"h", 3'600'000'000}};

const Unit* unit_of(std::string_view name) {
  const auto* unit = std::find_if(std::begin(kUnits), std::end(kUnits),
                                  [&](const Unit& u) { return u.name == name; });
  return unit == std::end(kUnits) ? nullptr : unit;
}

}  // namespace

Value text(std::string& field, std::size_t longest) {
  Value value{.expected = fmt::format("a text of at most {} characters", longest)};
  value.read = [&field, longest, expected = value.expected](const YamlNode& node,
                                                            Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar || node.text.empty()) {
      return reading.refuse(node, expected);
    }
    const std::size_t characters = squall::count_characters(node.text);
    if (characters > longest) {
      return reading.fail(node.at, fmt::format("expected {}, found {}", expected, characters));
    }
    field = node.text;
  };
  value.write = [&field]() -> std::optional<YamlNode> {
    if (field.empty()) return std::nullopt;
    return YamlNode{.kind = YamlNode::Kind::scalar, .text = field, .quoted = true};
  };
  value.sample = [longest](Sampler& s) { return s.text(longest); };
  return value;
}

Value stored_text(std::string& field) {
  constexpr std::size_t kLongestValue = 16'000;
  Value value = text(field, kLongestValue);
  value.read = [&field, read = value.read](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::scalar && node.text.empty()) return field.clear();
    read(node, reading);
  };
  value.write = [&field] {
    return YamlNode{.kind = YamlNode::Kind::scalar, .text = field, .quoted = true};
  };
  return value;
}

Value single_or_map(const Value& single, const Value& whole, const std::string& keys,
                    const std::function<bool()>& is_whole) {
  Value value{.expected = fmt::format("{}, or {}", single.expected, keys)};
  value.read = [single, whole](const YamlNode& node, Reading& reading) {
    (node.kind == YamlNode::Kind::map ? whole : single).read(node, reading);
  };
  value.write = [single, whole, is_whole] { return (is_whole() ? whole : single).write(); };
  value.sample = [single, whole](Sampler& s) { return s.one_of({whole.sample, single.sample}); };
  return value;
}

Value expanded(const std::string& expected, std::string_view schema) {
  return {
      .expected = expected,
      .read = [](const YamlNode&, Reading&) {},
      .write = [] { return std::nullopt; },
      .sample =
          [schema](Sampler& s) { return s.edited(schema, [](Sampler&) { return YamlNode{}; }); }};
}

Value flag(bool& field) {
  Value value{.expected = "true or false"};
  value.read = [&field](const YamlNode& node, Reading& reading) {
    const bool scalar = node.kind == YamlNode::Kind::scalar && !node.quoted;
    if (!scalar || (node.text != "true" && node.text != "false")) {
      return reading.refuse(node, "true or false");
    }
    field = node.text == "true";
  };
  value.write = [&field] { return plain(field ? "true" : "false"); };
  value.sample = [](Sampler& s) { return s.word({"true", "false"}); };
  return value;
}

Value number(std::function<std::uint64_t()> get, std::function<void(std::uint64_t)> set,
             std::uint64_t least, std::uint64_t most) {
  Value value{.expected = least == most ? fmt::format("{}", least)
                                        : fmt::format("a number from {} to {}", least, most)};
  value.read = [set = std::move(set), least, most, expected = value.expected](const YamlNode& node,
                                                                              Reading& reading) {
    const bool scalar = node.kind == YamlNode::Kind::scalar && !node.quoted;
    const auto n = scalar ? whole(node.text) : std::nullopt;
    if (!n || *n < least || *n > most) return reading.refuse(node, expected, number_hint(node));
    set(*n);
  };
  value.write = [get = std::move(get)] { return plain(fmt::format("{}", get())); };
  value.sample = [least, most](Sampler& s) { return s.number(least, most); };
  return value;
}

const std::vector<Name<proxy::MessageType>>& message_names() {
  static const auto all = [] {
    std::vector<Name<proxy::MessageType>> names;
    for (std::size_t i = 1; i < proxy::kMessageTypes; ++i) {  // 0 is absent
      const auto type = static_cast<proxy::MessageType>(i);
      names.push_back({proxy::message_type_name(type), type});
    }
    return names;
  }();
  return all;
}

void count_fields(Form& f, std::string_view map, unsigned& at_least,
                  std::optional<unsigned>& at_most, std::initializer_list<std::string_view> keys,
                  bool has_other_limit) {
  constexpr std::uint64_t kMostCount = 1'000'000'000;
  f.optional("at_least", nonzero_number(at_least, 1, kMostCount));
  f.optional("at_most",
             maybe<unsigned>(at_most, [](unsigned& n) { return number(n, 0, kMostCount); }));
  f.check(at_least > 0 || at_most || has_other_limit, keys,
          fmt::format("{} needs 'at_least', 'at_most' or both", map));
  f.check(!at_most || at_least <= *at_most, {"at_least", "at_most"},
          "at_least is greater than at_most");
}

void check_within_cluster(Form& f, std::string_view key, unsigned nodes) {
  const Reading* reading = f.reading();
  const unsigned all = reading == nullptr ? kMaxNodes : reading->nodes;
  f.check(nodes <= all, {key},
          fmt::format("{} is {}, but the cluster has {} nodes", key, nodes, all));
}

Value decimal(double& field, double least, double most) {
  Value value{.expected = fmt::format("a decimal number from {} to {}", decimal_text(least),
                                      decimal_text(most))};
  value.read = [&field, least, most, expected = value.expected](const YamlNode& node,
                                                                Reading& reading) {
    const bool scalar = node.kind == YamlNode::Kind::scalar && !node.quoted;
    const auto n = scalar ? with_fraction(node.text) : std::nullopt;
    if (!n || *n < least || *n > most) return reading.refuse(node, expected, number_hint(node));
    field = *n;
  };
  value.write = [&field] { return plain(decimal_text(field)); };
  value.sample = [least, most](Sampler& s) { return s.decimal(least, most); };
  return value;
}

Value percent(double& field) {
  Value value = decimal(field, 0, 100);
  value.expected = "a percentage from 0 to 100";
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    const bool with_sign = node.text.ends_with('%');
    const std::string digits = node.text.substr(0, node.text.size() - (with_sign ? 1 : 0));
    // JSON can write the sign only in quotes.
    const auto n = with_sign || !node.quoted ? with_fraction(digits) : std::nullopt;
    if (!n || *n > 100) {
      return reading.refuse(node, expected,
                            with_sign && !n ? ": write it like 15% or 0.1%" : number_hint(node));
    }
    if (!with_sign && looks_like_probability(*n)) {
      return reading.refuse(node, expected,
                            fmt::format(": write {}%, or {}% if it is a probability", digits,
                                        decimal_text(std::round(*n * 1e14) / 1e12)));
    }
    field = *n;
  };
  value.write = [&field] {
    return plain(decimal_text(field) + (looks_like_probability(field) ? "%" : ""));
  };
  value.sample = [sample = value.sample](Sampler& s) {
    return s.edited(
        R"({"type": ["number", "string"], "minimum": 0, "maximum": 100, "pattern": "^[0-9.]+%$"})",
        sample);
  };
  return value;
}

squall::Result<Duration> parse_duration(const std::string& text, Duration least, Duration most) {
  if (text.find(' ') != text.npos) {
    std::string joined = text;
    joined.erase(std::remove(joined.begin(), joined.end(), ' '), joined.end());
    const auto meant = parse_duration(joined, least, most);
    return meant ? squall::Error{fmt::format("a duration has no spaces: write {}", joined)} : meant;
  }
  if (text.starts_with('+'))
    return squall::Error{
        fmt::format("a duration has no plus sign: write {}", shown(text.substr(1)))};
  if (text.find_first_of("0123456789") == 0 &&
      (text.find('-') != text.npos || text.find("..") != text.npos))
    return squall::Error{fmt::format("expected a duration such as 250ms, found '{}'", shown(text))};
  const bool negative = least < Duration::zero() && text.starts_with('-');
  std::string_view rest = std::string_view(text).substr(negative ? 1 : 0);
  double us = 0;
  const Unit* last = nullptr;
  do {
    const std::string_view digits = rest.substr(0, rest.find_first_not_of("0123456789."));
    rest.remove_prefix(digits.size());
    const std::string_view unit_name = rest.substr(0, rest.find_first_of("0123456789."));
    rest.remove_prefix(unit_name.size());
    const auto amount = with_fraction(digits);
    if (!amount) {
      return squall::Error{
          fmt::format("expected a duration such as 250ms, found '{}'", shown(text))};
    }
    if (unit_name.empty()) {
      return squall::Error{fmt::format("a duration needs a unit: {}",
                                       *amount == 0 ? "0ms" : fmt::format("{}ms", digits))};
    }
    const Unit* unit = unit_of(unit_name);
    if (unit == nullptr) {
      return squall::Error{
          fmt::format("unknown unit '{}': a duration ends in us, ms, s, m or h", shown(unit_name))};
    }
    if (last != nullptr && unit->us >= last->us) {
      return squall::Error{fmt::format("'{}' must begin with its largest unit", shown(text))};
    }
    last = unit;
    us += *amount * static_cast<double>(unit->us);
  } while (!rest.empty());
  if (us > 9e15) return squall::Error{fmt::format("'{}' is too long", shown(text))};
  // The tolerance is above the rounding error of 1.1s and far below that of 0.5us.
  if (std::abs(us - std::round(us)) > 1e-3) {
    return squall::Error{fmt::format("'{}' is not a whole number of microseconds", shown(text))};
  }
  const Duration duration{std::llround(us) * (negative ? -1 : 1)};
  if (duration < least || duration > most) {
    return squall::Error{fmt::format("expected a duration from {} to {}, found '{}'",
                                     duration_text(least), duration_text(most), shown(text))};
  }
  return duration;
}

Value duration(Duration& field, Duration least, Duration most) {
  Value value{.expected = fmt::format("a duration from {} to {}", duration_text(least),
                                      duration_text(most))};
  value.read = [&field, least, most, expected = value.expected](const YamlNode& node,
                                                                Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar) return reading.refuse(node, expected);
    const squall::Result<Duration> duration = parse_duration(node.text, least, most);
    if (!duration) return reading.fail(node.at, duration.error());
    field = std::clamp(*duration * reading.time_scale, least, most);
  };
  value.write = [&field] { return plain(duration_text(field)); };
  value.sample = [least, most](Sampler& s) { return s.duration(least, most); };
  return value;
}

Value maybe_duration(std::optional<Duration>& field, Duration least, Duration most) {
  return maybe<Duration>(field, [=](Duration& given) { return duration(given, least, most); });
}

std::string duration_text(Duration duration) {
  const auto us = duration.count();
  if (us % 1'000 != 0) return fmt::format("{}us", us);
  if (us == 0 || us % 1'000'000 != 0) return fmt::format("{}ms", us / 1'000);
  if (us % 3'600'000'000 == 0) return fmt::format("{}h", us / 3'600'000'000);
  return fmt::format("{}s", us / 1'000'000);
}

namespace {

// A list of many lines would bury the wrong word, and the suggestion even sooner.
std::string for_an_error(const std::string& list, const std::vector<std::string_view>& words,
                         bool has_hint) {
  constexpr std::size_t kMaxListBeforeHint = 400;
  constexpr std::size_t kMaxList = 540;
  if (has_hint && list.size() > kMaxListBeforeHint) return "a known word";
  if (list.size() <= kMaxList) return list;
  return fmt::format("one of {} words such as '{}' (see docs/reference)", words.size(),
                     words.front());
}

}  // namespace

Value word(const std::vector<std::string_view>& words, std::function<std::size_t()> get,
           std::function<void(std::size_t)> set) {
  Value value{.expected = words.size() == 1 ? std::string(words.front())
                                            : fmt::format("one of {}", fmt::join(words, ", "))};
  value.read = [words, set = std::move(set), expected = value.expected](const YamlNode& node,
                                                                        Reading& reading) {
    const auto at = std::find(words.begin(), words.end(), node.text);
    if (node.kind != YamlNode::Kind::scalar || at == words.end()) {
      const std::string hint = did_you_mean(node.text, words);
      return reading.refuse(node, for_an_error(expected, words, !hint.empty()), hint);
    }
    set(static_cast<std::size_t>(at - words.begin()));
  };
  value.write = [words, get = std::move(get)] { return plain(std::string(words[get()])); };
  value.sample = [words](Sampler& s) { return s.word(words); };
  return value;
}

Value word(std::string& field, const std::vector<std::string_view>& words) {
  return word(
      words,
      [&field, words] {
        const auto at = std::find(words.begin(), words.end(), field);
        return static_cast<std::size_t>(std::min(at, words.end() - 1) - words.begin());
      },
      [&field, words](std::size_t i) { field = words[i]; });
}

}  // namespace scenario
