// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/pattern.h"

#include <regex.h>

namespace report {

struct Pattern::Compiled {
  Compiled(const std::string& text, int flags)
      : error(::regcomp(&expression, text.c_str(), REG_EXTENDED | REG_NOSUB | flags)) {}
  Compiled(const Compiled&) = delete;
  Compiled& operator=(const Compiled&) = delete;
  ~Compiled() {
    if (error == 0) ::regfree(&expression);
  }

  regex_t expression{};
  int error;
};

squall::Result<Pattern> Pattern::compile(const std::string& text, bool ignores_case) {
  auto compiled = std::make_shared<const Compiled>(text, ignores_case ? REG_ICASE : 0);
  if (compiled->error == 0) return Pattern(std::move(compiled));
  char reason[128];
  ::regerror(compiled->error, &compiled->expression, reason, sizeof reason);
  return squall::Error{reason};
}

bool Pattern::matches(const std::string& text) const {
  return ::regexec(&compiled_->expression, text.c_str(), 0, nullptr, 0) == 0;
}

}  // namespace report
