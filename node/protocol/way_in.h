// SPDX-License-Identifier: Apache-2.0
// The ways in which an implementation of Raft can join a cluster: the values of `speaks` in a kind
// file. Code asks a way in for a capability and never compares its name. A new one gets a row here,
// and a folder in node/hosts/ that implements node::Node.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace node {

// The part of squall-node that runs the implementation.
enum class HostType : std::uint8_t {
  none,     // the implementation has the sockets and logs of squall-node itself
  library,  // node/hosts/library/
  program,  // node/hosts/program/
  server,   // node/hosts/server/
};

// Within the state folder of a node.
inline constexpr std::string_view kWorkFolder = "work";

struct WayIn {
  std::string_view name;
  HostType host = HostType::none;
  bool has_store = false;        // squall's key-value store runs on top of the kind's log
  bool takes_time = false;       // from squall, which can therefore change or stop its clock
  bool has_texts = false;        // values are texts, and a failed cas returns the one that it found
  bool takes_controls = false;   // squall can ask it to change members or to transfer leadership
  bool has_message_ids = false;  // the number of a request is the unique id of its message

  bool has_own_files = false;  // in kWorkFolder, beside the files of its host
  bool sends_packets = false;  // its messages are IP packets, which show no type and no term

  bool has_own_network = false;     // a network namespace, with ports and connections
  bool is_installed = false;        // its program comes from a package, which a machine may lack
  bool has_driver = false;          // requests go through its own client, with values of any text
  bool gets_requests_once = false;  // clients never retry a request, and open no session
  bool is_polled = false;           // it reports no role and no term; squall asks who leads
  bool serves_late = false;         // the cluster may need time to serve once its nodes are ready
  bool starts_once_added = false;   // a new member can start only after the others have accepted it

  bool is_hosted() const { return host != HostType::none; }
  bool is_program() const { return host == HostType::program; }
  bool is_library() const { return host == HostType::library; }
  bool is_binary() const { return host == HostType::server; }
  friend bool operator==(const WayIn&, const WayIn&) = default;
};

constexpr WayIn kNative{.name = "squall",
                        .has_store = true,
                        .takes_time = true,
                        .has_texts = true,
                        .takes_controls = true};

constexpr std::array kWaysIn{
    WayIn{.name = "log",
          .host = HostType::library,
          .has_store = true,
          .takes_time = true,
          .has_texts = true,
          .takes_controls = true},
    WayIn{.name = "server",
          .host = HostType::library,
          .takes_time = true,
          .has_texts = true,
          .takes_controls = true},
    WayIn{.name = "maelstrom",
          .host = HostType::program,
          .has_message_ids = true,
          .has_own_files = true},
    WayIn{.name = "ip",
          .host = HostType::server,
          .takes_controls = true,
          .has_message_ids = true,
          .has_own_files = true,
          .sends_packets = true,
          .has_own_network = true,
          .is_installed = true,
          .has_driver = true,
          .gets_requests_once = true,
          .is_polled = true,
          .serves_late = true,
          .starts_once_added = true},
    kNative,
};

// Null if there is none of this name.
inline const WayIn* find_way_in(std::string_view name) {
  for (const WayIn& way : kWaysIn) {
    if (way.name == name) return &way;
  }
  return nullptr;
}

}  // namespace node
