#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# usage: run.sh asan|asan_on_processes|asan_units|tsan|tsan_on_processes|fuzz BUILD_DIR
# `ctest --preset asan` and `ctest --preset tsan` run more tests than these.
set -eu
preset=${1%%_*}
build=$(realpath "$2")/$preset
cd "$(dirname "$0")/../.."
unset SQUALL_SLOTS_PER_CORE

build() {
  cmake --preset "$preset" -B "$build" >/dev/null
  cmake --build "$build" --parallel "$(nproc)" --target "$@"
}
tests() {
  ctest --test-dir "$build" -C all --parallel "$(nproc)" --output-on-failure --no-tests=error "$@"
}

case $1 in
  asan_units)
    build suite_programs
    tests -L quick
    ;;
  asan)
    build squall
    folders='disks|history|kinds|page'
    tests -R "^(scenario\.simulated|soak\.default|golden\.(logs|commands)|$folders)" \
      -E '\.(lab|blackbox)/|surroundings|Play'
    ;;
  asan_on_processes)
    # With this check, a node takes longer than an election timeout to parse a value of 1 MB. The
    # simulated runs keep it.
    export ASAN_OPTIONS="${ASAN_OPTIONS:+$ASAN_OPTIONS:}detect_stack_use_after_return=0"
    build squall
    tests -R '^(scenario\.processes\.(sample|short)|soak\.processes)'
    ;;
  tsan)
    # The code with threads: the compressor, the judge that reads ahead of a busy simulation, and
    # the watchdog of a library. On processes, the disk of a node.
    build squall unit_evidence
    tests -R 'LogParts|simulated.lab/kv_(basic|concurrent|speed)|WrongServers'
    ;;
  tsan_on_processes)
    build squall
    tests -R '^soak\.processes'
    ;;
  fuzz)
    build fuzz
    tests -R '^fuzz\.'
    ;;
  *) exit 2 ;;
esac
