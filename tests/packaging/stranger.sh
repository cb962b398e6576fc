# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# For tests that act as an ordinary user in an empty folder. Sourcing this file changes to it.
home=$(mktemp -d)
trap 'rm -rf "$home"' EXIT
chmod 755 "$home"
mkdir -m 777 "$home/empty"
cd "$home/empty" || exit 1

as_stranger() {
  local drop=()
  ((EUID != 0)) || drop=(setpriv --reuid=65534 --regid=65534 --clear-groups)
  "${drop[@]}" env -i HOME="$home/empty" PATH="$home/usr/bin:/usr/bin:/bin" "$@"
}

# expect CODES PATTERN COMMAND...: the exit code and the output of the command match these.
expect() {
  local code=0
  output=$(as_stranger "${@:3}" 2>&1) || code=$?
  [[ $code =~ ^($1)$ ]] && grep -qE -- "$2" <<<"$output" && return
  printf '%s\n%s\nexit code %s; expected %s and /%s/\n' "${*:3}" "$output" "$code" "$1" "$2" >&2
  exit 1
}
