// SPDX-License-Identifier: Apache-2.0
// The lines of network.jsonl. Each begins with `time` (UTC), `mono_us` (the monotonic clock, shared
// by all processes of the machine) and `event`. MESSAGE is src src_inc msg_id [copy] dst type kind
// bytes: `copy` is the number of a copy that the network made.
//
//   forwarded    MESSAGE                        handed to the receiver's connection; a later
//                                               `dropped` means that the connection refused it
//   dropped      MESSAGE reason [rule]          the message's outcome
//   dropped      reason="malformed" peer what bytes   not a message; `peer` is the sender's routing
//                                               id, `what` the error
//   delayed      MESSAGE latency_us rule        the rule's share of the delay
//   held         MESSAGE rule                   until the rule releases it or ends
//   duplicated   MESSAGE latency_us rule        the birth of a copy, which follows so much later
//   corrupted    MESSAGE rule                   the receiver gets it with wrong bits
//   node_up      node inc
//   node_down    node inc
//   rule_added   rule
//   rule_removed rule
//   released     rule                           messages that the rule held go on
//   healed                                      all rules are removed
//   connection   state [pid]                    a process opened or closed a connection,
//                                               or did not finish its greeting
//   stalled      late_us                        the proxy released messages late
//   capped       lines cap_bytes                the log omits further `lines`, which is "forwarded"
//                                               or "malformed"
//   link_total   src dst COUNTS                 at the end; COUNTS is sent duplicated delivered
//   type_total   type kind COUNTS               in_flight dropped, see proxy/sums.h
//   rule_total   rule matched affected
//   network_total  COUNTS balanced
//
// (src, src_inc, msg_id, copy) identifies a message in all evidence. A message without a `dropped`
// line was delivered; if the log ends without totals, it may also have been in flight. One line
// names each rule that affected a message. `forwarded` lines and lines about malformed messages
// each have a limit in bytes, so that they do not fill the disk. All other lines are always
// written.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "proxy/effect.h"
#include "proxy/faults.h"
#include "proxy/sums.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/json.h"

namespace proxy {

// Limits for the `forwarded` lines of a run, in bytes.
inline constexpr std::uint64_t kLogCap = std::uint64_t{16} << 20;
inline constexpr std::uint64_t kNoLogCap = ~std::uint64_t{0};

// A message in flight.
struct Flight {
  Envelope envelope;
  std::uint64_t bytes = 0;                      // of the whole frame
  Incarnation receiver = Incarnation::unknown;  // dst's incarnation when the message entered
  std::uint32_t copy = 0;                       // of a copy, from 1; 0: the message itself
  std::uint64_t damage = 0;                     // see Effect::damage
};

// One line about a message.
struct MessageNote {
  Fate fate = Fate::forwarded;
  const Flight* flight = nullptr;
  Time at{};
  std::string_view rule{};
  Duration latency{};         // delayed, duplicated
  std::string_view reason{};  // dropped
};
std::string_view event_name(Fate fate);

// Takes the notes about messages in place of their lines.
class MessageSink {
 public:
  virtual ~MessageSink() = default;
  // The other lines that precede the next note.
  virtual void on_lines(std::string_view lines) = 0;
  virtual void on_message(const MessageNote& note) = 0;
};

// Collects lines in memory. The owner writes them to the file before the logged events take
// effect.
class NetworkLog {
 public:
  struct Settings {
    std::chrono::microseconds wall_offset{};  // the time since 1970 minus mono_us
    std::uint64_t cap_bytes = kLogCap;        // limit for `forwarded` lines
    MessageSink* sink = nullptr;              // must outlive the log
  };
  explicit NetworkLog(const Settings& settings);

  void dropped(const Flight& flight, DropReason reason, std::string_view rule, Time now);
  void malformed(std::string_view peer, std::string_view detail, std::uint64_t bytes, Time now);
  // What a rule does to a message other than dropping it.
  void affected(const Flight& flight, std::string_view rule, const Effect& effect, Time now);
  void forwarded(const Flight& flight, Time now);
  void node_up(Address node, Incarnation incarnation, Time now);
  void node_down(Address node, Incarnation incarnation, Time now);
  void rule_added(std::string_view rule, Time now);
  void rule_removed(std::string_view rule, Time now);
  void released(std::string_view rule, Time now);
  void healed(Time now);
  // `pid` is 0 if it is unknown.
  void connection(std::string_view state, std::int64_t pid, Time now);
  void stalled(Duration late, Time now);
  void totals(const Sums& sums, Time now);

  // The lines since the owner last cleared them.
  std::string& lines() { return lines_; }

 private:
  JsonLine begin(std::string_view event, Time now);
  void record(const MessageNote& note);
  std::string_view time_fields(Time now);

  struct Budget {
    std::uint64_t cap;  // bytes
    std::uint64_t used = 0;
    bool spent = false;
  };
  // Counts the lines after `start`. Once they exceed the budget, replaces them by a `capped` line.
  void charge(Budget& budget, std::size_t start, std::string_view kind, Time now);

  Settings settings_;
  Budget forwarded_;
  Budget malformed_;
  Time time_{};              // of time_fields_
  std::string time_fields_;  // with which all lines of one moment begin
  std::string lines_;
};

}  // namespace proxy
