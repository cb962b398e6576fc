// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/clerk_calls.h"

#include <nlohmann/json.hpp>

namespace node {

std::string client_of_call(const std::string& message) {
  const nlohmann::json name =
      nlohmann::json::parse(message).at("body").value("operation", nlohmann::json());
  if (!name.is_string()) return {};
  const auto& operation = name.get_ref<const std::string&>();
  return operation.substr(0, operation.rfind('/'));
}

}  // namespace node
