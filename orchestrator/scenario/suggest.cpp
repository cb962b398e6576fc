// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/suggest.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

namespace scenario {
namespace {

struct Synonym {
  std::string_view theirs, ours;  // `theirs` may be several words
};

// Terms of Chaos Mesh, tc-netem, toxiproxy, Jepsen, k6, etcd and the 6.5840 lab, and common
// synonyms.
constexpr Synonym kSynonyms[] = {
    {"action", "fault"},
    {"type", "fault"},
    {"toxic", "fault"},
    {"nemesis", "fault"},
    {"inject", "fault"},
    {"wait", "wait_for"},
    {"wait_until", "wait_for"},
    {"assert", "expect"},
    {"check", "expect"},
    {"one", "agree"},
    {"submit", "start"},
    {"pause", "sleep"},
    {"suspend", "sleep"},
    {"loop", "repeat"},
    {"join", "add"},
    {"add_node", "add"},
    {"add_voter", "add"},
    {"add_server", "add"},
    {"leave", "remove"},
    {"evict", "remove"},
    {"remove_node", "remove"},
    {"remove_server", "remove"},
    {"step_down", "transfer"},
    {"transfer_leader", "transfer"},
    {"transfer_leadership", "transfer"},
    {"move_leader", "transfer"},
    {"recover", "heal"},
    {"reconnect", "heal"},
    {"resume", "restart"},
    {"from", "src"},
    {"source", "src"},
    {"to", "dst"},
    {"dest", "dst"},
    {"destination", "dst"},
    {"target", "isolate"},
    {"target", "dst"},
    {"target", "to"},
    {"instead_of", "replacing"},
    {"node", "target"},
    {"nodes", "target"},
    {"selector", "target"},
    {"mode", "target"},
    {"deadline", "duration"},
    {"deadline", "timeout"},
    {"loss", "percent"},
    {"probability", "percent"},
    {"toxicity", "percent"},
    {"rate", "percent"},
    {"delay", "latency"},
    {"variance", "jitter"},
    {"message_types", "messages"},
    {"count", "times"},
    {"times", "count"},
    {"times", "at_most"},
    {"index", "log_index"},
    {"term_number", "term"},
    {"members", "voters"},
    {"members", "nodes"},
    {"servers", "nodes"},
    {"size", "nodes"},
    {"heartbeat", "heartbeat_interval"},
    {"heartbeat_timeout", "heartbeat_interval"},
    {"noop", "noop_on_election"},
    {"prevote", "pre_vote"},
    {"sticky_leader", "leader_stickiness"},
    {"read_only_option", "reads"},
    {"lease_based", "lease"},
    {"readindex", "read_index"},
    {"clock_drift_bound", "max_clock_drift"},
    {"snapshot_count", "snapshot_threshold"},
    {"snapshot_entries", "snapshot_threshold"},
    {"snapshot_catchup_entries", "trailing_entries"},
    {"trailing_logs", "trailing_entries"},
    {"trailing", "trailing_entries"},
    {"max_size_per_msg", "max_append_bytes"},
    {"max_inflight_msgs", "max_in_flight"},
    {"max_inflight_bytes", "max_in_flight_bytes"},
    {"max_uncommitted_size", "max_uncommitted_bytes"},
    {"peers", "voters"},
    {"initial_cluster", "voters"},
    {"observer", "learner"},
    {"observers", "learners"},
    {"non_voters", "learners"},
    {"nonvoters", "learners"},
    {"concurrency", "clients"},
    {"value_bytes", "value_size"},
    {"settle", "finish"},
    {"final", "finish"},
    {"timeout", "time_limit"},
    {"time-limit", "time_limit"},
    {"deadline", "time_limit"},
    {"invariants", "checks"},
    {"thresholds", "checks"},
    {"scenario", "steps"},
    {"network_partition", "partition"},
    {"netsplit", "partition"},
    {"cut", "partition"},
    {"disconnect", "partition"},
    {"drop", "loss"},
    {"crash", "kill"},
    {"sigkill", "kill"},
    {"pod-kill", "kill"},
    {"stop", "terminate"},
    {"sigterm", "terminate"},
    {"resume", "heal"},
    {"latency", "delay"},
    {"write", "put"},
    {"get", "read"},
    {"any", "one"},
    {"primary", "leader"},
    {"primaries", "leader"},
    {"gaussian", "normal"},
    {"ingress", "to"},
    {"egress", "from"},
    {"for length lasts time", "duration"},
    {"within", "timeout"},
    {"expect expected equals result returns val", "value"},
    {"expect expected old", "from"},
    {"new value", "to"},
    {"random any_node random_node", "one"},
    {"everyone everything", "all"},
    {"master", "leader"},
    {"replica secondary", "follower"},
    {"replicas others", "followers"},
    {"replicas count node_count", "nodes"},
    {"on who victim", "target"},
    {"node target on", "at"},
    {"node nodes target on", "of"},
    {"node nodes", "isolate"},
    {"between split partitions sides", "groups"},
    {"percentage chance ratio", "percent"},
    {"by amount", "latency"},
    {"offset shift", "jump"},
    {"speed factor", "rate"},
    {"rate limit bandwidth", "bytes_per_second"},
    {"iterations rounds n", "times"},
    {"do body actions events faults timeline", "steps"},
    {"load traffic", "workload"},
    {"workers threads users vus", "clients"},
    {"qps rps tps ops_per_second throughput", "rate"},
    {"ops requests", "operations"},
    {"assert assertions expect verify", "checks"},
    {"linearizability", "linearizable"},
    {"limits slo", "thresholds"},
    {"downtime outages unavailability availability", "outage"},
    {"catch_up catches_up in_sync synced up_to_date", "caught_up"},
    {"title label description comment", "name"},
    {"vars params", "variables"},
    {"system server implementation type", "kind"},
    {"read", "get"},
    {"await", "wait_for"},
    {"verify", "expect"},
    {"freeze hang suspend sigstop", "pause"},
    {"isolate split split_brain", "partition"},
    {"skew time", "clock"},
    {"restart restarts reboot", "kill"},
    {"lag", "delay"},
    {"throttle", "bandwidth"},
    {"shutdown", "terminate"},
    {"power_off power_failure", "power_loss"},
    {"enospc full_disk", "disk_full"},
    {"elected exists true", "one"},
    {"cmd args binary exec entrypoint run start", "command"},
    {"env", "environment"},
    {"protocol type", "speaks"},
    {"client", "driver"},
    {"healthcheck health_check readiness", "ready"},
    {"init", "setup"},
    {"config", "files"},
    {"faults", "motifs"},
    {"base", "extends"},
    {"list", "ls"},
    {"lint", "validate"},
    {"fuzz chaos stress", "soak"},
    {"tail show timeline", "logs"},
    {"minimize reduce", "shrink"},
    {"replay start simulate", "run"},
    {"ui web dashboard compare diff", "serve"},
};

// Optimal string alignment distance: insertions, deletions, substitutions, and swaps of adjacent
// characters.
std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before_last(b.size() + 1);
  std::vector<std::size_t> last(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j)
    row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::swap(before_last, last);
    std::swap(last, row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({replaced, last[j] + 1, row[j - 1] + 1});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before_last[j - 2] + 1);
    }
  }
  return row[b.size()];
}

bool contains(const std::vector<std::string_view>& words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// Whether one word is a part of the other, as with "num_nodes" and "nodes".
bool overlap(std::string_view a, std::string_view b) {
  if (a.size() < b.size()) std::swap(a, b);
  return b.size() > 3 && fmt::format("_{}_", a).find(fmt::format("_{}_", b)) != std::string::npos;
}

}  // namespace

bool is_among(std::string_view word, std::string_view words) {
  return words.find(word) != words.npos && word.find(' ') == word.npos &&
         fmt::format(" {} ", words).find(fmt::format(" {} ", word)) != std::string::npos;
}

std::string_view nearest(std::string_view word, const std::vector<std::string_view>& candidates) {
  constexpr std::size_t kLongest = 64;  // every word of the language is shorter
  if (word.size() > kLongest) return {};
  for (const Synonym& synonym : kSynonyms) {
    if (is_among(word, synonym.theirs) && contains(candidates, synonym.ours)) return synonym.ours;
  }
  std::string_view best;
  std::size_t best_distance = kLongest;
  for (const std::string_view candidate : candidates) {
    const std::size_t d = distance(word, candidate);
    const std::size_t longer = std::max(word.size(), candidate.size());
    const bool near = d <= std::max<std::size_t>(1, longer / 3) && d < candidate.size();
    if (near && d < best_distance) {
      best = candidate;
      best_distance = d;
    }
  }
  if (!best.empty()) return best;
  std::string plain(word);
  for (char& c : plain)
    c = c == '-' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (plain != word) return nearest(plain, candidates);
  const auto overlaps = [word](std::string_view candidate) { return overlap(word, candidate); };
  return std::ranges::count_if(candidates, overlaps) == 1
             ? *std::ranges::find_if(candidates, overlaps)
             : best;
}

std::vector<std::string_view> most_similar(std::string_view word,
                                           std::vector<std::string_view> candidates) {
  constexpr std::size_t kShown = 3;
  constexpr std::size_t kCompared = 64;  // characters
  word = word.substr(0, kCompared);
  std::ranges::stable_sort(candidates, {}, [word](std::string_view candidate) {
    return static_cast<double>(distance(word, candidate)) /
           static_cast<double>(std::max(word.size(), candidate.size()));
  });
  candidates.resize(std::min(candidates.size(), kShown));
  return candidates;
}

std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& candidates) {
  const std::string_view meant = nearest(word, candidates);
  return meant.empty() ? std::string() : fmt::format("; did you mean '{}'?", meant);
}

}  // namespace scenario
