#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage, from the root of the sources: clang_tidy.sh BUILD_DIR
# Runs clang-tidy on the programs' sources, in a unity build: the libraries' headers take most of
# its time. The static analyzer runs in its shallow mode: it follows only small functions.
set -eu
run=$(command -v run-clang-tidy-14 || command -v run-clang-tidy) || {
  echo "run-clang-tidy is not installed: apt-get install clang-tidy"
  exit 1
}
# The analyzer looks into included sources only if the including file has this word in its path.
commands=$1/UnifiedSource
cmake -S . -B "$commands" -DCMAKE_UNITY_BUILD=ON -DSQUALL_PCH=OFF -DSQUALL_TESTS=OFF >/dev/null
exec "$run" -quiet -p "$commands" -j "$(nproc)" -extra-arg=-Wno-unknown-warning-option \
  -extra-arg=-Xclang -extra-arg=-analyzer-config -extra-arg=-Xclang -extra-arg=mode=shallow \
  '^(?!.*/built_from\.cpp$)'  # only a build generates this file
