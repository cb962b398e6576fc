#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# usage: manual.sh SQUALL
# The man page and the completions must name each command and option that --help lists.
set -euo pipefail
squall=$1
failed=0
complain() { printf '%s\n' "$*" >&2; failed=1; }

man=$("$squall" --man | sed 's/\\-/-/g')
bash_words=$("$squall" --completion-bash)
zsh_words=$("$squall" --completion-zsh)
eval "$bash_words"

# Prints what bash offers after the words of a command line.
complete_line() {
  COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMPREPLY=()
  _squall
  printf '%s\n' "${COMPREPLY[@]}"
}

commands=$("$squall" --help | sed -n '/^Commands:/,/^$/s/^  \([a-z][a-z-]*\) .*/\1/p')
[[ $(wc -w <<<"$commands") -ge 8 ]] || complain "--help lists too few commands: $commands"
for command in $commands; do
  grep -qx "\.SS squall $command" <<<"$man" || complain "man page: no section on $command"
  grep -qx "$command" <<<"$(complete_line squall '')" || complain "bash: no command $command"
  grep -q "^    '$command:" <<<"$zsh_words" || complain "zsh: no command $command"

  section=$(sed -n "/^\.SS squall $command\$/,/^\.S/p" <<<"$man" | tail -n +2)
  zsh_case=$(sed -n "/^    $command)\$/,/;;\$/p" <<<"$zsh_words")
  options=$("$squall" "$command" --help | grep -oE '^  (-[a-z],)?--[a-z-]+' |
    grep -oE -- '--[a-z-]+')
  [[ -n $options ]] || complain "$command --help lists no option"
  for option in $options; do
    grep -qF -- "\\fB$option\\fR" <<<"$section" || complain "man page: $command lacks $option"
    grep -qxF -- "$option" <<<"$(complete_line squall "$command" --)" ||
      complain "bash: $command lacks $option"
    grep -qF -- "'${option}[" <<<"$zsh_case" || complain "zsh: $command lacks $option"
  done
done

[[ $(complete_line squall run --unt) == --until-fail ]] || complain "bash does not complete --unt"
offers() {
  grep -qxF -- "$1" <<<"$(complete_line squall "${@:2}")" || complain "bash: no $1 after ${*:2}"
}
offers etcd run --kind ''
offers etcd soak --kind = et
offers etcd kinds ''
offers kill,pause soak --faults kill,pa
offers snapshots run --tag sna
offers partition explain par
offers first_light run fir
offers lab/backup run --simulate builtin : lab/ba
offers all run builtin :
[[ ! $(complete_line squall run --seed '') ]] || complain "bash offers values for --seed"
if type -P zsh >/dev/null; then zsh -n <<<"$zsh_words" || complain "zsh: syntax error"; fi
exit $failed
