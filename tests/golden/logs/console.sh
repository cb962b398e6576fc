#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Runs the commands in the console blocks of a page, and compares their output with the page. They
# run in a folder that looks like the repository, after a simulated run of SCENARIO.
#   console.sh SQUALL PAGE [SCENARIO]
# SQUALL_REWRITE=1 writes the output into the page instead: read the difference like code. A block
# whose tools are not installed keeps its output, and the test then counts as skipped.
set -euo pipefail

program=$1
page=$2
scenario=${3-}
root=$(realpath "$(dirname "$0")/../../..")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

squall() { "$program" "$@"; }
lnav() { HOME=$folder XDG_CONFIG_HOME='' command lnav "$@"; }
ln -s "$program" "$root"/{docs,orchestrator,raft,scenarios,tests} .
export SQUALL_BUILD=${program%/bin/squall}
export COLUMNS=80  # the pages show a terminal
[[ ! $scenario ]] || squall run --simulate "$scenario" >run.txt || { cat run.txt; exit 1; }

without_time_and_commit() {
  sed -E '/^runs.* \(ended\)$/d' |  # `logs` says so on stderr each time
    sed -E 's/[0-9]{8}T[0-9]{6}Z(-[0-9]+)([-.][0-9]+)?/TIME\1/g; s/ +$//' |
    sed -E 's/(commit:?) ([0-9a-f]{12}|unknown)\S*/\1 COMMIT/' |
    sed -E 's, \S*/mutants/(\w+/bin/squall), build/mutants/\1,'
}

has_tools() {  # all programs that the block of commands on stdin starts
  local tool commands
  commands=$(grep -oE '^\$ .*')
  # The output is that of Debian 12's etcd, in the simulator. Its timestamps and leaders depend on
  # the machine's libraries, so a page must not quote them.
  if [[ $commands == *servers/etcd/* ]]; then
    [[ $(PATH=$PATH:$SQUALL_BUILD/programs/usr/bin etcd --version 2>&1) == *3.4.23* ]] &&
      [[ $(uname -m) == x86_64 ]] &&
      { unshare --user --net true || unshare --net true; } 2>/dev/null || return 1
  fi
  for tool in $(echo "$commands" | grep -owE 'sqlite3|lnav' | sort -u); do
    type -P "$tool" >/dev/null || return 1
  done
}

print_block() {
  local block=$1 line
  if ! has_tools <<<"$block"; then
    printf '%s' "$block"
    skipped=yes
    return
  fi
  while IFS= read -r line; do
    [[ $line == '$ '* ]] || continue
    printf '%s\n' "$line"
    eval "${line#\$ }" 2>&1 </dev/null | without_time_and_commit || true
  done <<<"$block"
}

block=''
inside=''
skipped=''
while IFS= read -r line; do
  if [[ $inside && $line == '```' ]]; then
    print_block "$block"
    inside=''
  elif [[ $inside ]]; then
    block+=$line$'\n'
    continue
  elif [[ $line == '```console' ]]; then
    inside=yes
    block=''
  fi
  printf '%s\n' "$line"
done <"$page" >page.md

if [[ ${SQUALL_REWRITE-} ]]; then
  cat page.md >"$page"
else
  diff -u "$page" page.md
  [[ ! $skipped ]] || { echo "SKIPPED: a block of the page needs a missing tool"; exit 77; }
fi
