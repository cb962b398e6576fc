// SPDX-License-Identifier: Apache-2.0
// Messages between the network and the orchestrator: JSON objects between the orchestrator's ROUTER
// and the proxy's DEALER (routing id "proxy"). The simulator passes the same structs without
// encoding them.
//
// The same connection carries the frames between the nodes and the clients (wire/envelope.h). No
// frame is JSON, and no JSON is a frame.
//
// Commands, each with an id that the orchestrator chooses and the answer repeats:
//   {"type":"node_up","id":1,"node":"n1","incarnation":1,"peer":"n1.1.3f"}   "peer" may be missing
//   {"type":"node_down","id":2,"node":"n1"}
//   {"type":"node_down","id":2,"node":"n1","unread":[{"peer":2,"port":7000,"peer_port":40000}]}
//   {"type":"add_rule","id":3,"rule":RULE}      "replace_rule" if a rule with its id is in force
//   {"type":"remove_rule","id":4,"rule":"cut"}
//   {"type":"release","id":5,"rule":"votes","places":[2,1]}   "places" may be missing: all
//   {"type":"heal_all","id":6}
//   {"type":"totals","id":7}
//   {"type":"stop","id":8}     drop the messages in flight, write the totals, answer, exit
//   {"type":"watch","id":9,"watch":1,"src":["n1"]}   with the fields that limit a RULE
// RULE is {"id":"slow","fault":"delay","latency_us":80000} with the parameters that proxy/faults.h
// lists for the fault. These fields limit it to some messages: "src":["n1"], "dst":["n2","n3"],
// "links":[["n1","n2"],["n2","n1"]], "messages":["append_entries"], and the parameters that
// proxy/selection.h lists. A partition needs "links".
//
// Reports:
//   {"type":"ready","endpoint":"ipc:///run/net"}        once, as soon as nodes can connect there
//   {"type":"done","id":1}                              the command is in effect
//   {"type":"seen","watch":1}                           once: a message matched the watch
//   {"type":"lost","request":12}                        with --tell-losses, for the clients
//   {"type":"totals","id":7,"links":[{"src":"n1","dst":"n2",SUMS}],
//    "types":[{"type":"append_entries","kind":"request",SUMS}],
//    "rules":[{"rule":"slow","matched":3,"affected":3,"held":0}],
//    "malformed":{"messages":0,"bytes":0}}
//                                                       the answer to totals and stop; proxy/sums.h
//                                                       explains SUMS
//   {"type":"error","id":3,"reason":"no node n9 among 5"}   the command changed nothing; without id
//                                                       if the command has no readable one
// A field that is missing, unknown, of another type or out of range makes a message malformed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "proxy/change.h"
#include "proxy/sums.h"
#include "proxy/wire/outlined.h"
#include "proxy/wire/result.h"

namespace proxy {

struct AskTotals {
  friend bool operator==(const AskTotals&, const AskTotals&) = default;
};
struct Stop {
  friend bool operator==(const Stop&, const Stop&) = default;
};
using Request = std::variant<Change, AskTotals, Stop>;

struct Command {
  std::uint64_t id = 0;
  Request request;
  friend bool operator==(const Command&, const Command&) = default;
};

struct Ready {
  std::string endpoint;
  friend bool operator==(const Ready&, const Ready&) = default;
};
struct Done {
  std::uint64_t id = 0;
  friend bool operator==(const Done&, const Done&) = default;
};
struct Totals {
  std::uint64_t id = 0;
  Sums sums;
  friend bool operator==(const Totals&, const Totals&) = default;
};
struct Refused {
  std::optional<std::uint64_t> id;
  std::string reason;
  friend bool operator==(const Refused&, const Refused&) = default;
};
struct Seen {
  std::uint64_t watch = 0;  // of WatchLinks
  friend bool operator==(const Seen&, const Seen&) = default;
};
// A client's request was lost, or the reply that named it.
struct Lost {
  MessageId request = 0;
  friend bool operator==(const Lost&, const Lost&) = default;
};
using Report = Outlined<std::variant<Ready, Done, Totals, Refused, Seen, Lost>>;

// Longer control messages are malformed.
inline constexpr std::size_t kMaxControlMessage = std::size_t{4} << 20;  // bytes

std::string encode(const Command& command);
// Returns Refused, ready to be sent back, for a malformed command.
std::variant<Command, Refused> decode_command(std::string_view text);

std::string encode(const Report& report);
squall::Result<Report> decode_report(std::string_view text);

}  // namespace proxy
