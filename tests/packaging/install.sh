#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: install.sh CMAKE BUILD_DIRECTORY PREFIX
# Installs squall in PREFIX and runs a scenario with the installed program.
set -euo pipefail
build=$(realpath "$2")
rm -rf "$3"
"$1" --install "$2" --prefix "$3" >/dev/null
cd "$3"
for file in bin/squall-node bin/squall-proxy bin/squall-client lib/squall/for_tests/squall \
  share/man/man1/squall.1 share/doc/squall/copyright \
  share/bash-completion/completions/squall share/zsh/vendor-completions/_squall; do
  [[ -s $file ]] || { echo "not installed: $file" >&2; exit 1; }
done
# A library outside the prefix comes from a package, and not from the compiler's folder or from a
# copy that hides the system's own.
for program in bin/*; do
  search_path=$(readelf --dynamic "$program" | sed -nE 's/.*R(UN)?PATH.*\[(.*)\]/\2/p')
  [[ ! $search_path || $search_path == "\$ORIGIN/../lib/squall/runtime" ]] ||
    { echo "$program looks for libraries in $search_path" >&2; exit 1; }
  type -P dpkg-query >/dev/null || continue
  for library in $(ldd "$program" | awk '/libstdc\+\+|libgcc_s/ {print $3}' | xargs -r realpath); do
    [[ $library == "$(pwd -P)"/* ]] ||
      [[ $(dpkg-query --search "$library" "${library#/usr}" 2>/dev/null) ]] ||
      { echo "$program loads $library, which is in no package" >&2; exit 1; }
  done
done
# A seed replays in both only if the client's loader searches the same folders.
diff <(readelf --dynamic bin/squall-client) <(readelf --dynamic "$build/bin/squall-client")
bin/squall run --simulate --keep never --out runs share/squall/scenarios/first_light.yaml
