// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/named_faults.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/meaning.h"

namespace search {
namespace {

// Each fault adds a motif with the example in its traits. Only n3 loses
// data, so that the others stay a quorum.
constexpr std::string_view kPlainFaults = R"(
grammar: plain
rules:
  victim: {one_of: [leader, follower]}
  links: {one_of: [~, {src: $victim}, {dst: $victim}]}
  lasting: {duration: 600ms..900ms}
  restarted: {restart_after: {one_of: [0ms, 100ms..600ms]}}
between: {sleep: 900ms..1200ms}
motifs:
  membership: {steps: [{remove: {nodes: n3, timeout: 3s}}, {add: {nodes: n3, timeout: 4s}}]}
  transfer: {steps: {transfer: {to: follower, timeout: 600ms}}}
  maintenance: {only_for: actions, steps: {run: {action: $action, timeout: 1s}}}
)";

std::string motif_around(std::string_view name) {
  const squall::FaultTraits traits = scenario::traits_of_fault(name).value();
  const std::string step = fmt::format("{{fault: {}, {}}}", name, traits.words.example);
  // A server looks up a name when it reconnects.
  if (traits.acts_on == squall::ActsOn::names)
    return fmt::format("only_for: dns, steps: [{}, {{fault: reset, target: all}}]", step);
  if (traits.impact == squall::NodeImpact::may_end)
    return fmt::format("steps: [{}, sleep: 700ms, restart: all]", step);
  const node::ProcessFault* ending = node::process_fault(name);
  if (ending == nullptr || ending->end != node::ProcessEnd::wiped) return "steps: " + step;
  // Raft allows a new disk only to a node that nobody counts on.
  return "steps: [heal: all, restart: all, race: [sleep: 6s, serial: ["
         "add: {nodes: all, timeout: 12s, may_fail: false}, "
         "remove: {nodes: n3, timeout: 12s, may_fail: false}, sleep: 600ms, " +
         step + "]], add: {nodes: n3, timeout: 15s}]";
}

}  // namespace

const Grammar& plain_faults() {
  static const Grammar kPlain = [] {
    std::string text(kPlainFaults);
    for (const std::string_view name : scenario::fault_names())
      text += fmt::format("  {}: {{{}}}\n", name, motif_around(name));
    return read_grammar(scenario::parse_yaml(text, "plain"));
  }();
  return kPlain;
}

const Motif* plain_motif_of(std::string_view fault) {
  const std::vector<Motif>& motifs = plain_faults().motifs;
  const auto found = std::ranges::find(motifs, fault, &Motif::name);
  return found == motifs.end() ? nullptr : &*found;
}

std::string need_of_fault(std::string_view fault) {
  if (fault == "wipe" || fault == "membership")
    return "it needs three nodes, of a kind that changes its members";
  if (fault == "dns" || fault == "resolver")
    return "it needs a server whose kind file lists `dns` under `promises.network`";
  if (fault == "maintenance") return "it needs a server whose kind file has `actions`";
  return "this kind or size of cluster does not support it";
}

}  // namespace search
