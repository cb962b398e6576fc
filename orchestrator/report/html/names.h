// SPDX-License-Identifier: Apache-2.0
// Numbers a few texts from 0, in the order of their first use.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "proxy/wire/json.h"

namespace report {

class NameList {
 public:
  std::uint32_t number(const std::string& name) {
    const auto [at, is_new] = numbers_.try_emplace(name, static_cast<std::uint32_t>(names_.size()));
    if (is_new) names_.push_back(name);
    return at->second;
  }
  void write(proxy::JsonLine& json, std::string_view field) const {
    json.begin_array(field);
    for (const std::string& name : names_)
      json.element(name);
    json.end_array();
  }

 private:
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::vector<std::string> names_;
};

}  // namespace report
