// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/connectivity.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/protocol.h"

namespace engine {
namespace {

using node::LineFacts;
using node::LineType;

constexpr std::size_t kMaxFindingsShown = 6;

bool is_local_address(const std::string& address) {
  return address.starts_with("127.");
}

bool is_wildcard(const std::string& address) {
  return address == "0.0.0.0" || address == "[::]";
}

PortsOfNodes listening_ports(const NetworkUses& uses, unsigned nodes) {
  PortsOfNodes all;
  for (raft::NodeId node{1}; node.value <= nodes; ++node) {
    std::set<std::uint16_t>& ports = all[node];
    for (const LineFacts& use : uses.contains(node) ? uses.at(node) : std::vector<LineFacts>())
      if (use.type == LineType::listens) ports.insert(static_cast<std::uint16_t>(use.number));
  }
  return all;
}

// A port that opens only after the first dial is no dead end.
bool leads_somewhere(const LineFacts& dial, raft::NodeId from, const NetworkUses& uses,
                     const node::NodeLayout& layout) {
  const bool is_local = is_local_address(dial.detail);
  std::optional<raft::NodeId> to = is_local ? from : node::NodeLayout{}.node_at(dial.detail);
  if (is_local && layout.is_on_loopback)
    to = layout.owner_of(static_cast<std::uint16_t>(dial.number)).value_or(from);
  if (!to || !uses.contains(*to)) return false;
  return std::ranges::any_of(uses.at(*to), [&](const LineFacts& use) {
    const bool is_reached = is_wildcard(use.detail) || use.detail == dial.detail ||
                            (layout.is_on_loopback && is_local_address(use.detail));
    return use.type == LineType::listens && use.number == dial.number && is_reached;
  });
}

// "node{number}" for "node2". Empty if the name has no digit.
std::string pattern_of_host(const std::string& name) {
  const std::size_t begin = name.find_first_of("0123456789");
  if (begin == std::string::npos) return {};
  const std::size_t end = std::min(name.find_first_not_of("0123456789", begin), name.size());
  return name.substr(0, begin).append(node::kNumberPlaceholder) + name.substr(end);
}

class Diagnosis {
 public:
  Diagnosis(const NetworkUses& uses, const scenario::NodeKind& kind, unsigned nodes)
      : spec_(kind.server().spec),
        nodes_(nodes),
        ports_(per_node_ports(nodes < 2 ? PortsOfNodes() : listening_ports(uses, nodes))) {
    for (const auto& [node, facts] : uses) {
      for (const LineFacts& use : facts) {
        if (use.type == LineType::looked_up) on_lookup(node, use.detail);
        if (use.type == LineType::dialed && !leads_somewhere(use, node, uses, spec_.layout))
          on_dead_dial(node, use);
        if (use.type == LineType::listens && use.detail == "127.0.0.1")
          local_ports_.insert(static_cast<std::uint16_t>(use.number));
      }
    }
  }

  ConnectivityDiagnosis result() {
    advise_on_ports();
    advise_on_loopback();
    advise_on_names();
    std::vector<std::string> parts;
    if (seen_.size() > kMaxFindingsShown) seen_.resize(kMaxFindingsShown);
    if (!seen_.empty()) parts.push_back(fmt::format("In vain, {}.", fmt::join(seen_, "; ")));
    parts.append_range(remarks_);
    if (!lines_.empty())
      parts.push_back(fmt::format("Say in the kind file: `{}`.", fmt::join(lines_, "`, `")));
    return {fmt::format("{}", fmt::join(parts, " ")), lines_};
  }

 private:
  void note(raft::NodeId node, std::string_view verb, const std::string& what) {
    if (named_.insert(what).second)
      seen_.push_back(fmt::format("{} {} {}", node::node_name(node), verb, what));
  }

  // The resolver asks only for names that /etc/hosts lacks, or for other records than addresses.
  void on_lookup(raft::NodeId node, const std::string& name) {
    const std::optional<raft::NodeId> named = spec_.layout.node_of_host(name);
    const bool is_known = name.ends_with("localhost") || name.ends_with(".arpa") ||
                          name.starts_with('_') || (named && named->value <= nodes_);
    if (is_known) return;
    note(node, "looks up the name", name);
    names_.insert(name);
  }

  void on_dead_dial(raft::NodeId node, const LineFacts& dial) {
    note(node, "dials", fmt::format("{}:{}", dial.detail, dial.number));
    if (dial.detail == "127.0.0.1" || dial.detail == "127.0.1.1")
      dialed_ports_.insert(static_cast<std::uint16_t>(dial.number));
    else if (!dial.detail.starts_with("10.77."))
      dials_elsewhere_ = true;
  }

  // The kind states one port for all nodes, and only one of them listens on it.
  void advise_on_ports() {
    for (const auto& [key, stated] : {std::pair("ready", &spec_.processes.front().ready_port),
                                      {"wire", &spec_.wire.port},
                                      {"client", &spec_.layout.client_port}}) {
      const bool is_copy_of_ready = stated == &spec_.layout.client_port && spec_.driver.empty();
      if (stated->is_per_node() || is_copy_of_ready) continue;
      for (const node::Port& port : ports_) {
        if (!std::ranges::contains(port.numbers, stated->of({}))) continue;
        lines_.push_back(fmt::format("{}: {{port: {}}}", key, port.text()));
        restated_.insert(port);
      }
    }
    if (!restated_.empty()) remarks_.emplace_back("Each node listens on ports of its own.");
  }

  void advise_on_loopback() {
    const node::NodeLayout& layout = spec_.layout;
    std::vector<std::string> further;
    bool is_needed = false;
    bool lacks_port = false;
    for (const node::Port& port : ports_) {
      const bool is_stated = restated_.contains(port) || layout.owner_of(port.numbers.front());
      std::size_t dialed = 0;
      for (const std::uint16_t number : port.numbers)
        dialed += dialed_ports_.erase(number);
      const bool is_local = local_ports_.contains(port.numbers.front());
      is_needed = is_needed || dialed > 0 || (is_stated && is_local);
      if (!is_stated && (dialed > 0 || layout.is_on_loopback)) further.push_back(port.text());
      if (!is_stated && dialed > 0) lacks_port = true;
    }
    if (lacks_port || (is_needed && !layout.is_on_loopback)) {
      lines_.push_back(further.empty() ? "loopback: true"
                                       : fmt::format("loopback: [{}]", fmt::join(further, ", ")));
    }
    if (!dialed_ports_.empty()) {
      remarks_.push_back(fmt::format(
          "Each node has a loopback address of its own, and none of the {} was seen to listen on "
          "port {}. If the cluster is larger, state its size: `fixed: {{nodes: 5}}`. If nodes exit "
          "when the first one is not there yet, say `starts: joining`. If the peers are ports on "
          "localhost, list them: `loopback: [8001, 8002, 8003]`.",
          nodes_, fmt::join(dialed_ports_, " or ")));
    }
    if (dials_elsewhere_) {
      remarks_.emplace_back(
          "A node can reach its peers only by `{address}`, `{host}`, or a port on 127.0.0.1. Give "
          "the server one of these, in its command or in `files`.");
    }
  }

  void advise_on_names() {
    std::map<std::string, std::vector<std::string>> families;
    for (const std::string& name : names_)
      families[pattern_of_host(name)].push_back(name);
    const auto by_size = [](const auto& family) { return family.second.size(); };
    if (families.empty()) return;
    const auto& [pattern, names] = *std::ranges::max_element(families, {}, by_size);
    const std::vector<std::string>& stated = spec_.layout.hosts;
    const bool names_all = names.size() == nodes_ || (names.size() > nodes_ && !pattern.empty());
    if (names_all && stated.empty()) {
      lines_.push_back(fmt::format("hosts: [{}]", fmt::join(names, ", ")));
    } else if (stated == std::vector{pattern} || (stated.empty() && pattern == "n{number}")) {
      remarks_.emplace_back(
          "If the cluster is larger, state its size: `fixed: {nodes: 5}`. If it counts from 0, say "
          "`names_from: 0`.");
    } else if (!pattern.empty()) {
      lines_.push_back(fmt::format(R"(hosts: "{}")", pattern));
    } else {
      remarks_.emplace_back("If these are nodes, list the names of all under `hosts`.");
    }
  }

  const node::ServerSpec& spec_;
  const unsigned nodes_;
  const std::vector<node::Port> ports_;
  std::set<std::uint16_t> local_ports_;   // on which a node listens only at 127.0.0.1
  std::set<std::uint16_t> dialed_ports_;  // in vain, at that address
  std::set<node::Port> restated_;
  std::set<std::string> names_;
  std::set<std::string> named_;
  bool dials_elsewhere_ = false;
  std::vector<std::string> seen_;
  std::vector<std::string> remarks_;
  std::vector<std::string> lines_;
};

}  // namespace

std::vector<node::Port> per_node_ports(const PortsOfNodes& used) {
  std::multiset<std::uint16_t> all;
  for (const auto& [node, ports] : used)
    all.insert(ports.begin(), ports.end());
  std::map<std::size_t, std::vector<std::uint16_t>> by_job;
  for (const auto& [node, ports] : used) {
    std::size_t job = 0;
    for (const std::uint16_t port : ports)
      if (all.count(port) == 1) by_job[job++].push_back(port);
  }
  std::vector<node::Port> found;
  for (auto& [job, ports] : by_job) {
    if (ports.size() != used.size()) return {};
    found.push_back(node::Port::of_list(std::move(ports)));
  }
  return found;
}

ConnectivityDiagnosis connectivity_in(const NetworkUses& uses, const scenario::NodeKind& kind,
                                      unsigned nodes) {
  return Diagnosis(uses, kind, nodes).result();
}

}  // namespace engine
