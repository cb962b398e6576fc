// SPDX-License-Identifier: Apache-2.0
#include <csignal>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxOperatorNameLength = 64;
constexpr std::size_t kMaxForbiddenLength = 400;
constexpr unsigned kMaxActionWeight = 1000;

bool is_operator_name(const std::string& name) {
  return !name.empty() && name.size() <= kMaxOperatorNameLength &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-") == std::string::npos;
}

// A map from names to maps. `entry` binds the one with a name, and `any` lists their keys.
Value by_name(const std::string& things, const std::function<Value(const std::string& name)>& entry,
              std::function<void(Listing&)> any) {
  const auto read_named = [entry](const YamlNode& one, Reading& reading) {
    if (is_operator_name(one.key)) return entry(one.key).read(one, reading);
    reading.fail(one.key_at,
                 fmt::format("expected a name of 1 to {} lowercase letters, digits, '_' or '-'",
                             kMaxOperatorNameLength));
  };
  Value value = entries_value("a map from names to " + things, read_named);
  value.list = std::move(any);
  return value;
}

Value signal_value(int& field) {
  return without_default(word<int>(field, {{"SIGHUP", SIGHUP},
                                           {"SIGINT", SIGINT},
                                           {"SIGQUIT", SIGQUIT},
                                           {"SIGTERM", SIGTERM},
                                           {"SIGUSR1", SIGUSR1},
                                           {"SIGUSR2", SIGUSR2}}));
}

Value action_value(node::ServerAction& action, ActionUse& use) {
  return map("an action", [&action, &use](Form& f) {
    constexpr std::string_view kTargets[] = {"one", "leader", "follower"};
    f.optional("command", command_value(action.command));
    f.optional("signal", signal_value(action.signal));
    f.optional("request", text(action.request, kMaxOperatorNameLength));
    f.optional("stops", flag(action.stops));
    f.optional("target", enumerator(use.target, kTargets));
    f.optional("weight", number(use.weight, 0, kMaxActionWeight));
    const int ways = int{f.has("command")} + int{f.has("signal")} + int{f.has("request")};
    f.check(ways == 1, {"command", "signal", "request"},
            "an action needs exactly one of 'command', 'signal' and 'request'");
    f.check(!action.stops || f.has("signal"), {"stops"}, "only a 'signal' can stop the server");
  });
}

Value actions_value(ServerKind& kind) {
  const auto entry = [&kind](const std::string& name) {
    return action_value(kind.spec.actions[name], kind.actions[name]);
  };
  return by_name("actions", entry, [](Listing& listing) {
    node::ServerAction action;
    ActionUse use;
    action_value(action, use).list(listing);
  });
}

Value recovery_value(node::ServerRecovery& recovery) {
  return map("a recovery", [&recovery](Form& f) {
    f.optional("setup", list<NodeKind::Words>(recovery.setup, "commands", command_value));
    f.optional("flags", command_value(recovery.flags));
    f.check(f.has("setup") || f.has("flags"), {"setup", "flags"},
            "a recovery needs 'setup' or 'flags'");
  });
}

Value recoveries_value(ServerKind& kind) {
  const auto entry = [&kind](const std::string& name) {
    return recovery_value(kind.spec.recoveries[name]);
  };
  return by_name("recoveries", entry, [](Listing& listing) {
    node::ServerRecovery recovery;
    recovery_value(recovery).list(listing);
  });
}

Value explanation_value(std::string& field, const ServerKind& kind) {
  const Value plain = text(field, kMaxOperatorNameLength);
  return followed_by(plain, [&field, &kind](const YamlNode& node, Reading& reading) {
    if (!field.empty() && !traits_of_fault(field) && !kind.actions.contains(field))
      reading.refuse(node, "the name of a fault, or of one of the kind's actions");
  });
}

Value forbidden_value(node::ForbiddenOutput& rule, const ServerKind& kind) {
  return map("forbidden", [&rule, &kind](Form& f) {
    f.optional("text", text(rule.text, kMaxForbiddenLength));
    f.optional("assertion", text(rule.text, kMaxForbiddenLength));
    f.optional("explained_by",
               list<std::string>(rule.explained_by, "faults or actions", [&kind](std::string& one) {
                 return explanation_value(one, kind);
               }));
    rule.is_assertion = f.has("assertion");
    f.check(f.has("text") != f.has("assertion"), {"text", "assertion"},
            "an entry of 'forbidden' needs either 'text' or 'assertion'");
    f.check(!rule.text.contains('\n'), {"text", "assertion"},
            "a forbidden text must fit on one line");
  });
}

Value planned_exit_value(node::PlannedExit& exit) {
  return map("restart_on", [&exit](Form& f) {
    f.required("exit_code", number(exit.exit_code, 0, UINT8_MAX));
    f.optional("text", text(exit.text, kMaxForbiddenLength));
  });
}

}  // namespace

void operator_fields(Form& f, ServerKind& kind) {
  f.optional("actions", actions_value(kind));
  f.optional("recoveries", recoveries_value(kind));
  f.optional("forbidden", list<node::ForbiddenOutput>(kind.spec.forbidden, "maps",
                                                      [&kind](node::ForbiddenOutput& one) {
                                                        return forbidden_value(one, kind);
                                                      }));
  f.optional("restart_on",
             list<node::PlannedExit>(kind.spec.restart_on, "maps", planned_exit_value));
  f.optional("final_check", command_value(kind.final_check));
}

}  // namespace scenario
