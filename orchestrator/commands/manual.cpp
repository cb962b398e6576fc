// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/manual.h"

#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/commands/completed_values.h"
#include "orchestrator/engine/output/run_again.h"

namespace commands {
namespace {

// Text for troff, which reads backslashes, hyphens, and a line that starts with a dot or a quote as
// commands.
std::string troff(std::string_view text) {
  std::string out;
  bool line_start = true;
  for (const char c : text) {
    if (line_start && (c == '.' || c == '\'')) out += "\\&";
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
    line_start = c == '\n';
  }
  return out;
}

std::string troff_options(const CommandHelp& command) {
  std::string out;
  for (const OptionHelp& option : command.options) {
    std::string names;
    for (const std::string& name : option.names)
      names += (names.empty() ? "\\fB" : ", \\fB") + troff(name) + "\\fR";
    if (!option.value.empty()) names += " \\fI" + troff(option.value) + "\\fR";
    out += ".TP\n" + names + '\n' + troff(option.text) + '\n';
  }
  return out;
}

std::string preformatted(const std::string& text) {
  return ".nf\n" + troff(text) + "\n.fi\n";
}

// All option names of the command, for bash.
std::string option_words(const CommandHelp& command) {
  std::string out;
  for (const OptionHelp& option : command.options) {
    if (option.positional()) continue;
    for (const std::string& name : option.names)
      out += (out.empty() ? "" : " ") + name;
  }
  return out;
}

// Text inside a specification for zsh's _arguments, where brackets and colons separate fields.
std::string zsh_field(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '[' || c == ']' || c == ':' || c == '\\') out += '\\';
    out += c;
  }
  return out;
}

// An array _squall_NAME for each list. Both shells read this form.
std::string value_arrays() {
  std::string out;
  for (const auto& [name, values] : completed_values()) {
    out += fmt::format("_squall_{}=(", name);
    for (const std::string& value : values)
      out += ' ' + engine::shell_quoted(value);
    out += " )\n";
  }
  return out;
}

// The cases for "COMMAND OPTION". An argument is the option `*`, which must come last.
std::string bash_value_cases(const CommandHelp& command) {
  std::string of_options;
  std::string of_argument;
  for (const OptionHelp& option : command.options) {
    const std::string list = list_of(command, option);
    if (option.positional() && !list.empty())
      of_argument = fmt::format("    '{} '*) list={} ;;\n", command.name, list);
    if (!option.value.empty())
      of_options +=
          fmt::format("    '{} {}') list={} ;;\n", command.name, option.names.back(), list);
  }
  return of_options + of_argument;
}

std::string zsh_options(const CommandHelp& command) {
  std::string out;
  std::string of_argument = "_files";
  for (const OptionHelp& option : command.options) {
    const std::string list = list_of(command, option);
    if (option.positional() && !list.empty()) of_argument = "{_squall_values " + list + '}';
    if (option.positional()) continue;
    const std::string action = !list.empty()           ? "{_squall_values " + list + '}'
                               : option.value == "DIR" ? "_files"
                                                       : " ";
    for (const std::string& name : option.names) {
      std::string spec = name + '[' + zsh_field(option.text) + ']';
      if (!option.value.empty()) spec += ':' + zsh_field(option.value) + ':' + action;
      out += " \\\n        " + engine::shell_quoted(spec);
    }
  }
  return out + " \\\n        " + engine::shell_quoted("*:file:" + of_argument);
}

}  // namespace

std::string man_page(const CommandHelp& program, const std::vector<CommandHelp>& commands,
                     const std::string& version) {
  std::string out = fmt::format(
      ".TH SQUALL 1 \"\" \"squall {}\" \"User Commands\"\n"
      ".SH NAME\nsquall \\- a cluster testbed for Raft\n"
      ".SH SYNOPSIS\n.B squall\n\\fICOMMAND\\fR [\\fIOPTION\\fR]... [\\fIARGUMENT\\fR]...\n"
      ".SH DESCRIPTION\n{}\n.SH OPTIONS\n{}.SH COMMANDS\n",
      troff(version), troff(program.text), troff_options(program));
  for (const CommandHelp& command : commands) {
    out += fmt::format(".SS squall {}\n{}\n{}", troff(command.name), troff(command.text),
                       troff_options(command));
    if (command.footer != program.footer) out += ".PP\n" + troff(command.footer) + '\n';
  }
  return out + ".SH EXIT STATUS\n" + preformatted(program.footer) +
         ".SH SEE ALSO\nThe manual begins at \\fIshare/doc/squall/docs/README.md\\fR, below the "
         "prefix of the installation.\n"
         ".SH LICENSE\nApache License, Version 2.0\n";
}

std::string bash_completion(const CommandHelp& program, const std::vector<CommandHelp>& commands) {
  std::string names = option_words(program);
  std::string cases;
  std::string value_cases;
  for (const CommandHelp& command : commands) {
    names += ' ' + command.name;
    value_cases += bash_value_cases(command);
    cases += fmt::format("    {}) words={} ;;\n", command.name,
                         engine::shell_quoted(option_words(command)));
  }
  // Without a match, `-o default` completes file names.
  return fmt::format(R"(# bash completion for squall
{}
_squall_values() {{
  local list=$1 typed=$2 kept=${{3-}} value
  local -n values=_squall_$list
  if [[ $typed == *,* ]]; then kept=${{typed%,*}}, typed=${{typed##*,}}; fi
  for value in "${{values[@]}}"; do
    # Scenarios complete folder by folder.
    if [[ $value == "$typed"* && ${{value#"$typed"}} != */* ]]; then COMPREPLY+=("$kept$value"); fi
  done
}}
_squall() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} command='' words='' list='' at=$COMP_CWORD files
  COMPREPLY=()
  if ((COMP_CWORD > 1)); then command=${{COMP_WORDS[1]}}; fi
  case $command in
    '') words={} ;;
{}  esac
  if [[ -z $command || $current == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
    return
  fi
  # bash makes a word of the = in --kind=etcd, and of the colon in builtin:all.
  if [[ $current == [=:] ]]; then
    current=''
  elif [[ ${{COMP_WORDS[at - 1]}} == [=:] ]]; then
    at=$((at - 1))
  fi
  case "$command ${{COMP_WORDS[at - 1]}}" in
{}  esac
  if [[ $list == scenarios && ${{COMP_WORDS[at - 1]}}${{COMP_WORDS[at]}} == builtin: ]]; then
    if [[ all == "$current"* ]]; then COMPREPLY=(all); fi
    _squall_values scenarios "$current"
  elif [[ -n $list && ${{COMP_WORDS[at]}} != : ]]; then
    _squall_values "$list" "$current"
    if [[ $list == scenarios && builtin:all == "$current"* ]]; then COMPREPLY+=(builtin:all); fi
    if [[ $list == scenarios || $list == kinds ]] && ((${{#COMPREPLY[@]}} > 0)); then
      mapfile -t files < <(compgen -f -- "$current")
      COMPREPLY+=("${{files[@]}}")
    fi
  fi
}}
complete -o default -F _squall squall
)",
                     value_arrays(), engine::shell_quoted(names), cases, value_cases);
}

std::string zsh_completion(const CommandHelp& program, const std::vector<CommandHelp>& commands) {
  std::string names;
  std::string cases;
  for (const CommandHelp& command : commands) {
    names += "    " + engine::shell_quoted(command.name + ':' + command.text) + '\n';
    cases += fmt::format("    {})\n      _arguments{} ;;\n", command.name, zsh_options(command));
  }
  return fmt::format(R"(#compdef squall
{}
_squall_values() {{
  compset -P '*,'
  if [[ $1 == scenarios ]] && compset -P 'builtin:'; then
    compadd all $_squall_scenarios
    return
  fi
  compadd -a _squall_$1
  if [[ $1 == scenarios ]]; then compadd builtin:all; fi
  if [[ $1 == scenarios || $1 == kinds ]]; then _files; fi
}}
_squall() {{
  local -a commands
  commands=(
{})
  if ((CURRENT == 2)); then
    if [[ $words[2] != -* ]]; then
      _describe command commands
    else
      _arguments{}
    fi
    return
  fi
  shift words
  ((CURRENT--))
  case $words[1] in
{}  esac
}}
_squall "$@"
)",
                     value_arrays(), names, zsh_options(program), cases);
}

}  // namespace commands
