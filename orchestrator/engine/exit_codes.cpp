// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/exit_codes.h"

#include <algorithm>
#include <iterator>

namespace engine {

int exit_code_of(checks::Verdict verdict) {
  switch (verdict) {
    case checks::Verdict::pass:
      return kPass;
    case checks::Verdict::fail:
      return kFail;
    default:
      return kUnknown;
  }
}

int worse(int a, int b) {
  constexpr int kFromBestToWorst[] = {kPass, kUnknown, kFail, kHarnessError};
  const auto rank = [&](int code) {  // codes that are not listed rank last
    return std::find(std::begin(kFromBestToWorst), std::end(kFromBestToWorst), code) -
           std::begin(kFromBestToWorst);
  };
  return rank(a) >= rank(b) ? a : b;
}

}  // namespace engine
