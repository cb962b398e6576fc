// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/named_faults.h"

#include <algorithm>

namespace search {
namespace {

// The times suit an election timeout of 300 ms, and a slower kind stretches them. Only n3 loses
// data, so that the others stay a quorum.
constexpr std::string_view kPlainFaults = R"(
grammar: plain
rules:
  victim: {one_of: [leader, follower]}
  links: {one_of: [~, {src: $victim}, {dst: $victim}]}
  lasting: {duration: 600ms..900ms}
  restarted: {restart_after: {one_of: [0ms, 100ms..600ms]}}
motifs:
  partition: {steps: {fault: partition, isolate: $victim, with: $lasting}}
  swizzle: {steps: {fault: swizzle, interval: 100ms..300ms}}
  delay: {steps: {fault: delay, latency: 20ms..200ms, with: [$links, $lasting]}}
  loss: {steps: {fault: loss, percent: 10..60, with: [$links, $lasting]}}
  duplicate: {steps: {fault: duplicate, percent: 30..100, with: [$links, $lasting]}}
  reorder:
    steps: {fault: reorder, percent: 30..80, latency: 30ms..300ms, with: [$links, $lasting]}
  corrupt: {steps: {fault: corrupt, percent: 10..30, with: [$links, $lasting]}}
  bandwidth: {steps: {fault: bandwidth, bytes_per_second: 2000..20000, with: [$links, $lasting]}}
  limit_data: {steps: {fault: limit_data, bytes: 200..1000, with: [$links, $lasting]}}
  clog: {steps: {fault: clog, stall: 100ms..400ms, with: [$links, $lasting]}}
  hold: {steps: {fault: hold, with: [$links, $lasting]}}
  unreliable: {steps: {fault: unreliable, with: $lasting}}
  long_reordering: {steps: {fault: long_reordering, with: $lasting}}
  reset: {steps: {fault: reset, target: $victim}}
  # A server looks up a name when it reconnects.
  resolver:
    only_for: dns
    steps:
      - {fault: resolver, target: all, lookups: {one_of: [fail, hang]}, with: $lasting}
      - {fault: reset, target: all}
  dns:
    only_for: dns
    steps: [{fault: dns, target: all, record: missing, with: $lasting}, {fault: reset, target: all}]
  kill: {steps: {fault: kill, target: $victim, with: $restarted}}
  terminate: {steps: {fault: terminate, target: $victim, with: $restarted}}
  blackout: {steps: {fault: blackout, with: $restarted}}
  restart_all: {steps: {fault: restart_all}}
  rolling_restart: {steps: {fault: rolling_restart, with: $restarted}}
  pause: {steps: {fault: pause, target: $victim, with: $lasting}}
  slow: {steps: {fault: slow, target: $victim, cpu_percent: 10..60, with: $lasting}}
  # A lease must survive these rates.
  clock: {steps: {fault: clock, target: $victim, rate: {one_of: [0.97, 1.03]}, with: $lasting}}
  freeze_timers: {steps: {fault: freeze_timers, target: follower, with: $lasting}}
  power_loss: {steps: {fault: power_loss, target: $victim, with: $restarted}}
  slow_disk: {steps: {fault: slow_disk, target: $victim, latency: 30ms..300ms, with: $lasting}}
  disk_error:
    steps:
      - {fault: disk_error, target: n3, calls: {one_of: [sync, write]}, nth: 1..3, duration: 600ms}
      - sleep: 700ms
      - restart: all
  disk_full:
    steps:
      - {fault: disk_full, target: n3, after_bytes: 0..200, duration: 600ms}
      - sleep: 700ms
      - restart: all
  corrupt_file:
    steps:
      only_if: {count: {of: followers, at_least: 2}}
      fault: corrupt_file
      target: n3
      part: body
      restart_after: 0ms
  # Raft allows a new disk only to a node that nobody counts on.
  wipe:
    steps:
      - heal: all
      - restart: all
      - race:
          - sleep: 6s
          - serial:
              - add: {nodes: all, timeout: 12s, may_fail: false}
              - remove: {nodes: n3, timeout: 12s, may_fail: false}
              - sleep: 600ms
              - {fault: wipe, target: n3, restart_after: 0ms}
      - add: {nodes: n3, timeout: 15s}
  membership: {steps: [{remove: {nodes: n3, timeout: 3s}}, {add: {nodes: n3, timeout: 4s}}]}
  transfer: {steps: {transfer: {to: follower, timeout: 600ms}}}
  maintenance: {only_for: actions, steps: {run: {action: $action, timeout: 1s}}}
between: {sleep: 900ms..1200ms}
)";

}  // namespace

const Grammar& plain_faults() {
  static const Grammar kPlain = read_grammar(scenario::parse_yaml(kPlainFaults, "plain"));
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
