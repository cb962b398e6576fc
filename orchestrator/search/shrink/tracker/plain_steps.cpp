// SPDX-License-Identifier: Apache-2.0
// The steps of a scenario as instructions for somebody who does not know squall.
#include <cctype>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/markdown.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/shrink/tracker/tracker_report.h"
#include "orchestrator/workloads/workload.h"

namespace search {
namespace {

// Shapes of partitions, calls of the disk, and targets. Any other is clear as a scenario writes it.
const std::map<std::string_view, std::string_view> kPlainWords = {
    {"bridge", "two halves, and one node that reaches both"},
    {"majorities_ring", "each node reaches a different majority"},
    {"primaries", "each leader is alone"},
    {"sync", "fsync"},
    {"sync_folder", "folder fsync"},
    {"any", "disk write or fsync"},
    {"leader", "the leader"},
    {"follower", "a follower"},
    {"followers", "all followers"},
    {"one", "any one node"},
    {"all", "all nodes"},
    {"some", "some nodes"},
    {"minority", "a minority of the nodes"},
    {"majority", "a majority of the nodes"},
    {"old_leader", "the previous leader"},
    {"up", "the running nodes"},
    {"down", "the stopped nodes"},
    {"clients", "the clients"}};

class PlainWords final : public run::Vocabulary {
 public:
  explicit PlainWords(const scenario::Scenario& scenario)
      : kind_(scenario::kind_of(scenario.cluster.settings)),
        of_first_(values_for_reader(scenario, {1})) {}

  bool is_plain() const override { return true; }
  std::string_view word(std::string_view own) const override {
    return kPlainWords.contains(own) ? kPlainWords.at(own) : own;
  }

  std::string program(const scenario::SetStep& step) const override {
    const scenario::NodeKind& kind = scenario::kind_of(step.settings);
    const std::string version = engine::version_of_kind(kind);
    return version.empty() ? "" : fmt::format(", with {} {}", kind.name, version);
  }

  std::string client(const std::string& name) const override {
    return fmt::format("the client {:?}", name);
  }

  std::string nodes(const scenario::Target& target) const override {
    std::vector<std::string> parts;
    for (const scenario::Target& part : target.parts)
      parts.push_back(nodes(part));
    const bool is_list = target.kind == scenario::Target::Kind::list;
    if (!parts.empty()) return fmt::format("{}", fmt::join(parts, is_list ? " and " : " except "));
    const std::string own = run::describe(target);
    const std::size_t plus = own.find('+');
    std::string base(word(std::string_view(own).substr(0, plus)));
    if (plus == std::string::npos) return base;
    return target.number == 1 ? "the next node after " + base
                              : fmt::format("the node {} places after {}", target.number, base);
  }

  std::string clause(const scenario::Condition& condition) const override {
    const auto* event = std::get_if<scenario::EventCondition>(&condition);
    if (event == nullptr || !event->is_of_server()) return run::describe(condition);
    const bool is_printed = event->type != scenario::EventCondition::kDiskCall;
    return fmt::format("{} {}{}{}{}", event->by ? "one of " + nodes(*event->by) : "a node",
                       is_printed ? "logs a line" : "changes or syncs a file",
                       event->text.empty() ? "" : fmt::format(" with {:?}", event->text),
                       event->is_new ? " of a sort not seen before" : "",
                       event->nth.value_or(1) > 1 ? fmt::format(", {} times", *event->nth) : "");
  }

  std::string work(const scenario::RunStep& step) const override {
    if (step.action.empty())
      return work(node::ServerAction{step.command}) + (step.target ? "" : " on any one node");
    constexpr std::array kUsualNodes{" on any one node", " on the leader", " on a follower"};
    const auto usual = static_cast<std::size_t>(kind_.server().actions.at(step.action).target);
    return work(kind_.server().spec.actions.at(step.action)) +
           (step.target ? "" : kUsualNodes.at(usual));
  }

 private:
  std::string work(const node::ServerAction& action) const {
    if (action.signal != 0)
      return fmt::format("send signal {} to the server{}", action.signal,
                         action.stops ? ", and start it again once it has exited," : "");
    if (action.command.empty())
      return fmt::format("request the maintenance operation {:?}", action.request);
    std::string command;
    bool depends_on_node = false;
    for (const std::string& word : action.command) {
      command += ' ' + engine::shell_quoted(of_first_.fill(word));
      depends_on_node = depends_on_node || of_first_.fill(word) != word;
    }
    return "run the command" + command + (depends_on_node ? " (as it reads on n1)" : "");
  }

  const scenario::NodeKind& kind_;
  const node::Placeholders of_first_;
};

std::string clients_sentence(const scenario::WorkloadSpec& workload) {
  std::string work =
      workload.mix.cas > 0 ? "read, write and compare-and-set keys" : "read and write keys";
  if (const auto* described = workloads::of_type(workload.type)) work = described->activity;
  if (workload.deletes > 0) work += ". Some writes are deletes";
  if (workload.jumps > 0) work += ". Some watches start at another revision";
  if (workload.progress_requests > 0) work += ". Watchers ask for progress notifications";
  if (workload.slow_reads > 0) work += ". Some watchers read slowly";
  for (std::size_t i = 0; i < workload.administration.size(); ++i) {
    if (workload.administration[i] > 0)
      work += fmt::format(". {}% of the operations are a `{}`", workload.administration[i],
                          workloads::kAdministration.at(i));
  }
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
  explicit StepList(const scenario::Scenario& scenario) : words_(scenario) {}

  const std::string& text() const { return text_; }

  void add_sentence(const std::string& sentence) {
    // Markdown nests an item that is indented to the text of its parent.
    text_ += fmt::format("{:{}}{}. {}\n", "", 4 * (numbers_.size() - 1), ++numbers_.back(),
                         engine::without_markup(sentence, 1000));
  }

  void add(scenario::Step step) {
    step.name.clear();
    std::string sentence = run::describe(step, words_);
    if (step.chance) sentence = fmt::format("in {}% of the cases, {}", *step.chance, sentence);
    if (step.only_if) sentence = fmt::format("if {}, {}", words_.clause(*step.only_if), sentence);
    if (step.unless) sentence = fmt::format("unless {}, {}", words_.clause(*step.unless), sentence);
    sentence.front() =
        static_cast<char>(std::toupper(static_cast<unsigned char>(sentence.front())));
    const std::vector<scenario::Step>* inner = scenario::inner_steps(step);
    add_sentence(sentence + names_given_by(step) + (inner != nullptr ? ":" : "."));
    if (inner == nullptr) return;
    numbers_.push_back(0);
    for (const scenario::Step& one : *inner)
      add(one);
    numbers_.pop_back();
  }

 private:
  static std::string names_given_by(const scenario::Step& step) {
    std::string text;
    const auto* wait = step.when ? &*step.when : std::get_if<scenario::WaitForStep>(&step.action);
    if (wait != nullptr && !wait->as.empty()) text = fmt::format(" ({} is that node)", wait->as);
    const auto* fault = std::get_if<scenario::FaultStep>(&step.action);
    if (fault != nullptr && !fault->id.starts_with("fault-"))
      text += fmt::format(" (this fault and its nodes are called {})", fault->id);
    return text;
  }

  PlainWords words_;
  std::vector<unsigned> numbers_{0};  // of the last item, and of those that it is in
  std::string text_;
};

}  // namespace

std::string plain_steps(const scenario::Scenario& scenario) {
  StepList list(scenario);
  const unsigned nodes = scenario.cluster.nodes;
  list.add_sentence(nodes == 1
                        ? "Start one node, n1."
                        : fmt::format("Start a new cluster of {0} nodes, n1 to n{0}.", nodes));
  std::size_t next = 0;
  if (!scenario.steps.empty() && scenario::runs_while_starting(scenario.steps.front())) {
    list.add(scenario.steps[next++]);
    list.add_sentence("Start again any node that is down.");
  }
  if (scenario.workload) list.add_sentence(clients_sentence(*scenario.workload));
  if (scenario.tests)
    list.add_sentence(
        "From another machine, start the commands under `tests` in the scenario below.");
  for (; next < scenario.steps.size(); ++next)
    list.add(scenario.steps[next]);
  if (scenario.finish.converge)
    list.add_sentence(fmt::format(
        "If nothing has failed yet: end all faults, start any node that is down, and {}.",
        scenario::offers(scenario, scenario::can::kRequests) ? "read all data" : "wait"));
  if (scenario.time_scale == 1) return list.text();
  return fmt::format("{}\nMultiply each time by {}, and divide each rate by it.\n", list.text(),
                     scenario.time_scale);
}

}  // namespace search
