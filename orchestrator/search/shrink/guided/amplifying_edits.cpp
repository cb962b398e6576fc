// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/shrink/guided/proposals.h"

namespace search {
namespace {

constexpr unsigned kMaxRounds = 36;
// A correct server must bear this load and the latencies below: see the test servers.Amplified.
constexpr unsigned kMaxClients = 32;
constexpr double kMaxRate = 1000;

void edit_repeatable_steps(Draft& draft, const std::function<void(Tree&)>& edit) {
  for (Draft::Step& step : draft.steps) {
    if (!step.tree.find("while_starting")) walk(step.tree, edit);
  }
}

Draft with_step_before_faults(Draft draft, const std::string& step) {
  const auto first = std::ranges::find_if(draft.steps, [](const Draft::Step& one) {
    return !one.tree.find("while_starting") && !one.tree.find("sleep");
  });
  draft.steps.insert(first, {tree_from(step)});
  return draft;
}

// Another seed has another leader. All steps that name the node get the same one in its place.
void add_roles_for_names(const Draft& draft, unsigned nodes, std::vector<Edit>& edits) {
  for (unsigned number = 1; number <= nodes; ++number) {
    const std::string name = fmt::format("n{}", number);
    for (const std::string role : {"leader", "follower"}) {
      Draft aimed = draft;
      bool is_named = false;
      edit_repeatable_steps(aimed, [&](Tree& value) {
        if (value.text != name) return;
        value.text = "the_" + role;
        is_named = true;
      });
      if (!is_named || refers_to(draft.tree(), "the_" + role)) continue;
      const std::string mark = fmt::format("{{mark: the_{0}, nodes: {0}}}", role);
      edits.push_back({fmt::format("{} as {}", name, role), with_step_before_faults(aimed, mark)});
    }
  }
}

void add_roles_for_draws(const Draft& draft, std::vector<Edit>& edits) {
  for (const std::string role : {"leader", "follower", "all"}) {
    edits.push_back({"drawn as " + role, draft});
    edit_repeatable_steps(edits.back().draft, [&role](Tree& value) {
      if (is_drawn_aim(value)) value.text = role;
    });
  }
}

// Each fault waits for an event of a node that it will hit.
void add_triggers(const Draft& draft, std::vector<Edit>& edits) {
  for (std::size_t place = draft.steps.size(); place-- > 0;) {
    const Tree& step = draft.steps[place].tree;
    const char* aim = aim_key_of(step);
    if (!step.find("fault") || !step.find(aim) || step.find("when") || step.find("before") ||
        step.find("after"))
      continue;
    for (const char* event : {"disk_call", "printed"}) {
      edits.push_back({fmt::format("{} at {}", scenario::write_inline(step), event), draft});
      Tree& tied = edits.back().draft.steps[place].tree;
      const std::string word = text_at(step, aim);
      const bool is_any = word == "follower" || word == "one";
      tie_to_event(tied, event, is_any ? fmt::format("actor{}", place) : "");
      put(entry(entry(tied, "when"), "event"), "by",
          is_any ? scalar(word == "one" ? "all" : "followers") : *step.find(aim));
    }
  }
}

Draft with_longer_times(Draft draft) {
  edit_repeatable_steps(draft, [](Tree& value) {
    if (value.key == "sleep" || value.key == "duration" || value.key == "restart_after")
      lengthen(value, 2);
  });
  return draft;
}

// The seed decides how slow links and disks are. The race of a slow run may need that.
void add_latencies(const Draft& draft, std::vector<Edit>& edits) {
  constexpr unsigned kFewFaults = 3;
  if (fault_steps(draft.tree()) >= kFewFaults) return;
  for (const char* fault :
       {"{fault: delay, latency: 4ms, jitter: 3ms, may_not_match: true}",
        "{fault: slow_disk, target: all, calls: sync, latency: 8ms, may_not_match: true}"}) {
    edits.push_back({fault, draft});
    std::vector<Draft::Step>& steps = edits.back().draft.steps;
    const bool acts_while_starting = !steps.empty() && steps.front().tree.find("while_starting");
    steps.insert(steps.begin() + (acts_while_starting ? 1 : 0), {tree_from(fault)});
  }
}

}  // namespace

Draft with_more_load(Draft draft, const scenario::Scenario& scenario, unsigned factor) {
  if (!draft.settings.find("workload") || scenario.workload->rate * factor > kMaxRate) return draft;
  Tree& workload = entry(draft.settings, "workload");
  put(workload, "rate", scalar(fmt::format("{:.4g}", scenario.workload->rate * factor)));
  const unsigned clients = scenario.workload->clients;
  if (!scenario.workload->private_keys)
    put(workload, "clients",
        scalar(std::to_string(std::max(clients, std::min(2 * clients, kMaxClients)))));
  return draft;
}

std::vector<Edit> amplifying_edits(const Draft& draft, const scenario::Scenario& scenario,
                                   unsigned growth) {
  std::vector<Edit> edits;
  if (growth > 1 && draft.rounds == 1)
    edits.push_back({"repeat", repeated(in_plain_form(draft), scenario)});
  add_roles_for_names(draft, scenario.cluster.nodes, edits);
  if (growth > 1 && scenario.workload) {
    edits.push_back({fmt::format("load above {}", scenario.workload->rate),
                     with_more_load(draft, scenario, growth)});
  }
  if (growth > 1 && draft.rounds > 1 && draft.rounds * growth <= kMaxRounds) {
    edits.push_back({fmt::format("rounds above {}", draft.rounds), draft, Edit::Chances::more});
    edits.back().draft.rounds *= growth;
  }
  add_roles_for_draws(draft, edits);
  add_latencies(draft, edits);
  add_triggers(draft, edits);
  if (growth > 1) edits.push_back({"longer", with_longer_times(draft)});
  return edits;
}

}  // namespace search
