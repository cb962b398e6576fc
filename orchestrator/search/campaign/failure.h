// SPDX-License-Identifier: Apache-2.0
// What a shrunk file says about its failure, and how many clean runs confirm a fix.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace search {

// The comment by which a shrunk file names its failure, with a newline.
std::string signature_comment(std::string_view signature);
// The signature in that comment, as printable text; empty if the file has none.
std::string find_signature(std::string_view file);

struct Rate {
  std::uint64_t failed = 0;
  std::uint64_t runs = 0;
  bool simulated = true;
  friend bool operator==(const Rate&, const Rate&) = default;
};

// "fails in 7 of 20 simulated runs", "fails in 2 of 3 runs on processes".
std::string rate_text(const Rate& rate);
// The comment with the fields of a rate, such as "# Rate: 7/20 simulated", and its reader.
std::string rate_comment(const Rate& rate);
std::optional<Rate> find_rate(std::string_view file);

// The fewest runs that all pass with a chance of at most 1% if the failure is still there. This
// allows for the error of the measured rate, by Laplace's rule of succession.
std::uint64_t clean_runs_needed(const Rate& rate);

}  // namespace search
