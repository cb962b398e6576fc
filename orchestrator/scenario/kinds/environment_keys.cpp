// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cctype>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

Value variable_pattern(std::string& field) {
  constexpr std::size_t kMaxVariableLength = 255;
  const Value plain = text(field, kMaxVariableLength);
  return followed_by(plain, [&field](const YamlNode& node, Reading& reading) {
    const auto is_allowed = [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '_' || c == '*';
    };
    if (!std::ranges::all_of(field, is_allowed))
      reading.refuse(node, "the name of a variable, such as JAVA_HOME or MYDB_*");
  });
}

Value variable_patterns(NodeKind::Words& field) {
  return list<std::string>(field, "names", variable_pattern);
}

// Unlike other lists, it may be empty.
Value inherits_value(NodeKind::Words& field) {
  Value value{.expected = "a list of names"};
  value.read = [&field](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::sequence || !node.children.empty())
      variable_patterns(field).read(node, reading);
  };
  return value;
}

}  // namespace

void environment_fields(Form& f, ProcessTraits& process) {
  f.optional("inherits", inherits_value(process.inherits));
  f.optional("warns_about", variable_patterns(process.warns_about));
  f.optional("sysmon_doze", flag(process.sysmon_doze));
  f.optional("version_command", command_value(process.version_command));
  f.optional("stop_timeout", duration(process.stop_timeout, std::chrono::milliseconds(1),
                                      std::chrono::minutes(10)));
}

}  // namespace scenario
