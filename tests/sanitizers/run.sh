#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage, from the root of the sources: run.sh asan|tsan BUILD_DIR
# `ctest --preset asan` and `ctest --preset tsan` run more tests than the tier `all` has time for.
set -eu
build=$2
tests() { ctest --test-dir "$build" --output-on-failure --no-tests=error --parallel 2 "$@"; }
"$(dirname "$0")/build.sh" "$1" "$build"
if [ "$1" = asan ]; then
  tests -L quick
  tests -L suite -R '^scenario\.simulated\.(guide|production)|^soak\.(default|processes)'
  tests -C all -R '^scenario\.processes\.(sample|short)'
else
  # The code with threads: the disk of a node, the compressor, the judge that reads ahead of a busy
  # simulation, and the watchdog of a library.
  tests -R '^LogParts|^soak.processes|simulated.lab/kv_(basic|concurrent|speed)|WrongServers'
fi
