// SPDX-License-Identifier: Apache-2.0
// Maps an exception that ends a node to the exit code of squall-node.
#pragma once

#include <exception>
#include <optional>
#include <stdexcept>

#include "node/protocol/exit_codes.h"

namespace node {

// The library or the program of a foreign kind ended by a fault of its own.
class KindCrashed : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

// Nothing if the exception is a bug in the program, for example a failed assertion. Such a node
// ends with SIGABRT.
std::optional<int> exit_code_after(const std::exception& error);

}  // namespace node
