// SPDX-License-Identifier: Apache-2.0
// The keys of the steps that contain steps.
#include <algorithm>

#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;

constexpr std::string_view kBlockWords[] = {"serial", "parallel", "choose", "race",
                                            "while_starting"};

// Clients and their requests need a cluster.
bool needs_no_cluster(const Step* step) {
  const auto& action = step->action;
  return inner_steps(*step) != nullptr || std::holds_alternative<FaultStep>(action) ||
         std::holds_alternative<HealStep>(action) || std::holds_alternative<RestartStep>(action) ||
         std::holds_alternative<SleepStep>(action) || std::holds_alternative<MarkStep>(action);
}

void block_fields(Form& f, BlockStep& step) {
  const bool has_weights = step.kind == BlockStep::Kind::choose;
  f.required(kBlockWords[static_cast<std::size_t>(step.kind)],
             has_weights ? list<Step>(step.steps, "steps", step_value) : steps_value(step.steps));
  if (step.kind != BlockStep::Kind::while_starting) return;
  f.needs("while_starting", can::kRepeatsFirstStart);
  f.check(std::ranges::all_of(all_steps(step.steps), needs_no_cluster), {"while_starting"},
          "'while_starting' takes only fault, heal, restart, sleep, mark and blocks of them");
}

void repeat_fields(Form& f, RepeatStep& step) {
  f.required(
      "repeat", map("repeat", [&step](Form& inside) {
        const auto rounds = [](unsigned& n) { return nonzero_number(n, 1, 1'000'000); };
        if (!inside.writing()) step.times = 0;
        inside.optional(
            "times", as_pressure(fixed_or_range<unsigned>("times", rounds(step.times), step.times,
                                                          step.most_times, rounds)));
        inside.optional("duration", as_pressure(maybe_duration(
                                        step.duration, std::chrono::milliseconds(1), hours(24))));
        inside.required("steps", steps_value(step.steps));
        // After the steps, because it may use their ids.
        inside.optional("until", maybe<Condition>(step.until, [](Condition& c) {
                          return condition_value("until", c);
                        }));
        inside.optional("required", flag(step.required));
        inside.check(step.until || !step.required, {"required"}, "'required' needs 'until'");
        inside.check(step.times > 0 || step.duration || step.until, {"times", "duration", "until"},
                     "repeat needs 'times', 'duration' or 'until'");
      }));
}

void attempts_fields(Form& f, AttemptsStep& step) {
  f.required("attempts", number(step.attempts, 1, 1'000));
  f.shared("attempts", [&step](Form& inside) {
    inside.optional("interval", as_amount(duration(step.interval, {}, hours(1))));
    inside.required("steps", steps_value(step.steps));
  });
}

void for_each_fields(Form& f, ForEachStep& step) {
  f.required("for_each", target(step.nodes));
  f.shared("for_each", [&step](Form& inside) {
    inside.optional("as", saved_id(step.as));
    register_saved_id(inside, "as", step.as, {.nodes = true, .leader = true});
    inside.required("steps", steps_value(step.steps));
  });
}

void include_fields(Form& f, bool /*fresh*/) {
  f.required("include", expanded("a path", R"({"type": "string"})"));
  f.shared("include", [](Form& inside) {
    inside.optional("with", expanded("a map from names to values", R"({"type": "object"})"));
  });
  f.check(false, {"include"}, "'include' is not possible here");
}

}  // namespace

std::vector<Alternative> block_actions(Step& field) {
  std::vector<Alternative> all;
  for (std::size_t i = 0; i < std::size(kBlockWords); ++i) {
    all.push_back(alternative<BlockStep>(kBlockWords[i], field.action, &BlockStep::kind,
                                         static_cast<BlockStep::Kind>(i), block_fields));
  }
  all.push_back(alternative<RepeatStep>("repeat", field.action, repeat_fields));
  all.push_back(alternative<AttemptsStep>("attempts", field.action, attempts_fields));
  all.push_back(alternative<ForEachStep>("for_each", field.action, for_each_fields));
  all.push_back({"include", false, include_fields});
  return all;
}

}  // namespace scenario
