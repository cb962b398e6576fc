// SPDX-License-Identifier: Apache-2.0
// A std::variant whose copy, move and destruction are compiled once. Inline, they cost every unit
// some hundred template instantiations for each large variant.
//
// Exactly one source file includes outlined_members.h and says:
//   template struct proxy::Outlined<Condition::Variant>;
#pragma once

namespace proxy {

template <class V>
struct Outlined : V {
  using Variant = V;
  using V::V;

  Outlined();
  Outlined(const Outlined& other);
  Outlined(Outlined&& other) noexcept;
  Outlined& operator=(const Outlined& other);
  Outlined& operator=(Outlined&& other) noexcept;
  ~Outlined();
};

}  // namespace proxy
