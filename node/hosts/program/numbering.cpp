// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/numbering.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace node {
namespace {

// The last four digits stand for the part before the dot: c1 is 1, k1 is 2001, "probe" is 9000.
constexpr std::uint64_t kKeysAbove = 2'000;
constexpr std::uint64_t kWordsFrom = 9'000;
constexpr std::uint64_t kStems = 10'000;
constexpr std::array<std::string_view, 4> kStemWords{"probe", "final", "agree", "start"};
// The texts around the number in the values and keys of orchestrator/run/service_probe.cpp.
constexpr std::array<std::array<std::string_view, 2>, 2> kProbeForms{
    {{"p", ""}, {"squall_probe_n", "_value"}}};
constexpr std::uint64_t kProbesFrom = kWordsFrom + kStemWords.size();

}  // namespace

std::optional<std::uint64_t> number_of_name(std::string_view name) {
  if (name.empty()) return 0;
  for (std::size_t form = 0; form < kProbeForms.size(); ++form) {
    const std::string_view rest = name.substr(std::min(kProbeForms[form][0].size(), name.size()));
    const std::uint64_t number =
        kStems * squall::leading_number<std::uint64_t>(rest).value_or(0) + kProbesFrom + form;
    if (name_of_number(number) == name) return number;
  }
  const std::size_t dot = name.find('.');
  const auto word = std::find(kStemWords.begin(), kStemWords.end(), name.substr(0, dot));
  std::uint64_t number = word != kStemWords.end()
                             ? kWordsFrom + static_cast<std::uint64_t>(word - kStemWords.begin())
                             : squall::leading_number<std::uint64_t>(name.substr(1)).value_or(0) +
                                   (name[0] == 'k' ? kKeysAbove : 0);
  if (dot != name.npos)
    number += kStems * squall::leading_number<std::uint64_t>(name.substr(dot + 1)).value_or(0);
  if (name_of_number(number) != name) return std::nullopt;
  return number;
}

std::string name_of_number(std::uint64_t number) {
  if (number == 0) return {};
  const std::uint64_t stem = number % kStems;
  if (stem == 0 || stem >= kProbesFrom + kProbeForms.size()) return fmt::to_string(number);
  if (stem >= kProbesFrom) {
    const auto& [before, after] = kProbeForms[stem - kProbesFrom];
    return fmt::format("{}{}{}", before, number / kStems, after);
  }
  const std::string name = stem >= kWordsFrom  ? std::string(kStemWords[stem - kWordsFrom])
                           : stem > kKeysAbove ? fmt::format("k{}", stem - kKeysAbove)
                                               : fmt::format("c{}", stem);
  return number < kStems ? name : fmt::format("{}.{}", name, number / kStems);
}

}  // namespace node
