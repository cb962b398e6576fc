// SPDX-License-Identifier: Apache-2.0
// What squall-client is told at its start. The host fills in the placeholders of each word.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

namespace node::client {

struct Config {
  std::string keys{};                  // the kind's `client`, in JSON
  std::string default_port{};          // in JSON; empty: none
  std::string layout{};                // see encode_layout(); empty: the usual one
  std::string self{};                  // the node's number, with a layout
  std::string schema{};                // the compiled files of the key `proto`, in base64
  std::int64_t survey_time_scale = 0;  // 0: this is no survey
  std::vector<std::string> samples{};  // of replies, from the survey

  bool is_survey() const { return survey_time_scale > 0; }

  std::vector<std::string> words() const {
    std::vector all{keys, default_port, layout, self, schema, std::to_string(survey_time_scale)};
    all.append_range(samples);
    return all;
  }

  static Config of_words(const std::vector<std::string>& all) {
    constexpr std::ptrdiff_t kFixedWords = 6;
    if (std::ssize(all) < kFixedWords)
      throw std::runtime_error("squall starts this program itself");
    return {all[0],
            all[1],
            all[2],
            all[3],
            all[4],
            std::stoll(all[kFixedWords - 1]),
            {all.begin() + kFixedWords, all.end()}};
  }

  friend bool operator==(const Config&, const Config&) = default;
};

}  // namespace node::client
