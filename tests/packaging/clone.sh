#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: clone.sh CHECKOUT
# Clones the last commit, and runs the README's first command in the clone as a stranger would.
set -euo pipefail
git -C "$1" rev-parse HEAD &>/dev/null || exit 77
# shellcheck source=tests/packaging/stranger.sh
source "$(dirname "$0")/stranger.sh"
git clone --quiet "file://$1" squall
((EUID != 0)) || chown -R 65534:65534 squall
cd squall
# 2: the machine was too busy to judge times.
expect '0|2' 'PASS|UNKNOWN' ./squall run scenarios/first_light.yaml
