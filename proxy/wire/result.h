// SPDX-License-Identifier: Apache-2.0
// The one way in which squall's functions report an expected failure: a value, or one sentence that
// says why there is none. Bad input is an expected failure. A constructor that cannot finish and an
// environment that fails (a disk, a socket) throw instead.
//
//   Result<Rule> parse_rule(std::string_view text);
//   const Result<Rule> rule = parse_rule(text);
//   if (!rule) return Error{fmt::format("rule 3: {}", rule.error())};
//   add(*rule);
#pragma once

#include <expected>
#include <string>
#include <utility>

namespace squall {

// Its text has no full stop, and is ready to follow "squall: ".
using Error = std::unexpected<std::string>;

// Throws std::logic_error.
[[noreturn]] void throw_bad_access(const char* what);

// std::expected leaves an access to the wrong alternative undefined, and that must never reach a
// verdict. _GLIBCXX_ASSERTIONS would catch it too, but also checks every container.
template <class T>
struct [[nodiscard]] Result : std::expected<T, std::string> {
  using Unchecked = std::expected<T, std::string>;
  using Unchecked::Unchecked;

  decltype(auto) operator*(this auto&& self) {
    if (!self.has_value()) throw_bad_access(self.error().c_str());
    return std::forward<decltype(self)>(self).Unchecked::operator*();
  }
  auto* operator->(this auto&& self) { return &*self; }
  const std::string& error() const {
    if (this->has_value()) throw_bad_access("it has a value, and no error");
    return Unchecked::error();
  }
};

}  // namespace squall
