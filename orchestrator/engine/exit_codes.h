// SPDX-License-Identifier: Apache-2.0
// The exit codes of the program `squall`.
#pragma once

#include "orchestrator/policy/verdict.h"

namespace engine {

inline constexpr int kPass = 0;
inline constexpr int kFail = 1;
inline constexpr int kUnknown = 2;
inline constexpr int kHarnessError = 3;  // the environment failed, not the system under test
inline constexpr int kUsage = 4;         // bad arguments, scenario or history
inline constexpr int kNothingMatched = 5;
inline constexpr int kSignalled = 128;  // plus the number of the signal that interrupted squall

int exit_code_of(checks::Verdict verdict);

// The exit code of two runs together. From best to worst: pass, unknown, fail, harness error,
// interrupted.
int worse(int a, int b);

}  // namespace engine
