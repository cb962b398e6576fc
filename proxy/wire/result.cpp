// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/result.h"

#include <stdexcept>

namespace squall {

void throw_bad_access(const char* what) {
  throw std::logic_error(std::string("a result was used without a check: ") + what);
}

}  // namespace squall
