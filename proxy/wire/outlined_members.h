// SPDX-License-Identifier: Apache-2.0
// The members of Outlined, for the source files that instantiate it.
#pragma once

#include "proxy/wire/outlined.h"

namespace proxy {

template <class V>
Outlined<V>::Outlined() = default;

template <class V>
Outlined<V>::Outlined(const Outlined& other) = default;

template <class V>
Outlined<V>::Outlined(Outlined&& other) noexcept = default;

template <class V>
Outlined<V>& Outlined<V>::operator=(const Outlined& other) = default;

template <class V>
Outlined<V>& Outlined<V>::operator=(Outlined&& other) noexcept = default;

template <class V>
Outlined<V>::~Outlined() = default;

}  // namespace proxy
