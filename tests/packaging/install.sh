#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: install.sh CMAKE BUILD_DIRECTORY PREFIX
# Installs squall in PREFIX and runs a scenario with the installed program.
set -euo pipefail
rm -rf "$3"
"$1" --install "$2" --prefix "$3" >/dev/null
cd "$3"
for file in bin/squall-node bin/squall-proxy bin/squall-client \
  share/man/man1/squall.1 share/doc/squall/copyright \
  share/bash-completion/completions/squall share/zsh/vendor-completions/_squall; do
  [[ -s $file ]] || { echo "not installed: $file" >&2; exit 1; }
done
bin/squall run --simulate --keep never --out runs share/squall/scenarios/first_light.yaml
