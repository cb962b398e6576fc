// SPDX-License-Identifier: Apache-2.0
// An extended regular expression, as grep -E reads it.
#pragma once

#include <memory>
#include <string>

#include "proxy/wire/result.h"

namespace report {

class Pattern {
 public:
  // The error says why the text is not a regular expression.
  static squall::Result<Pattern> compile(const std::string& text, bool ignores_case);

  bool matches(const std::string& text) const;

 private:
  struct Compiled;
  explicit Pattern(std::shared_ptr<const Compiled> compiled) : compiled_(std::move(compiled)) {}
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace report
