#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage, from the root of the sources: build.sh asan|tsan|fuzz BUILD_DIR
# Builds what the tier `all` needs of that preset, after any other call for that directory.
set -eu
mkdir -p "$2"
exec 9>"$2/.lock"
flock 9
cmake --preset "$1" -B "$2"
case $1 in
  asan) cmake --build "$2" ;;
  tsan) cmake --build "$2" --target squall squall-node squall-proxy unit_evidence ;;
  fuzz) cmake --build "$2" --target fuzz ;;
esac
