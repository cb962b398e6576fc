// SPDX-License-Identifier: Apache-2.0
// The keys of the steps `run` and `recover`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxDeclaredNameLength = 64;

// A name under the key `plural` of the cluster's kind. `declared` returns that map.
template <class Declared>
Value declared_name(std::string& field, const char* plural, Declared declared) {
  Value value = text(field, kMaxDeclaredNameLength);
  value.read = [=, &field, read = value.read](const YamlNode& node, Reading& reading) {
    read(node, reading);
    const NodeKind& kind = kind_of(reading.cluster.settings);
    if (field.empty() || declared(kind).contains(field)) return;
    std::vector<std::string> names;
    for (const auto& [name, entry] : declared(kind))
      names.push_back(name);
    reading.fail_for_kind(node.at, fmt::format("'{}'", shown(field)), kind,
                          names.empty()
                              ? fmt::format("has no {}", plural)
                              : fmt::format("has the {} {}", plural, fmt::join(names, ", ")));
  };
  value.write = [&field, write = value.write] { return field.empty() ? std::nullopt : write(); };
  return value;
}

Value action_name(std::string& field) {
  return declared_name(field, "actions",
                       [](const NodeKind& kind) -> const auto& { return kind.server().actions; });
}

// `run: compact` is `run: {action: compact}`.
void run_fields(Form& f, RunStep& step) {
  const Value whole = map("run", [&step](Form& inside) {
    inside.optional("action", action_name(step.action));
    inside.optional("command", as_criterion(command_value(step.command)));
    inside.optional("target", maybe<Target>(step.target, target));
    inside.optional("timeout", as_criterion(duration(step.timeout, std::chrono::milliseconds(1),
                                                     std::chrono::hours(1))));
    inside.optional("may_fail", as_criterion(flag(step.may_fail)));
    if (step.asserts || !inside.writing())
      inside.optional("assert", as_criterion(flag(step.asserts)));
    inside.check(inside.has("action") != inside.has("command"), {"action", "command"},
                 "'run' needs either 'action' or 'command'");
    if (inside.reading() == nullptr || !inside.has("command")) return;
    const NodeKind& kind = kind_of(inside.reading()->cluster.settings);
    inside.check_kind(kind.speaks.is_binary(), "command", "'command'", "is not a server");
  });
  Value value = single_or_map(action_name(step.action), whole, "a map", [] { return true; });
  value.expected = "an action of the kind, or a map";
  value.list = whole.list;
  f.required("run", value);
}

void recover_fields(Form& f, RecoverStep& step) {
  f.required("recover", as_criterion(map("recover", [&step](Form& inside) {
               const auto recoveries = [](const NodeKind& kind) -> const auto& {
                 return kind.server().spec.recoveries;
               };
               inside.required("by", declared_name(step.by, "recoveries", recoveries));
               inside.optional("nodes", target(step.nodes));
               inside.optional("may_lose", flag(step.may_lose));
             })));
}

}  // namespace

std::vector<Alternative> operator_actions(Step& field) {
  return {alternative<RunStep>("run", field.action, run_fields),
          alternative<RecoverStep>("recover", field.action, recover_fields)};
}

}  // namespace scenario
