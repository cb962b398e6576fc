// SPDX-License-Identifier: Apache-2.0
// Compares failures, and computes how many clean runs confirm a fix.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace search {

// The words of the first line, without nodes, numbers and values.
std::vector<std::string> rule_words_of(std::string_view message);
// The check and the first words of its message, without nodes, numbers and values. Failures with
// equal signatures broke the same rule.
std::string signature_of(std::string_view check, std::string_view message);

// How far the gravest of these faults goes: 0 without a fault, and the most for a damaged file.
unsigned gravity_of(const std::vector<std::string>& faults);
// Adds the kind of the gravest fault: "... [after power_loss]". So a failure that needs a grave
// fault hides none that came with milder ones. All kinds together would split a bug into as many
// signatures as there are combinations.
std::string with_faults(const std::string& signature, const std::vector<std::string>& faults);
// The signature without that addition.
std::string_view rule_of(std::string_view signature);
// The same. But one bug breaks the check of a set or a watch in several ways, depending on which
// client looks when. So such a signature is cut after its heading: "set: Lost write".
std::string_view anomaly_of(std::string_view signature);

struct Rate {
  std::uint64_t failed = 0;
  std::uint64_t runs = 0;
  bool simulated = true;
  friend bool operator==(const Rate&, const Rate&) = default;
};

// "fails in 7 of 20 simulated runs", "fails in 2 of 3 runs on processes".
std::string rate_text(const Rate& rate);
// The first such phrase in the text.
std::optional<Rate> find_rate(std::string_view text);

// The fewest runs that all pass with a chance of at most 1% if the failure is still there. This
// allows for the error of the measured rate, by Laplace's rule of succession.
std::uint64_t clean_runs_needed(const Rate& rate);

}  // namespace search
