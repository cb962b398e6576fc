// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/variants.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace engine {
namespace {

constexpr std::size_t kMaxVariants = 1000;

// A comma within YAML's brackets or quotes belongs to a value, as do those of a kind's options.
std::vector<std::string> values_in(std::string_view text, bool is_kind) {
  std::vector<std::string> values(1);
  int depth = 0;
  char quote = 0;
  bool is_escaped = false;
  for (const char c : text) {
    if (quote != 0) {
      if (c == quote && !is_escaped) quote = 0;
      is_escaped = !is_escaped && c == '\\' && quote == '"';
    } else if (c == ',' && depth == 0) {
      values.emplace_back();
      continue;
    } else if (c == ' ' && values.back().empty()) {
      continue;
    } else if ((c == '"' || c == '\'') && (depth > 0 || values.back().empty())) {
      quote = c;
    } else if (c == '[' || c == '{' || (c == ':' && is_kind)) {
      ++depth;
    } else if (c == ']' || c == '}') {
      --depth;
    }
    values.back() += c;
  }
  return values;
}

}  // namespace

squall::Result<std::vector<Variant>> variants_of(const std::vector<std::string>& overrides) {
  std::vector<Variant> variants(1);
  for (const std::string& text : overrides) {
    const std::string name = text.substr(0, text.find('=') + 1);
    const std::vector<std::string> values =
        values_in(std::string_view(text).substr(name.size()), name == "cluster.kind=");
    const auto is_repeated = [&values](const auto& one) {
      return std::ranges::count(values, one) > 1;
    };
    if (std::ranges::any_of(values, is_repeated))
      return squall::Error{fmt::format("--set {}: a value is repeated\n", report::printable(text))};
    if (variants.size() * values.size() > kMaxVariants)
      return squall::Error{fmt::format("--set: the lists make over {} variants\n", kMaxVariants)};
    for (Variant& outer : std::exchange(variants, {})) {
      // The last --set of a name counts.
      const auto is_replaced = [&name](const std::string& one) { return one.starts_with(name); };
      if (!name.empty() && std::ranges::any_of(outer.varied, is_replaced)) {
        return squall::Error{
            fmt::format("--set {} replaces an earlier list\n", report::printable(text))};
      }
      for (const std::string& value : values) {
        variants.push_back(outer);
        variants.back().overrides.push_back(name + value);
        if (values.size() > 1) variants.back().varied.push_back(name + value);
      }
    }
  }
  return variants;
}

std::vector<std::string> settings_of(const Variant& variant) {
  std::vector<std::string> settings = variant.overrides;
  std::erase_if(settings, [&variant](const std::string& one) {
    return one.starts_with("cluster.kind=") && !std::ranges::contains(variant.varied, one);
  });
  return settings;
}

}  // namespace engine
