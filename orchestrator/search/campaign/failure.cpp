// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failure.h"

#include <sstream>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace search {
namespace {

constexpr std::string_view kSignatureComment = "# Signature: ";
constexpr std::string_view kRateComment = "# Rate: ";

std::string comment_after(std::string_view key, std::string_view file) {
  std::istringstream lines{std::string(file)};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(key)) return line.substr(key.size());
  }
  return {};
}

bool is_possible(const Rate& rate) {
  return rate.runs > 0 && rate.runs <= 1'000'000 && rate.failed <= rate.runs;
}

// A migration: up to 9c9e08b, a shrunk file had its rate only in a sentence.
std::optional<Rate> rate_in_old_file(std::string_view text) {
  constexpr std::string_view kStart = "fails in ";
  for (std::size_t at = text.find(kStart); at != text.npos; at = text.find(kStart, at + 1)) {
    std::istringstream words{std::string(text.substr(at + kStart.size(), 80))};
    Rate rate;
    std::string word;
    words >> rate.failed >> word >> rate.runs >> word;
    rate.simulated = word == "simulated";
    if (is_possible(rate) && text.substr(at).starts_with(rate_text(rate))) return rate;
  }
  return std::nullopt;
}

}  // namespace

std::string signature_comment(std::string_view signature) {
  return fmt::format("{}{}\n", kSignatureComment, report::printable(signature));
}

std::string find_signature(std::string_view file) {
  return comment_after(kSignatureComment, file);
}

std::string rate_comment(const Rate& rate) {
  if (rate.runs == 0) return {};
  return fmt::format("{}{}/{} {}\n", kRateComment, rate.failed, rate.runs,
                     rate.simulated ? "simulated" : "processes");
}

std::optional<Rate> find_rate(std::string_view file) {
  std::istringstream fields(comment_after(kRateComment, file));
  Rate rate;
  std::string cluster;
  if (char slash = 0; !(fields >> rate.failed >> slash >> rate.runs >> cluster))
    return rate_in_old_file(file);
  rate.simulated = cluster == "simulated";
  return is_possible(rate) ? std::optional(rate) : std::nullopt;
}

std::string rate_text(const Rate& rate) {
  return fmt::format("fails in {} of {} {}", rate.failed, rate.runs,
                     rate.simulated ? "simulated runs" : "runs on processes");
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
