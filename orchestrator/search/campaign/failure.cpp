// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failure.h"

#include <sstream>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace search {
namespace {

constexpr std::string_view kSignatureComment = "# Signature: ";

}  // namespace

std::string signature_comment(std::string_view signature) {
  return fmt::format("{}{}\n", kSignatureComment, report::printable(signature));
}

std::string find_signature(std::string_view file) {
  std::istringstream lines{std::string(file)};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(kSignatureComment)) return line.substr(kSignatureComment.size());
  }
  return {};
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
