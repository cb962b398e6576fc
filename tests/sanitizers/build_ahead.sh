#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage, from the root of the sources: build_ahead.sh BUILD_DIR
# Tests on processes run one at a time and mostly wait. The instrumented builds use that idle time.
# They end with the caller, which is ctest. Their errors show when a test repeats the build.
set -eu
set -m # the job is a process group of its own
(
  set +m
  for preset in asan tsan fuzz; do
    nice -n 19 "$(dirname "$0")/build.sh" "$preset" "$1/$preset" || true
  done &
  tail --pid="$PPID" -f /dev/null
  kill 0
) >"$1/build_ahead.log" 2>&1 </dev/null &
