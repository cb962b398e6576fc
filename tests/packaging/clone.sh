#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: clone.sh CHECKOUT [CMAKE_OPTION]
# Clones the last commit, and runs the README's first command in the clone without privileges. In
# a mount namespace the clone takes the place of the checkout, so that ccache has its objects. For
# the same reason it gets the option that CI gave the checkout's build.
set -euo pipefail
skip() { echo "SKIPPED: $1"; exit 77; }
git -C "$1" rev-parse HEAD &>/dev/null || skip "this is no clone of the repository"
unshare --map-root-user --mount true || skip "no user namespaces: see docs/install.md#permissions"
clone=$(mktemp -d)
trap 'rm -rf "$clone"' EXIT
git clone --quiet "file://$1" "$clone"

first_command() {
  mount --bind "$1" "$2" && cd "$2" || return
  [[ ! $3 ]] || cmake -G Ninja -B build "$3" || return
  unshare --map-user=65534 --map-group=65534 ./squall run scenarios/first_light.yaml
}
code=0
env -u SQUALL_BUILD -u CXX unshare --map-root-user --mount \
  bash -c "$(declare -f first_command); first_command \"\$@\"" bash "$clone" "$1" "${2-}" || code=$?
# 2: the machine was too busy to judge times.
[[ $code == [02] && -s $clone/runs/latest/result.json ]]
