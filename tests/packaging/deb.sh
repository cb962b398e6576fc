#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: deb.sh BUILD_DIRECTORY
# Makes the Debian package, unpacks it, and uses it as a stranger without the checkout would.
set -euo pipefail
type -P dpkg-deb >/dev/null || { echo "SKIPPED: this machine has no dpkg"; exit 77; }
# shellcheck source=tests/packaging/stranger.sh
source "$(dirname "$0")/stranger.sh"
cpack --config "$1/CPackConfig.cmake" -B "$home/package" >/dev/null
dpkg-deb --field "$home"/package/*.deb Depends | grep -q libzmq
dpkg-deb --extract "$home"/package/*.deb "$home"
[[ -s $home/usr/share/doc/squall/docs/tutorial.md ]]
# Each page that the installed manual links to is installed too.
grep -roP --include='*.md' '\]\(\K[\w./-]+\.md' "$home/usr/share/doc/squall" |
  while IFS=: read -r page link; do ls "$(dirname "$page")/$link" >/dev/null; done

expect 0 'first_light' squall ls
expect 0 'PASS' squall run --simulate lab/basic_agree
expect 0 'PASS' squall run --simulate --kind squall-raft scenarios/first_light.yaml
expect 0 'first light .* pass' squall ls runs
expect 0 'leads|becomes leader' squall logs
expect 0 '2 seeds' squall soak --simulate --seeds 2
expect 4 'no_such_scenario' squall run no_such_scenario
expect 0 'reads the kind' env SPDLOG_LEVEL=info squall kinds squall-raft
# 2: the machine was too busy to judge times.
expect '0|2' 'starts "[^"]*/squall-node" as process' squall run first_light --log-level info
grep -qE 'PASS|UNKNOWN' <<<"$output"

printf 'version: 1\nname: wrong\nsteps: [{expect: {leader: two}}]\n' >wrong.yaml
expect 1 '^reproduce it: squall run' squall run --simulate wrong.yaml
expect 1 'FAIL' sh -c "$(sed -n 's/^reproduce it: //p' <<<"$output")"
