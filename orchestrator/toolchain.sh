# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# Checks the versions of the tools that build and test squall. `./squall` and `.ci/run` source it.

# Each prints a version, or nothing if the program is missing or is another one.
gcc_version() {  # COMMAND, which may have arguments, as CXX may
  $1 -E -P -x c++ - 2>/dev/null <<<'__clang__ __GNUC__' | sed -n 's/^__clang__ //p'
}
cmake_version() { "$1" --version 2>/dev/null | sed -n 's/^cmake version //p'; }
node_version() { node --version 2>/dev/null | sed -n 's/^v//p'; }

is_at_least() { printf '%s\n' "$2" "$1" | sort --check=quiet --version-sort; }  # VERSION MINIMUM

# require_toolchain [node]: exits with 3 and one sentence unless all tools are new enough.
require_toolchain() {
  local compiler=${CXX:-c++} needed='' found=''
  require "$compiler" GCC 16 "$(gcc_version "$compiler")"
  require cmake CMake 4.4 "$(cmake_version cmake)"
  [[ ! ${1-} ]] || require node Node.js 26 "$(node_version)"
  [[ $needed ]] || return 0
  echo "squall: this needs $needed, but $found; docs/install.md#toolchain says what to install" >&2
  exit 3
}

require() {  # COMMAND NAME MINIMUM VERSION. It adds to its caller's `needed` and `found`.
  ! is_at_least "$4" "$3" || return 0
  local state="is not $2"
  [[ ! $4 ]] || state="is version $4"
  type -P "${1%% *}" >/dev/null || state="is not installed"
  needed+="${needed:+ and }$2 $3"
  found+="${found:+ and }$1 $state"
}

# has_older_toolchain BUILD: a build directory keeps the tools with which it was configured.
has_older_toolchain() {
  local cmake compiler
  cmake=$(sed -nE 's/^CMAKE_CACHE_(MAJOR|MINOR|PATCH)_VERSION:.*=//p' "$1/CMakeCache.txt" \
    2>/dev/null | paste -sd .)
  [[ $cmake ]] || return 1
  compiler=$(sed -n 's/^set(CMAKE_CXX_COMPILER_VERSION "\(.*\)")/\1/p' \
    "$1/CMakeFiles/$cmake"*/CMakeCXXCompiler.cmake 2>/dev/null)
  ! is_at_least "$cmake" 4.4 || ! is_at_least "$compiler" 16
}
