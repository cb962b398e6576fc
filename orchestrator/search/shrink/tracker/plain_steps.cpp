// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/tracker/plain_steps.h"

#include <cctype>
#include <map>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/campaign/markdown.h"
#include "orchestrator/search/shrink/tracker/plain_words.h"
#include "orchestrator/workloads/workload.h"

namespace search {
namespace {

// The steps inside a step, whichever key has them.
const Tree* list_of_steps(const Tree& step) {
  for (const Tree& child : step.children) {
    if (child.find("steps")) return child.find("steps");
    if (is_list(child) && !child.children.empty() && is_map(child.children.front())) return &child;
  }
  return nullptr;
}

std::string clients_sentence(const scenario::WorkloadSpec& workload) {
  std::string work =
      workload.mix.cas > 0 ? "read, write and compare-and-set keys" : "read and write keys";
  if (const auto* described = workloads::of_type(workload.type)) work = described->activity;
  if (workload.deletes > 0) work += ". Some writes are deletes";
  if (workload.jumps > 0) work += ". Some watches start at another revision";
  if (workload.progress_requests > 0) work += ". Watchers ask for progress notifications";
  if (workload.slow_reads > 0) work += ". Some watchers read slowly";
  const std::string rate = workload.rate > 0
                               ? fmt::format("about {:.3g} requests a second in all", workload.rate)
                               : "as many requests as they can";
  return fmt::format(
      "Start {} clients that {}. They use {} {} at a time, send {}, and keep going during the next "
      "steps.",
      workload.clients, work, workload.keys, workload.keys == 1 ? "key" : "keys", rate);
}

class StepList {
 public:
  explicit StepList(const scenario::Scenario& scenario)
      : kind_(scenario::kind_of(scenario.cluster.settings)) {}

  const std::string& text() const { return text_; }

  void add_sentence(const std::string& sentence) {
    // Markdown nests an item that is indented to the text of its parent.
    text_ += fmt::format("{:{}}{}. {}\n", "", 4 * (numbers_.size() - 1), ++numbers_.back(),
                         commands::without_markup(sentence, 1000));
  }

  void add(const scenario::Step& step, const Tree& tree) {
    std::string sentence = step.when ? fmt::format("as soon as {}: ", moment_of(*step.when)) : "";
    if (step.chance) sentence = fmt::format("in {}% of the cases, {}", *step.chance, sentence);
    if (step.only_if)
      sentence = fmt::format("if {}, {}", words_.condition(*step.only_if), sentence);
    if (step.unless)
      sentence = fmt::format("unless {}, {}", words_.condition(*step.unless), sentence);
    sentence += action_of(step, tree);
    const std::vector<scenario::Step>* inner = scenario::inner_steps(step);
    const Tree* inner_trees = list_of_steps(tree);
    sentence.front() =
        static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
    add_sentence(sentence + (inner != nullptr ? ":" : "."));
    words_.name_step(text_at(tree, "id"), fmt::format("{}", fmt::join(numbers_, ".")));
    if (inner == nullptr || inner_trees == nullptr) return;
    numbers_.push_back(0);
    for (std::size_t i = 0; i < inner->size(); ++i)
      add((*inner)[i], inner_trees->children.at(i));
    numbers_.pop_back();
  }

 private:
  std::string moment_of(const scenario::WaitForStep& wait) {
    const std::string condition = words_.condition(wait.condition);
    return wait.as.empty()
               ? condition
               : fmt::format("{} (call that node {})", condition, words_.name_nodes(wait.as));
  }

  std::string action_of(const scenario::Step& step, const Tree& tree) {
    if (tree.find("fault")) return words_.fault(tree);
    if (tree.find("sleep")) return "wait " + text_at(tree, "sleep");
    if (const auto* restart = std::get_if<scenario::RestartStep>(&step.action)) {
      const std::string word = text_at(tree, "restart");
      if (word == "all" || word == "down") return "start again any node that is down";
      return fmt::format("start {} again, if down", words_.nodes(restart->target));
    }
    if (const auto* wait = std::get_if<scenario::WaitForStep>(&step.action))
      return "wait until " + moment_of(*wait);
    if (const auto* heal = std::get_if<scenario::HealStep>(&step.action)) {
      if (heal->nodes) return "end the faults of " + words_.nodes(*heal->nodes);
      return heal->id.empty() ? "end all faults"
                              : "end the fault of step " + words_.step_of(heal->id);
    }
    if (const auto* mark = std::get_if<scenario::MarkStep>(&step.action)) {
      if (!mark->nodes) return "note the time";
      const std::string nodes = words_.nodes(*mark->nodes);
      return fmt::format("pick {}, called {} below", nodes, words_.name_nodes(mark->id));
    }
    if (const auto* run = std::get_if<scenario::RunStep>(&step.action)) return maintenance(*run);
    if (const auto* members = std::get_if<scenario::MembersStep>(&step.action)) {
      if (tree.find("remove"))
        return fmt::format("remove {} from the cluster", words_.nodes(members->nodes));
      if (tree.find("add"))
        return fmt::format("add {} to the cluster", words_.nodes(members->nodes));
    }
    if (tree.find("parallel")) return "at the same time";
    if (tree.find("serial")) return "one after the other";
    if (tree.find("while_starting")) return "during that first start";
    if (const auto* operation = std::get_if<scenario::OperationStep>(&step.action))
      return request(*operation);
    return words_.with_names(run::describe(scenario::Step{step.action}));
  }

  std::string request(const scenario::OperationStep& step) const {
    const std::string key = fmt::format("the key {:?}", step.key);
    const std::string value = step.value ? fmt::format("{:?}", *step.value) : "a new value";
    std::string what = fmt::format("write {} to {}", value, key);
    if (step.kind == node::OpKind::append) what = fmt::format("append {} to {}", value, key);
    if (step.kind == node::OpKind::cas)
      what = fmt::format("compare-and-set {} from {:?} to {}", key, step.from, value);
    if (step.kind == node::OpKind::get)
      what = "read " + key + (step.value ? ", and expect " + value : "");
    return fmt::format("as the client {:?}, {}{}{}{}", step.client, what,
                       step.at ? " on " + words_.nodes(*step.at) : "",
                       step.times > 1 ? fmt::format(", {} times", step.times) : "",
                       step.wait ? "" : ", without waiting for the answer");
  }

  std::string maintenance(const scenario::RunStep& run) const {
    using On = scenario::ActionUse::On;
    const On usual =
        kind_.actions.contains(run.action) ? kind_.actions.at(run.action).target : On::one;
    const std::string nodes = run.target              ? words_.nodes(*run.target)
                              : usual == On::leader   ? "the leader"
                              : usual == On::follower ? "a follower"
                                                      : "any one node";
    const auto action = kind_.server.actions.find(run.action);
    if (action == kind_.server.actions.end())
      return fmt::format("on {}, run: {}", nodes, fmt::join(run.command, " "));
    const node::ServerAction& how = action->second;
    if (!how.command.empty())
      return fmt::format("on {}, run: {}", nodes, fmt::join(how.command, " "));
    if (how.signal == 0)
      return fmt::format("ask {} for the maintenance operation \"{}\"", nodes, how.request);
    return fmt::format("send signal {} to {}{}", how.signal, nodes,
                       how.stops ? ", and start it again once it has exited" : "");
  }

  const scenario::NodeKind& kind_;
  PlainWords words_;
  std::vector<unsigned> numbers_{0};  // of the last item, and of those that it is in
  std::string text_;
};

}  // namespace

std::string plain_steps(const scenario::Scenario& scenario, const Tree& tree) {
  StepList list(scenario);
  const std::vector<Tree>& trees = tree.find("steps")->children;
  const unsigned nodes = scenario.cluster.nodes;
  list.add_sentence(nodes == 1
                        ? "Start one node, n1."
                        : fmt::format("Start a new cluster of {0} nodes, n1 to n{0}.", nodes));
  std::size_t next = 0;
  if (!trees.empty() && scenario::runs_while_starting(scenario.steps.front())) {
    list.add(scenario.steps.front(), trees[next++]);
    list.add_sentence("Start again any node that is down.");
  }
  if (scenario.workload) list.add_sentence(clients_sentence(*scenario.workload));
  for (; next < trees.size(); ++next)
    list.add(scenario.steps[next], trees[next]);
  if (scenario.finish.converge)
    list.add_sentence(
        "If nothing has failed yet: end all faults, start any node that is down, and read all "
        "data.");
  if (scenario.time_scale == 1) return list.text();
  return fmt::format("{}\nMultiply each time by {}, and divide each rate by it.\n", list.text(),
                     scenario.time_scale);
}

}  // namespace search
