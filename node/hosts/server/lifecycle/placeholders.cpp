// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/placeholders.h"

#include <optional>
#include <stdexcept>

#include <fmt/format.h>

#include "node/hosts/server/packets/packet.h"

namespace node {
namespace {

std::string fill_for(const Placeholders& values, raft::NodeId node, std::string_view text);

std::optional<std::string> single_value(const Placeholders& values, raft::NodeId node,
                                        std::string_view name) {
  const raft::Settings& raft = values.settings.raft;
  const auto in_ms = [](raft::Duration time) { return std::to_string(time.count() / 1000); };
  const NodeLayout& layout = values.layout;
  if (name == "name") return layout.name_of(node);
  if (name == "host" || name == "first_host") {
    if (!values.why_no_host_names.empty()) {
      throw std::runtime_error(fmt::format(
          "the kind uses {{{}}}, but nodes can have no host names here: {}; use {{address}}", name,
          values.why_no_host_names));
    }
    return layout.host_of(name == "host" ? node : raft::NodeId{1});
  }
  if (name == "number") return std::to_string(layout.number_of(node));
  if (name == "port" && layout.peer_port.is_set()) return std::to_string(layout.peer_port.of(node));
  if (name == "client_port" && layout.client_port.is_set())
    return std::to_string(layout.client_port.of(node));
  if (name == "address" || name == "first_address") {
    if (layout.is_on_loopback) return ip_text(kLoopbackIp);
    const raft::NodeId whose = name == "address" ? node : raft::NodeId{1};
    return values.address ? values.address(whose) : address_of(whose);
  }
  if (name == "nodes") return std::to_string(values.nodes);
  if (name == "state") return values.state;
  if (name == "config") return values.config;
  if (name == "here") return values.here;
  if (name == "shared" && values.shared) return values.shared();
  if (name == "election_timeout_ms") return in_ms(raft.election_timeout_min);
  if (name == "election_timeout_max_ms") return in_ms(raft.election_timeout_max);
  if (name == "heartbeat_interval_ms") return in_ms(raft.heartbeat_interval);
  if (name == "snapshot_threshold") return std::to_string(values.settings.snapshot_threshold);
  if (name == "pre_vote") return raft.pre_vote ? "true" : "false";
  return std::nullopt;
}

std::optional<std::string> list_value(const Placeholders& values, std::string_view name,
                                      std::string_view each) {
  const bool of_peers = name == "peers" || name == "peer_lines" || name == "peer_args";
  if (!of_peers && name != "members" && name != "member_lines" && name != "member_args")
    return std::nullopt;
  std::string list;
  for (const raft::NodeId member : values.members) {
    if (of_peers && member == values.settings.raft.self) continue;
    list += fill_for(values, member, each);
    list += name.ends_with("_lines") ? '\n' : name.ends_with("_args") ? ' ' : ',';
  }
  if (!list.empty()) list.pop_back();
  return list;
}

// The text between the brace that `text` begins with and its partner.
std::optional<std::string_view> within_braces(std::string_view text) {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{') ++depth;
    if (text[at] == '}' && --depth == 0) return text.substr(1, at - 1);
  }
  return std::nullopt;
}

std::string fill_for(const Placeholders& values, raft::NodeId node, std::string_view text) {
  std::string filled;
  while (!text.empty()) {
    const auto inner = text[0] == '{' ? within_braces(text) : std::nullopt;
    std::optional<std::string> value;
    const bool is_shell_variable = filled.ends_with('$');
    if (inner && !is_shell_variable) {
      const std::size_t colon = inner->find(':');
      value = colon == std::string_view::npos
                  ? single_value(values, node, *inner)
                  : list_value(values, inner->substr(0, colon), inner->substr(colon + 1));
    }
    filled += value ? std::string_view(*value) : text.substr(0, 1);
    text.remove_prefix(value ? inner->size() + 2 : 1);
  }
  return filled;
}

}  // namespace

std::string Placeholders::fill(std::string_view text) const {
  return fill_for(*this, settings.raft.self, text);
}

}  // namespace node
