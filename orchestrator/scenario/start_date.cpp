// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/start_date.h"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::string_view kDefaultStartDate = "2000-01-01";
constexpr std::string_view kDateShape = "0000-00-00T00:00:00Z";
constexpr std::size_t kDayLength = 10;
// Clock faults move the clock in both directions, and nanoseconds since 1970 overflow in 2262.
constexpr int kMinStartYear = 1980;
constexpr int kMaxStartYear = 2099;

bool has_shape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text, shape, [](char given, char wanted) {
    return wanted == '0' ? given >= '0' && given <= '9' : given == wanted;
  });
}

}  // namespace

std::optional<Duration> parse_date(std::string_view text) {
  namespace chrono = std::chrono;
  const bool is_west = has_shape(text, "0000-00-00T00:00:00-00:00");
  if (!is_west && !has_shape(text, "0000-00-00T00:00:00+00:00") && !has_shape(text, kDateShape) &&
      !has_shape(text, kDateShape.substr(0, kDayLength)))
    return std::nullopt;
  const auto digits = [text](std::size_t at, std::size_t count) {
    return at < text.size() ? std::stoi(std::string(text.substr(at, count))) : 0;
  };
  const int year = digits(0, 4);
  const chrono::year_month_day day = chrono::year(year) / digits(5, 2) / digits(8, 2);
  const int hour = digits(11, 2);
  const int minute = digits(14, 2);
  const int second = digits(17, 2);
  if (!day.ok() || year < kMinStartYear || year > kMaxStartYear || hour > 23 || minute > 59 ||
      second > 59 || digits(20, 2) > 23 || digits(23, 2) > 59)
    return std::nullopt;
  const chrono::minutes offset(60 * digits(20, 2) + digits(23, 2));
  return chrono::sys_days(day).time_since_epoch() + chrono::hours(hour) + chrono::minutes(minute) +
         chrono::seconds(second) + (is_west ? offset : -offset);
}

std::string date_text(Duration since_1970) {
  namespace chrono = std::chrono;
  const auto days = chrono::floor<chrono::days>(since_1970);
  const chrono::year_month_day day{chrono::sys_days(days)};
  const chrono::hh_mm_ss time(since_1970 - days);
  return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}Z", int{day.year()}, unsigned{day.month()},
                     unsigned{day.day()}, time.hours().count(), time.minutes().count(),
                     time.seconds().count());
}

Value start_date_value(std::string& field) {
  Value value = text(field, kDateShape.size());
  value.expected = fmt::format(
      "now, or a date from {} to {} such as 2026-03-01 or "
      "2026-03-01T12:00:00Z",
      kMinStartYear, kMaxStartYear);
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar || (node.text != kStartNow && !parse_date(node.text)))
      return reading.refuse(node, expected);
    field = node.text;
  };
  value.sample = [](Sampler& sampler) {
    return sampler.edited(R"({"type": "string"})", [](Sampler& s) {
      return s.word({"2026-03-01", "1999-12-31T23:59:59Z"});
    });
  };
  return value;
}

std::string start_date_of(const Scenario& scenario) {
  if (!scenario.start_date.empty()) return scenario.start_date;
  for (const NodeKind* kind : kinds_of(scenario)) {
    if (!kind->start_date.empty()) return kind->start_date;
  }
  return {};
}

Duration wall_origin_of(const Scenario& scenario) {
  const std::string date = start_date_of(scenario);
  return parse_date(date.empty() ? kDefaultStartDate : date).value();
}

}  // namespace scenario
