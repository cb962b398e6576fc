// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/program_kinds.h"

#include <map>
#include <utility>

#include "orchestrator/scenario/values.h"
#include "proxy/wire/strings.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxProgramWordLength = 4096;

KindBuilder& kind_builder() {
  static KindBuilder builder;
  return builder;
}

// An argument may be empty, as in `redis-server --save ""`.
Value word_of_command(std::string& field, bool is_argument) {
  Value value = text(field, kMaxProgramWordLength);
  value.read = [is_argument, read = value.read](const YamlNode& node, Reading& reading) {
    if (!is_argument || !node.quoted || !node.text.empty()) read(node, reading);
  };
  return value;
}

}  // namespace

Value command_value(NodeKind::Words& field) {
  Value value = list<std::string>(field, "texts", [&field](std::string& one) {
    return word_of_command(one, field.size() > 1);
  });
  value.read = [read = value.read, expected = value.expected](const YamlNode& node,
                                                              Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar) return read(node, reading);
    reading.refuse(node, expected, ": a command is [program, argument, ...]");
  };
  return value;
}

std::string with_here(std::string word, const NodeKind& kind) {
  return squall::replaced(std::move(word), "{here}", kind.folder);
}

void program_fields(Form& f, ProgramKind& program) {
  f.optional("lockstep", flag(program.lockstep));
  f.optional("lockstep_command", command_value(program.lockstep_command));
  f.optional("hears_losses", flag(program.hears_losses));
  f.optional("clerks", command_value(program.clerks));
  if (!program.clerks.empty()) program.hears_losses = true;  // or a lost call would block forever
  f.optional("names_leader", flag(program.names_leader));
  f.optional("disk_faults", flag(program.has_disk));
  f.optional("promises", map("promises", [&program](Form& inside) {
               inside.optional("available", word(program.process.available, {"majority", "all"}));
             }));
  f.optional("build", command_value(program.build));
  f.optional("argument", text(program.argument, kMaxProgramWordLength));
  f.check(program.argument.empty() || !program.build.empty(), {"argument"},
          "only 'build' gets the argument");
}

void build_kinds_with(KindBuilder builder) {
  kind_builder() = std::move(builder);
}

bool may_execute_kinds() {
  return kind_builder() != nullptr;
}

squall::Result<std::string> built_keys(const NodeKind& kind, const std::string& argument) {
  if (kind.program().build.empty() || !may_execute_kinds() ||
      argument.empty() != kind.program().argument.empty())
    return std::string();
  NodeKind::Words command = kind.program().build;
  for (std::string& word : command)
    word = with_here(word, kind);
  if (!argument.empty()) command.push_back(argument);
  // All runs of one command test the same build, even if the source changes meanwhile.
  static std::map<NodeKind::Words, squall::Result<std::string>> done;
  if (!done.contains(command)) done.emplace(command, kind_builder()(command));
  return done.at(command);
}

}  // namespace scenario
