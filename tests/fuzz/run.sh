#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage, from the root of the sources: run.sh BUILD_DIR
# Builds the preset fuzz in BUILD_DIR and runs each target for twenty seconds.
set -eu
tests/sanitizers/build.sh fuzz "$1"
ctest --test-dir "$1" -C all -R '^fuzz_' --output-on-failure --no-tests=error --parallel 2
