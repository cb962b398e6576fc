#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Builds the solution in the folder $1, and prints the keys of its kind.
set -eu
oldest=19
needs="The kind lab needs Go 1.$oldest or later on PATH."
if ! command -v go >/dev/null; then
  echo "$needs Debian's package is golang-go." >&2
  exit 1
fi
cd "$(dirname "$0")"
# Whatever the user's settings are, nothing is downloaded, and the programs run on this machine.
export GO111MODULE=on GOFLAGS=-mod=mod GOWORK=off GOPROXY=off GOSUMDB=off GOTOOLCHAIN=local
export GOOS='' GOARCH=''
minor=$(go version | sed -n 's/.* go1\.\([0-9]*\).*/\1/p')
if [ "${minor:-$oldest}" -lt "$oldest" ]; then
  echo "$needs The go there is 1.$minor." >&2
  exit 1
fi
if ! cache=$(go env GOCACHE) || ! mkdir -p "$cache" 2>/dev/null || [ "$cache" = off ]; then
  echo "Go has no folder for its cache: set HOME or GOCACHE." >&2
  exit 1
fi
# Without HOME, Go has no folder for modules, and then takes every folder for a part of it.
[ -n "$(go env GOMODCACHE)" ] || export GOPATH="$cache/no-modules"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 130' INT TERM
CGO_ENABLED=0 go build -buildvcs=false -ldflags='-s -w' -o "$folder/prepare" ./prepare
"$folder/prepare" "$1"
