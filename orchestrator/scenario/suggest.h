// SPDX-License-Identifier: Apache-2.0
// Suggestions for unknown words.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scenario {

// Returns the candidate that corresponds to `word` in another tool, or the one with the most
// similar spelling. Empty if none is similar.
std::string_view nearest(std::string_view word, const std::vector<std::string_view>& candidates);

// Up to three candidates, by the similarity of their spelling, however small that is.
std::vector<std::string_view> most_similar(std::string_view word,
                                           std::vector<std::string_view> candidates);

// `words` are separated by spaces.
bool is_among(std::string_view word, std::string_view words);

// "; did you mean 'x'?", or an empty string.
std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& candidates);

}  // namespace scenario
