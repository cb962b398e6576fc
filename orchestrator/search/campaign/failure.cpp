// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failure.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>

#include <fmt/format.h>

#include "orchestrator/scenario/meaning.h"

namespace search {
namespace {

constexpr std::string_view kBeforeFaults = " [";

using Traits = squall::FaultTraits;
using Impact = squall::NodeImpact;

struct KindOfFault {
  std::string_view words;
  bool (*has)(std::string_view name, const Traits& traits);
};

// From the mildest to the gravest. A fault is of the last kind that has it.
constexpr std::array<KindOfFault, 10> kKindsOfFault = {{
    {"without faults", [](std::string_view, const Traits&) { return false; }},
    {"after network faults", [](std::string_view, const Traits&) { return true; }},
    {"after partition",
     [](std::string_view name, const Traits&) { return name == "partition" || name == "swizzle"; }},
    {"after pause or slowness", [](std::string_view, const Traits& t) { return t.holds_up(); }},
    {"after kill or terminate",
     [](std::string_view, const Traits& t) { return t.may_end_process(); }},
    {"after clock",
     [](std::string_view, const Traits& t) { return t.impact == Impact::wrong_clock; }},
    {"after disk_error or disk_full",
     [](std::string_view, const Traits& t) { return t.touches_disk() && t.may_end_process(); }},
    {"after power_loss", [](std::string_view name, const Traits&) { return name == "power_loss"; }},
    {"after wipe", [](std::string_view name, const Traits&) { return name == "wipe"; }},
    {"after corrupt_file",
     [](std::string_view name, const Traits&) { return name == "corrupt_file"; }},
}};

}  // namespace

std::vector<std::string> rule_words_of(std::string_view message) {
  std::vector<std::string> kept;
  std::istringstream words{std::string(message.substr(0, message.find('\n')))};
  for (std::string word; words >> word;) {
    if (word.find_first_of("0123456789\"") != word.npos || word == "and") continue;
    std::erase_if(word, [](unsigned char c) { return std::isalpha(c) == 0 && c != '_'; });
    // "1 entry" and "2 entries" differ by their numbers alone.
    if (word.ends_with("ies")) word = word.substr(0, word.size() - 3) + 'y';
    if (word.size() > 3 && word.ends_with('s')) word.pop_back();
    if (!word.empty()) kept.push_back(word);
  }
  return kept;
}

std::string signature_of(std::string_view check, std::string_view message) {
  constexpr std::size_t kWords = 12;
  std::vector<std::string> words = rule_words_of(message);
  words.resize(std::min(words.size(), kWords));
  std::string signature = fmt::format("{}:", check);
  for (const std::string& word : words)
    signature += ' ' + word;
  return signature;
}

unsigned gravity_of(const std::vector<std::string>& faults) {
  unsigned gravest = 0;
  for (const std::string& fault : faults) {
    const Traits traits = scenario::traits_of_fault(fault).value_or(squall::kOfMessages);
    for (unsigned gravity = gravest + 1; gravity < kKindsOfFault.size(); ++gravity) {
      if (kKindsOfFault[gravity].has(fault, traits)) gravest = gravity;
    }
  }
  return gravest;
}

std::string with_faults(const std::string& signature, const std::vector<std::string>& faults) {
  return fmt::format("{}{}{}]", signature, kBeforeFaults, kKindsOfFault[gravity_of(faults)].words);
}

std::string_view rule_of(std::string_view signature) {
  return signature.substr(0, signature.find(kBeforeFaults));
}

std::string_view anomaly_of(std::string_view signature) {
  constexpr int kWordsOfHeading = 2;
  const std::string_view rule = rule_of(signature);
  if (!rule.starts_with("set:") && !rule.starts_with("watch:")) return rule;
  std::size_t end = rule.find(' ');
  for (int word = 0; word < kWordsOfHeading && end != std::string_view::npos; ++word)
    end = rule.find(' ', end + 1);
  return rule.substr(0, end);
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
