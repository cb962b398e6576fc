// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/fault_text.h"

#include <map>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"

namespace report {
namespace {

using Nodes = std::set<proxy::Address>;

template <class Addresses>
std::string names(const Addresses& addresses) {
  std::string text;
  for (const proxy::Address address : addresses)
    text += (text.empty() ? "" : " ") + proxy::node_name(address);
  return text;
}

// Groups the links that a partition cuts: "n1 n2 <-> n3 n4 n5", or "n1 -> n2" for one direction.
std::string cut_text(const std::vector<proxy::Link>& links) {
  std::map<proxy::Address, Nodes> destinations;
  for (const proxy::Link& link : links)
    destinations[link.src].insert(link.dst);
  std::map<Nodes, Nodes> sources;  // by their common destinations
  for (const auto& [src, dst] : destinations)
    sources[dst].insert(src);
  std::set<std::pair<Nodes, Nodes>> shown;
  std::string text;
  for (const auto& [src, dst] : destinations) {
    const Nodes& group = sources.at(dst);
    if (shown.contains({group, dst}) || shown.contains({dst, group})) continue;
    const auto back = sources.find(group);
    const bool both = back != sources.end() && back->second == dst;
    text += fmt::format("{}{} {} {}", text.empty() ? "" : ", ", names(group), both ? "<->" : "->",
                        names(dst));
    shown.insert({group, dst});
    if (both) shown.insert({dst, group});
  }
  return text;
}

// Which messages a rule matches; empty for all.
std::string match_text(const proxy::Match& match) {
  std::string text;
  for (const proxy::MessageName name : match.selection.messages)
    text += fmt::format("{}{}", text.empty() ? ", " : " ", proxy::name_of(name));
  if (const std::string conditions = run::describe(match.selection); !conditions.empty())
    text += ", " + conditions;
  if (!match.src.empty() && !match.dst.empty()) {
    text += fmt::format(", {} -> {}", names(match.src), names(match.dst));
  } else if (!match.src.empty()) {
    text += fmt::format(", from {}", names(match.src));
  } else if (!match.dst.empty()) {
    text += fmt::format(", to {}", names(match.dst));
  }
  return text;
}

std::string rule_text(const proxy::Rule& rule) {
  if (!rule.match.links.empty()) return cut_text(rule.match.links);
  const auto* loss = std::get_if<proxy::Loss>(&rule.fault);
  const std::string text =
      (loss ? fmt::format("{}% lost", loss->percent) : run::describe(rule.fault)) +
      match_text(rule.match);
  if (text.empty()) return "all messages";
  return text.starts_with(", ") ? text.substr(2) : text;
}

}  // namespace

std::string fault_text(const evidence::FaultStarted& fault) {
  if (fault.rule) return rule_text(*fault.rule);
  if (!fault.action.empty()) return fault.action + " on " + run::describe(fault.targets);
  if (!fault.process.empty()) return fault.process + " on " + run::describe(fault.targets);
  const std::string parameters = fault.machine ? run::describe(*fault.machine) : "";
  return run::describe(fault.targets) + (parameters.empty() ? "" : ", ") + parameters;
}

std::string_view words_for(node::ProcessEnd how) {
  if (how == node::ProcessEnd::power_lost) return "lost power";
  return how == node::ProcessEnd::damaged ? "killed for damage" : squall::json_value(how);
}

std::string_view why_ended(const evidence::NodeExited& exited) {
  if (exited.disk == node::DiskExcuse::error) return " on its failing disk";
  if (exited.disk == node::DiskExcuse::damage) return " on its damaged files";
  return exited.expected ? "" : " unexpectedly";
}

}  // namespace report
