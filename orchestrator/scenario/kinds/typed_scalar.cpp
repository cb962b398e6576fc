// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/typed_scalar.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstdlib>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace scenario {
namespace {

std::string_view take_run_of(std::string_view characters, std::string_view& text,
                             std::size_t most = std::string_view::npos) {
  const std::string_view run = text.substr(0, std::min(most, text.find_first_not_of(characters)));
  text.remove_prefix(run.size());
  return run;
}

std::optional<std::string> json_of_decimal(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  std::string json = take_run_of("+-", text, 1) == "-" ? "-" : "";
  const std::string_view whole = take_run_of(kDigits, text);
  const bool has_point = !take_run_of(".", text, 1).empty();
  const std::string_view fraction = take_run_of(kDigits, text);
  if ((whole.empty() && fraction.empty()) || (whole.size() > 1 && whole.front() == '0'))
    return std::nullopt;
  json += whole.empty() ? "0" : whole;
  if (has_point) json += fmt::format(".{}", fraction.empty() ? "0" : fraction);
  const std::string_view exponent = text;
  if (!take_run_of("eE", text, 1).empty()) {
    take_run_of("+-", text, 1);
    if (take_run_of(kDigits, text).empty()) return std::nullopt;
  }
  return text.empty() ? std::optional(json.append(exponent)) : std::nullopt;
}

}  // namespace

std::optional<bool> plain_boolean(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

bool is_old_boolean(std::string_view text) {
  constexpr std::array<std::string_view, 12> kWords{"yes", "Yes", "YES", "no",  "No",  "NO",
                                                    "on",  "On",  "ON",  "off", "Off", "OFF"};
  return std::ranges::contains(kWords, text);
}

std::string advice_on_old_boolean(std::string_view text) {
  return fmt::format(R"('{0}' may be a boolean or a text: write true or false, or "{0}" in quotes)",
                     text);
}

std::optional<std::string> json_of_plain_scalar(std::string_view text) {
  constexpr int kOctal = 8;
  if (const std::optional<bool> flag = plain_boolean(text)) return *flag ? "true" : "false";
  if (!text.starts_with("0x") && !text.starts_with("0o")) return json_of_decimal(text);
  const auto number = squall::parse_number<std::uint64_t>(
      text.substr(2), text.starts_with("0x") ? squall::kHexadecimal : kOctal);
  return number ? std::optional(std::to_string(*number)) : std::nullopt;
}

bool is_beyond_json(std::string_view text) {
  constexpr std::array<std::string_view, 6> kWords{".inf", ".Inf", ".INF", ".nan", ".NaN", ".NAN"};
  if (const auto number = json_of_decimal(text))
    return std::isinf(std::strtod(number->c_str(), nullptr));
  take_run_of("+-", text, 1);
  return std::ranges::contains(kWords, text);
}

}  // namespace scenario
