// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stored/as_written.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "node/server/settings_text.h"
#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/writer.h"

namespace engine {
namespace {

const char* field_that_differs(const scenario::Scenario& scenario,
                               const evidence::RunStarted& run) {
  if (run.scenario != scenario.name) return "name";
  if (run.seed != scenario.seed) return "seed";
  if (run.nodes != scenario.cluster.nodes) return "nodes";
  if (run.checks.value_or(std::vector<std::string>{}) != scenario.checks) return "checks";
  return nullptr;
}

// The field of a flat JSON object that includes the byte `at`.
std::string field_around(const std::string& object, std::size_t at) {
  const std::size_t colon = object.rfind("\":", at);
  if (colon == std::string::npos) return object;
  const std::size_t begin = object.rfind('"', colon - 1);
  return object.substr(begin, object.find_first_of(",}", at) - begin);
}

// Later incarnations may have other settings, if a step changes them.
std::string contradiction_in_settings(const scenario::Scenario& scenario,
                                      const std::filesystem::path& folder,
                                      evidence::Format format) {
  for (raft::NodeId id{1}; id.value <= scenario.cluster.nodes; ++id) {
    evidence::EventReader<evidence::NodeEvent> log(folder, evidence::file_of(id));
    const evidence::NodeEvent* first = log.next();
    const auto* started = first ? std::get_if<evidence::Started>(&first->detail) : nullptr;
    if (!started || first->incarnation != 1) continue;
    const node::ServerSettings settings = cluster::server_settings(scenario, id, 1);
    const std::string name = node::node_name(id);
    if (format.records(evidence::Fact::cluster_number) && started->cluster != settings.cluster)
      return fmt::format("the log of {} belongs to another run", name);
    const std::string wanted = node::settings_text(settings);
    const std::string& logged = started->settings;
    if (wanted == logged) continue;
    const auto differs = std::mismatch(wanted.begin(), wanted.end(), logged.begin(), logged.end());
    const auto at = static_cast<std::size_t>(differs.first - wanted.begin());
    return fmt::format("{} started with {}, but scenario.yaml gives it {}", name,
                       field_around(logged, at), field_around(wanted, at));
  }
  return {};
}

bool must_have_outcome(const scenario::Step& step) {
  if (const auto* fault = std::get_if<scenario::FaultStep>(&step.action))
    return !fault->may_not_match;
  if (const auto* wait = std::get_if<scenario::WaitForStep>(&step.action)) return !wait->may_fail;
  if (const auto* change = std::get_if<scenario::MembersStep>(&step.action))
    return change->wait && !change->may_fail;
  if (const auto* transfer = std::get_if<scenario::TransferStep>(&step.action))
    return !transfer->may_fail;
  return std::holds_alternative<scenario::ExpectStep>(step.action) ||
         std::holds_alternative<scenario::AgreeStep>(step.action);
}

bool has_effect_of(const scenario::FaultStep& step, const evidence::FaultStarted& started) {
  if (!step.process.empty()) return started.process == step.process;
  if (const auto* link = std::get_if<scenario::LinkFault>(&step.fault)) {
    const auto as_fault = [](const auto& effect) -> proxy::Fault { return effect; };
    return started.rule && started.rule->fault == std::visit(as_fault, link->effect) &&
           started.may_not_match == step.may_not_match;
  }
  const auto* machine = std::get_if<scenario::MachineFault>(&step.fault);
  if (machine == nullptr || started.machine == machine->effect) return true;
  // A server's timers are slowed by its clock instead.
  return std::holds_alternative<node::FreezeTimers>(machine->effect) && started.machine &&
         std::holds_alternative<node::SetClock>(*started.machine);
}

// Each logged step is one of the scenario, or of a test. If the run reached its finish, it took
// each outermost step once, and each expectation among them has its outcome, and each fault its
// start.
std::string contradiction_in_steps(const scenario::Scenario& scenario,
                                   evidence::EventReader<evidence::FaultEvent>& faults,
                                   evidence::Format format) {
  const std::vector<const scenario::Step*> steps = scenario::all_steps(scenario.steps);
  const auto step_of = [&](int number) {
    return number >= 1 && number <= std::ssize(steps) ? steps[static_cast<std::size_t>(number - 1)]
                                                      : nullptr;
  };
  std::map<const scenario::Step*, std::uint64_t> taken;
  std::set<const scenario::Step*> judged;
  std::multimap<std::string, const scenario::Step*> begun;  // faults, by id
  bool tests_take_steps = false;
  const evidence::FaultEvent* event = faults.next();
  for (; event && !std::holds_alternative<evidence::Finishing>(event->detail);
       event = faults.next()) {
    if (const auto* test = std::get_if<evidence::TestEvent>(&event->detail)) {
      tests_take_steps = tests_take_steps || test->report.what == node::TestNews::step;
    } else if (const auto* fired = std::get_if<evidence::StepFired>(&event->detail)) {
      if (tests_take_steps && fired->number > std::ssize(steps)) continue;
      const scenario::Step* step = step_of(fired->number);
      const bool same_words = format.records(evidence::Fact::step_words);
      if (!step || (same_words && run::describe(*step) != fired->text)) {
        return fmt::format("faults.jsonl:{}: this is not step {} of scenario.yaml",
                           event->where.line, fired->number);
      }
      const auto* fault = std::get_if<scenario::FaultStep>(&step->action);
      if (++taken[step] == 1 && fault) begun.emplace(fault->id, step);
    } else if (const auto* started = std::get_if<evidence::FaultStarted>(&event->detail)) {
      for (auto [one, end] = begun.equal_range(started->id); one != end; ++one) {
        if (has_effect_of(std::get<scenario::FaultStep>(one->second->action), *started))
          judged.insert(one->second);
      }
    } else if (const auto* expectation = std::get_if<evidence::Expectation>(&event->detail)) {
      judged.insert(step_of(expectation->number));
    }
  }
  if (!event) return {};
  for (const scenario::Step& step : scenario.steps) {
    const bool is_optional = step.chance || step.only_if || step.unless || step.if_supported;
    if (taken[&step] == 0 && is_optional) continue;
    if (taken[&step] != 1)
      return fmt::format("scenario.yaml:{}: the run took this step {} times", step.line,
                         taken[&step]);
    // Faults with other ids take the place of such a kill.
    const bool stands_by = scenario::fault_in<scenario::KillFault>(step) != nullptr &&
                           scenario::stands_by_for_kills(scenario);
    if (must_have_outcome(step) && !stands_by && !judged.contains(&step)) {
      return fmt::format("scenario.yaml:{}: faults.jsonl lacks the effect of this step", step.line);
    }
  }
  const bool converge = std::get<evidence::Finishing>(event->detail).converge;
  return converge == scenario.finish.converge ? ""
                                              : "the run has another finish than scenario.yaml";
}

}  // namespace

std::string contradiction_in_scenario(const std::filesystem::path& folder) {
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  const evidence::FaultEvent* first = faults.next();
  if (!first || !std::holds_alternative<evidence::RunStarted>(first->detail)) return {};
  const auto started = std::get<evidence::RunStarted>(first->detail);
  const scenario::ReadResult read = scenario::read_scenario(evidence::RunFolder{folder}.scenario());
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    // The scenario of another kind of node may need files that this machine doesn't have.
    return started.is_squall_node() ? errors->front().text() : "";
  }
  const scenario::Scenario scenario = scenario::in_real_time(std::get<scenario::Scenario>(read));
  if (const char* field = field_that_differs(scenario, started)) {
    return fmt::format("faults.jsonl:1 and scenario.yaml differ in their {}", field);
  }
  const evidence::Format format = evidence::format_of(folder);
  const std::string settings =
      started.is_squall_node() ? contradiction_in_settings(scenario, folder, format) : "";
  return settings.empty() ? contradiction_in_steps(scenario, faults, format) : settings;
}

std::string why_not_storable(const scenario::Scenario& scenario) {
  const scenario::Errors errors =
      scenario::parse_stored_yaml(scenario::write_scenario(scenario), "").errors;
  if (errors.empty()) return {};
  return "with its includes and defaults, the scenario does not fit into a run's folder: " +
         errors.front().message;
}

}  // namespace engine
