#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs the whole lab suite at once on two processors. Runs may be unknown, but none may fail. A Raft
# that replies before its sync runs beside them, and must fail.
#   overloaded.sh BUILD
set -u
root=$(dirname "$0")/../..
out=$1/overloaded
mutant=$("$root/tests/mutants/gallery" --build "$1" build reply_before_sync) || exit 1
two=$(python3 -c 'import os; print(*sorted(os.sched_getaffinity(0))[:2], sep=",")')

taskset -c "$two" "$mutant" run "$root/scenarios/lab/unreliable_agree.yaml" --repeat 3 --quiet \
  --keep never --out "$out" >"$out.log" 2>&1 &
taskset -c "$two" "$1/bin/squall" run "$root/scenarios/lab" --jobs 64 --keep failed --out "$out"
correct=$?
wait $!
echo "The wrong Raft:"
tail -n 3 "$out.log"
[ "$(tail -n 3 "$out.log" | grep -c FAIL)" -eq 3 ] || exit 1
[ "$correct" -eq 0 ] || [ "$correct" -eq 2 ]
