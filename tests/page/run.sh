#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Tests the page: its bundle is up to date, its unit tests pass, and it works in headless browsers.
#   run.sh BUILD [PATTERN]     PATTERN chooses browser tests by their names
#   run.sh BUILD million       the benchmark: also fails if the page is too slow
# SQUALL_REWRITE=1 also writes the pictures in docs/pictures/.
set -euo pipefail
SQUALL_BUILD=$(realpath "$1")
export SQUALL_BUILD
here=$(dirname "$(realpath "$0")")
cd "$here/../../orchestrator/report/page"
[[ node_modules/.package-lock.json -nt package-lock.json ]] || npm ci --ignore-scripts --no-audit
npm test  # first, because npm refuses a Node.js that is too old
node build.mjs --check
export SQUALL_PAGE_TESTS=${2:-.}
node --test-name-pattern="$SQUALL_PAGE_TESTS" "$here/browser_test.mjs"
for browser in chromium firefox; do
  for file in controls server suite; do
    SQUALL_BROWSER=$browser node --test-name-pattern="$SQUALL_PAGE_TESTS" "$here/${file}_test.mjs"
  done
done
