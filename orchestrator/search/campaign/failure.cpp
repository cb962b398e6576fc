// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failure.h"

#include <algorithm>
#include <cctype>
#include <sstream>

#include <fmt/format.h>

namespace search {

std::string signature_of(std::string_view check, std::string_view message) {
  constexpr unsigned kWords = 12;
  std::string signature = fmt::format("{}:", check);
  std::istringstream words{std::string(message.substr(0, message.find('\n')))};
  std::string word;
  for (unsigned taken = 0; taken < kWords && words >> word;) {
    if (word.find_first_of("0123456789\"") != word.npos || word == "and") continue;
    std::erase_if(word, [](unsigned char c) { return std::isalpha(c) == 0 && c != '_'; });
    // "1 entry" and "2 entries" differ by their numbers alone.
    if (word.ends_with("ies")) word = word.substr(0, word.size() - 3) + 'y';
    if (word.size() > 3 && word.ends_with('s')) word.pop_back();
    if (word.empty()) continue;
    signature += ' ' + word;
    ++taken;
  }
  return signature;
}

std::string rate_text(const Rate& rate) {
  return fmt::format("fails in {} of {} {}", rate.failed, rate.runs,
                     rate.simulated ? "simulated runs" : "runs on processes");
}

std::optional<Rate> find_rate(std::string_view text) {
  constexpr std::string_view kStart = "fails in ";
  for (std::size_t at = text.find(kStart); at != text.npos; at = text.find(kStart, at + 1)) {
    std::istringstream words{std::string(text.substr(at + kStart.size(), 80))};
    Rate rate;
    std::string word;
    words >> rate.failed >> word >> rate.runs >> word;
    rate.simulated = word == "simulated";
    const bool possible = rate.runs > 0 && rate.runs <= 1'000'000 && rate.failed <= rate.runs;
    if (possible && text.substr(at).starts_with(rate_text(rate))) return rate;
  }
  return std::nullopt;
}

std::uint64_t clean_runs_needed(const Rate& rate) {
  std::uint64_t clean = 0;
  for (double chance = 1; chance > 0.01; ++clean) {
    chance *= static_cast<double>(rate.runs - rate.failed + clean + 1) /
              static_cast<double>(rate.runs + clean + 2);
  }
  return clean;
}

}  // namespace search
