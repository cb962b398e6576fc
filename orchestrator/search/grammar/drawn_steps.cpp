// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/drawn_steps.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/search/grammar/grammar.h"

namespace search {
namespace {

std::optional<squall::FaultTraits> traits_at(const Tree& step) {
  const Tree* fault = step.find("fault");
  return fault ? scenario::traits_of_fault(fault->text) : std::nullopt;
}

bool ends_processes(const Tree& step) {
  const auto traits = traits_at(step);
  return traits && traits->may_end_process();
}

bool ends_all_targets_at_once(const Tree& step) {
  const auto traits = traits_at(step);
  return traits && traits->may_end_process() && traits->impact != squall::NodeImpact::ended_in_turn;
}

const Tree* target_of(const Tree& step) {
  for (const Tree& child : step.children) {
    if (scenario::has_role(child.key, squall::KeyRole::target)) return &child;
  }
  return nullptr;
}

}  // namespace

bool is_disk_fault(const std::string& fault) {
  const auto traits = scenario::traits_of_fault(fault);
  return traits && traits->touches_disk();
}

bool awaits_a_disk_call(const Tree& tree) {
  return (tree.key == "type" && tree.text == scenario::EventCondition::kDiskCall) ||
         std::ranges::any_of(tree.children, awaits_a_disk_call);
}

bool damages_files(const std::string& fault) {
  const node::ProcessFault* row = node::process_fault(fault);
  return row != nullptr && row->end == node::ProcessEnd::damaged;
}

std::string_view basic_fault_of(std::string_view fault) {
  if (fault == scenario::SwizzleFault::kName) return proxy::Partition::kName;
  const node::ProcessFault* row = node::process_fault(fault);
  if (row == nullptr) return fault;
  return std::ranges::find(node::kProcessFaults, row->end, &node::ProcessFault::end)->name;
}

bool ends_few(const Tree& tree, std::set<std::string>& few) {
  if (tree.key == "as") few.insert(tree.text);
  if (tree.find("when") && !ends_few(*tree.find("when"), few)) return false;
  const Tree* named = target_of(tree);
  if (named && is_list(*named) && named->children.size() == 1) named = &named->children.front();
  const std::string target = named ? named->text : "";
  const bool is_node = target.starts_with('n') && number_from(target.substr(1));
  const bool small = is_node || few.contains(target.substr(0, target.find('+')));
  if (tree.find("id") && small) few.insert(text_at(tree, "id"));
  if (!small && ends_all_targets_at_once(tree)) return false;
  return std::ranges::all_of(tree.children,
                             [&](const Tree& child) { return ends_few(child, few); });
}

void restart_before_kills(Tree& list) {
  if (!is_list(list)) return;
  Tree restart{.kind = Tree::Kind::map};
  put(restart, "restart", scalar("all"));
  for (auto step = list.children.begin(); step != list.children.end(); ++step) {
    if (ends_processes(*step)) step = list.children.insert(step, restart) + 1;
  }
}

void allow_to_miss(Tree& tree) {
  // A start that saves who accepted may find nobody.
  if (tree.key == "start" && !tree.find("as") && !tree.find("wait"))
    put(tree, "as", scalar("sent"));
  if (tree.find("fault") && !tree.find("may_not_match")) put(tree, "may_not_match", scalar("true"));
  const bool waits = tree.key == "when" || tree.key == "wait_for" || tree.key == "transfer" ||
                     tree.key == "elect" || tree.key == "run" || changes_members(tree.key);
  if (waits && is_map(tree) && !tree.find("may_fail")) put(tree, "may_fail", scalar("true"));
}

bool changes_any_member(const Tree& tree) {
  return changes_members(tree.key) || std::ranges::any_of(tree.children, changes_any_member);
}

void limit_rate(Tree& step, unsigned max) {
  if (step.key != "set" || !step.find("rate")) return;
  if (number_from(text_at(step, "rate")) > max) put(step, "rate", scalar(std::to_string(max)));
}

void use_posix_model(Tree& step) {
  if (text_at(step, "fault") == "power_loss" && !step.find("model"))
    put(step, "model", scalar("posix"));
}

bool has_inherited_clients(const Tree& tree) {
  const bool needs_clients = tree.key == "clients" || (tree.key == "set" && tree.find("rate"));
  return (needs_clients && tree.key_at.line == 0) ||
         std::ranges::any_of(tree.children, has_inherited_clients);
}

bool has_inherited_clock_fault(const Tree& tree) {
  return (tree.key == "fault" && tree.text == node::SetClock::kName && tree.key_at.line == 0) ||
         std::ranges::any_of(tree.children, has_inherited_clock_fault);
}

bool is_inherited_early_strike(const Tree& step) {
  const Tree* block = step.find("while_starting");
  return block != nullptr && block->key_at.line == 0;
}

void number_ids(Tree& steps, std::size_t number) {
  std::set<std::string> ids;
  walk(steps, [&](Tree& tree) {
    const bool is_role = tree.text == "learner" || tree.text == "voter";
    if ((tree.key == "id" || tree.key == "as" || tree.key == "mark") && !is_role)
      ids.insert(tree.text);
  });
  static const std::set<std::string> kKeysOfWords = {
      "fault", "type", "shape", "in_flight", "direction", "name", "file", "text", "action"};
  walk(steps, [&](Tree& tree) {
    const std::string id = tree.text.substr(0, tree.text.find('+'));
    if (ids.contains(id) && !kKeysOfWords.contains(tree.key))
      tree.text.insert(id.size(), fmt::format("_{}", number));
  });
}

}  // namespace search
