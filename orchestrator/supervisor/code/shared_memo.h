// SPDX-License-Identifier: Apache-2.0
// Remembers results for this process and for all that it forks. Each run of a suite has a worker of
// its own, which would otherwise compile the same filter and search the same programs again.
#pragma once

#include <functional>
#include <string>

namespace supervisor {

// The key must name all that the result depends on. A result that finds no room is computed anew.
std::string memoized(const std::string& key, const std::function<std::string()>& compute);

}  // namespace supervisor
