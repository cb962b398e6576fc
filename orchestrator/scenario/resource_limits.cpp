// SPDX-License-Identifier: Apache-2.0
// The notation of a threshold on a resource: "max < 200MB".
#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr auto kSizeUnits = std::to_array<Name<std::int64_t>>({{"GB", 1'000'000'000},
                                                               {"GiB", 1 << 30},
                                                               {"MB", 1'000'000},
                                                               {"MiB", 1 << 20},
                                                               {"kB", 1000},
                                                               {"KiB", 1 << 10},
                                                               {"B", 1}});

std::optional<ResourceLimit> resource_limit_in(std::string text, bool in_bytes) {
  constexpr double kLargest = 1e15;
  std::erase(text, ' ');
  ResourceLimit limit{.is_of_growth = text.starts_with("growth<"), .is_in_bytes = in_bytes};
  if (!limit.is_of_growth && !text.starts_with("max<")) return std::nullopt;
  std::string_view rest = std::string_view(text).substr(text.find('<') + 1);
  limit.is_inclusive = rest.starts_with('=');
  if (limit.is_inclusive) rest.remove_prefix(1);
  double amount = -1;
  const char* end = std::from_chars(rest.begin(), rest.end(), amount, std::chars_format::fixed).ptr;
  if (in_bytes) {
    const auto* unit =
        std::ranges::find(kSizeUnits, std::string_view(end, rest.end()), &Name<std::int64_t>::word);
    if (unit == kSizeUnits.end()) return std::nullopt;
    amount = std::round(amount * static_cast<double>(unit->value));
  } else if (end != rest.end()) {
    return std::nullopt;
  }
  if (std::signbit(amount) || amount > kLargest || amount != std::round(amount))
    return std::nullopt;
  limit.amount = static_cast<std::int64_t>(amount);
  return limit;
}

}  // namespace

std::string threshold_text(const ResourceLimit& limit) {
  Name<std::int64_t> unit{"", 1};
  if (limit.is_in_bytes)
    unit =
        *std::ranges::find_if(kSizeUnits, [&](auto one) { return limit.amount % one.value == 0; });
  return fmt::format("{} {} {}{}", limit.is_of_growth ? "growth" : "max",
                     limit.is_inclusive ? "<=" : "<", limit.amount / unit.value, unit.word);
}

Value resource_limits(std::vector<ResourceLimit>& field, bool in_bytes) {
  return list<ResourceLimit>(field, "thresholds", [in_bytes](ResourceLimit& limit) {
    Value value{.expected = "a threshold"};
    value.read = [&limit, in_bytes](const YamlNode& node, Reading& reading) {
      const auto read = resource_limit_in(node.text, in_bytes);
      if (!read) {
        return reading.refuse(node, in_bytes
                                        ? R"(a threshold such as "max < 200MB" or "growth < 500kB")"
                                        : R"(a threshold such as "max < 200" or "growth < 20")");
      }
      limit = *read;
    };
    value.write = [&limit] {
      return YamlNode{
          .kind = YamlNode::Kind::scalar, .text = threshold_text(limit), .quoted = true};
    };
    value.sample = [in_bytes](Sampler& sampler) {
      return sampler.edited(R"({"type": "string", "pattern": "^ *(max|growth) *<=? *[0-9]"})",
                            [in_bytes](Sampler& s) {
                              return in_bytes ? s.word({"max < 1.5GB", "growth<=512MiB"})
                                              : s.word({"max <= 1000", "growth<200"});
                            });
    };
    return value;
  });
}

}  // namespace scenario
