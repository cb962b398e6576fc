// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/writer.h"

namespace scenario {
namespace {

using can::lists;
using squall::FaultNeed;

// Something that some kinds lack, and the words of steps and workloads that need it. A word is a
// key, "key.key" for a key inside another, "key=value", or "=value" under any key.
struct KindNeed {
  Capability capability;
  std::vector<std::string_view> words;
  bool guess_suffices = false;           // where the word aims a fault
  std::optional<FaultNeed> of_faults{};  // the faults whose traits state this need it, too
};

// From 2025 on the lab's service has a conditional put in place of the append, and so have its
// tests.
bool swaps_for_appends(const NodeKind& kind) {
  return kind.has_clerks() && !has(kind, can::kAppend) && has(kind, can::kCas);
}

// A scenario with points is about Raft, and any write will do.
bool may_swap_for_points(const Scenario& scenario, const NodeKind& kind) {
  return !scenario.points.empty() && kind.has_wire() && !has(kind, can::kAppend) &&
         has(kind, can::kCas);
}

void replace_appends_by_swaps(WorkloadSpec& workload) {
  using Type = WorkloadSpec::Type;
  workload.mix.cas += std::exchange(workload.mix.append, 0);
  if (workload.type != Type::append && workload.type != Type::list_append) return;
  workload.type = Type::mixed;
  // Only clients that share a key can make each other's swaps fail.
  if (std::exchange(workload.private_keys, false)) workload.keys = 1;
}

bool can_show_roles(const NodeKind& kind) {
  return reports_roles(kind) || kind.has_wire();
}

bool can_repeat_first_start(const NodeKind& kind) {
  const auto bootstraps = [](const node::ServerProcess& one) { return !one.bootstrap.empty(); };
  return kind.server().spec.starts == node::Starts::together &&
         kind.server().spec.initiate.empty() && kind.server().spec.formed.empty() &&
         std::ranges::none_of(kind.server().spec.processes, bootstraps);
}

const std::vector<KindNeed>& kind_needs() {
  using namespace can;
  constexpr std::string_view kNoRoles = "reports no roles";
  constexpr std::string_view kNoLabels = "does not label its messages";
  constexpr std::string_view kOwnIndexes = "numbers its entries in its own way";
  constexpr std::string_view kOwnClock = "is a program with its own clock";
  constexpr std::string_view kUnseen = "is a server, whose terms and messages squall does not see";
  static const std::vector<std::string_view> of_entries{
      "agree",         "start",        "submit",           "applied",
      "applied_index", "commit_index", "only_if.accepted", "unless.accepted"};
  static const std::vector<KindNeed> all = {
      {kRequests,
       {"get", "put", "cas", "append", "acknowledged", "operation", "availability_gap",
        "throughput", "thresholds.latency"}},
      {{can_show_roles, kNoRoles, "`wire`, or `evidence: [leader]`"},
       {"=leader", "=follower", "=followers"},
       true},
      {{can_show_roles, kNoRoles, "`wire`, or `evidence: [leader]`"},
       {"=old_leader", "shape=primaries", "leader", "terms", "role", "term_changed",
        "term_unchanged", "election_duration", "transfer"}},
      {{can_repeat_first_start, "forms its cluster by commands that run only once"},
       {"while_starting"}},
      {{[](Kind k) { return k.persists; }, "persists nothing", "`persists: true`"},
       {},
       false,
       FaultNeed::persistence},
      {{[](Kind k) { return !k.server().spec.layout.is_on_loopback; },
        "has all its nodes on the loopback address"},
       {"address=new", "address=swapped", "fault=dns", "fault=resolver"}},
      {{[](Kind k) { return has(k, kApplied) || k.has_wire(); }, kApplied.lack, kWireKey},
       of_entries},
      {{[](Kind k) { return has(k, kApplied) || k.takes_requests(); }, kRequests.lack, kClientKey},
       of_entries},
      {kApplied,
       {"converged", "is=accepted", "expect.accepted", "wait_for.accepted", "when.accepted",
        "until.accepted"}},
      {{[](Kind k) { return !k.has_clerks(); },
        "has clerks of its own, which choose the node and retry"},
       {"agree", "start", "submit", "is=accepted", "retry=false", "session=false", "reads_from=any",
        "log_index"}},
      {{[](Kind k) { return k.has_store() || k.has_wire(); }, kKeepsLog, kWireKey},
       {"entry", "vote", "last_index", "last_term"}},
      {kStore,
       {"log_entries", "state_bytes", "value.key", "errors.type", "event", "=longest_log",
        "=shortest_log", "=oldest_log"}},
      {{[](Kind k) { return k.has_store() || lists(k.evidence, "sizes"); }, kKeepsLog},
       {"snapshot", "log_bytes", "snapshot_bytes"}},
      {{[](Kind k) { return k.program().has_disk; }, "has no disk of its own"},
       {},
       false,
       FaultNeed::own_disk},
      {kCauses,
       {"type=timed_out", "type=vote_denied", "type=append_rejected", "type=progress_changed",
        "type=transfer", "type=refused", "entries"}},
      {{[](Kind k) { return k.speaks.takes_time || has_timers_in_clock(k); }, kOwnClock,
        kClockKeys},
       {},
       false,
       FaultNeed::time_from_squall},
      {{[](Kind k) { return k.speaks.takes_time || is_scheduled(k); }, kOwnClock},
       {},
       false,
       FaultNeed::clock_from_squall},
      {{[](Kind k) {
          return (k.speaks.takes_time && lists(k.serves, "elect")) || has_timers_in_clock(k);
        },
        "may not vote while its timers are frozen", kClockKeys},
       {"elect"}},
      {{[](Kind k) { return k.speaks.has_texts || k.speaks.has_driver; },
        "speaks lin-kv, whose values are integers"},
       {"value_size"}},
      {{[](Kind k) {
          return k.sessions || k.speaks.sends_packets || lists(k.serves, "duplicates");
        },
        "has no sessions, so it would execute a forwarded request twice"},
       {},
       false,
       FaultNeed::duplicate_detection},
      {{[](Kind k) { return k.speaks.has_texts; },
        "speaks lin-kv, where a failed cas returns no value"},
       {"swapped=false", "type=counter", "type=bank", "type=unique_ids"}},
      {kMembers, {"add", "promote", "demote", "remove"}},
      {{[](Kind k) { return !k.server().has_client; }, "has no request for learners", "a `driver`"},
       {"promote", "demote", "=learner"}},
      {kTransfer, {"transfer"}},
      {{[](Kind k) { return lists(k.serves, "message_types") || k.has_wire(); }, kNoLabels,
        kWireKey},
       {"messages"}},
      {{[](Kind k) { return lists(k.serves, "message_types"); }, kNoLabels}, {"bytes.type"}},
      {{[](Kind k) { return !k.has_wire(); }, kOwnIndexes},
       {"agree.log_index", "start.log_index", "operation.log_index"}},
      {{[](Kind k) { return lists(k.serves, "log_indexes") || k.has_wire(); }, kOwnIndexes,
        kWireKey},
       {"log_index", "applied_index", "commit_index", "last_index"}},
      {{[](Kind k) { return lists(k.serves, "terms") || k.has_wire(); },
        "numbers its terms in its own way", kWireKey},
       {"term", "term_at_most", "current_term", "last_term"}},
      {kPreVote, {"=pre_vote"}},
      {{[](Kind k) { return lists(k.settings, "reads") || !k.has_store(); },
        "reads through the log"},
       {"reads_from=any", "=read_index", "=unconfirmed", "=read_served"}},
      {kSessions, {"resend", "append"}},
      {{[](Kind k) { return k.sessions || k.speaks.gets_requests_once; }, kNoSessions},
       {"through_proxy=true"}},
      {{[](Kind k) { return has(k, kRead) || !k.takes_requests(); }, "has no read"}, {"get"}},
      {{[](Kind k) { return lists(k.operations, "delete"); }, "has no delete",
        "`operations: [delete]`"},
       {"deletes"}},
      {{[](Kind k) { return lists(k.server().watches, "any_revision"); },
        "does not list any_revision in its watches", "`watches`"},
       {"jumps"}},
      {{[](Kind k) { return lists(k.server().watches, "progress"); },
        "does not list progress in its watches", "`watches`"},
       {"progress_requests"}},
      {{[](Kind k) { return lists(k.server().watches, "slow_reads"); },
        "does not list slow_reads in its watches", "`watches`"},
       {"slow_reads"}},
      {{[](Kind k) { return lists(k.server().administration, "trim"); },
        "does not list trim in its administration", "`administration`"},
       {"administration.trim"}},
      {{[](Kind k) { return lists(k.server().administration, "purge"); },
        "does not list purge in its administration", "`administration`"},
       {"administration.purge"}},
      {{[](Kind k) { return lists(k.server().administration, "delete"); },
        "does not list delete in its administration", "`administration`"},
       {"administration.delete"}},
      {{[](Kind k) { return lists(k.server().administration, "scale"); },
        "does not list scale in its administration", "`administration`"},
       {"administration.scale"}},
      {{[](Kind k) { return lists(k.server().administration, "remove_peer"); },
        "does not list remove_peer in its administration", "`administration`"},
       {"administration.remove_peer"}},
      {{[](Kind k) { return k.sessions || k.speaks.gets_requests_once; }, kNoSessions},
       {"put", "cas"}},
      {{[](Kind k) { return !k.speaks.is_polled || k.has_wire(); }, kUnseen, kWireKey},
       {"terms", "term_changed", "term_unchanged", "leader=two", "role", "election_duration"}},
      {{[](Kind k) { return !k.speaks.sends_packets || k.has_wire(); }, kUnseen, kWireKey},
       {"kind=request", "kind=reply"}},
      {kAppend, {"append"}},
      {{[](Kind k) { return has(k, kAppend) || swaps_for_appends(k); }, kAppend.lack, kAppend.key},
       {"mix.append", "type=append", "type=list_append"}},
      {kCas, {"cas", "mix.cas", "type=cas", "type=counter", "type=bank", "type=unique_ids"}},
  };
  return all;
}

// A soak compares millions of words, so this builds no string.
bool is_joined(std::string_view word, std::string_view left, char sign, std::string_view right) {
  return word.size() == left.size() + 1 + right.size() && word[left.size()] == sign &&
         word.starts_with(left) && word.ends_with(right);
}

// `above` is the key of the nearest map around the node.
bool is_word_at(std::string_view word, const YamlNode& node, std::string_view above) {
  if (above == "mix") return node.text != "0" && is_joined(word, above, '.', node.key);
  const std::string_view value = std::string_view(node.text).substr(0, node.text.find('+'));
  const bool names_key = word == node.key || is_joined(word, above, '.', node.key);
  if (!names_key && !is_joined(word, "", '=', value) && !is_joined(word, node.key, '=', value))
    return false;
  if (node.key == "value_size" && node.text == "0") return false;
  // The event of a server needs no store, and its reader refuses other kinds.
  if (const YamlNode* type = node.find("type"); type && EventCondition{type->text}.is_of_server())
    return false;
  if (names_key) return true;
  if (node.key == "reads_from" && node.text == "leader") return false;  // any node that answers
  const bool is_free_text = node.key == "name" || node.key == "key" || node.key == "value" ||
                            node.key == "file" || node.key == "text";
  return !is_free_text;
}

// As an error quotes them. Nothing if the node can do without.
std::optional<std::string> words_that_need(const KindNeed& need, const YamlNode& node,
                                           const std::string& above) {
  const auto with_value = [&] {
    return node.key.empty() ? node.text : node.key + ": " + node.text;
  };
  if (need.of_faults && node.key == "fault") {
    const std::optional<squall::FaultTraits> traits = traits_of_fault(node.text);
    if (traits && traits->needs(*need.of_faults)) return with_value();
  }
  for (const std::string_view word : need.words) {
    if (is_word_at(word, node, above)) return word.find('=') == word.npos ? node.key : with_value();
  }
  return std::nullopt;
}

// Whether a step or a threshold can fail the run. It might do so because of a wrong guess.
bool expects_something(const YamlNode& node) {
  const YamlNode* may_fail = node.find("may_fail");
  const bool must_hold = may_fail == nullptr || may_fail->text != "true";
  if (lists({"expect", "wait_for", "when", "get", "thresholds"}, node.key) && must_hold)
    return true;
  return std::ranges::any_of(node.children, expects_something);
}

// Whether this key of the map says whom a fault hits.
bool aims_a_fault(const YamlNode& map, const YamlNode& entry) {
  const bool prepares_or_starts_one =
      map.find("mark") || map.find("fault") || map.find("disconnect");
  return prepares_or_starts_one && is_aim_key(entry.key);
}

bool selects_by_content(const YamlNode& map, const YamlNode& entry) {
  return (map.key == "message" || map.find("fault") != nullptr) &&
         lists({"messages", "kind", "entries", "term"}, entry.key);
}

void refuse_for_tcp(const YamlNode& map, const YamlNode& entry, const NodeKind& kind,
                    Reading& reading) {
  const YamlNode* fault = map.find("fault");
  if (fault == nullptr || fault->text == proxy::Hold::kName || fault->text == proxy::Delay::kName ||
      fault->text == proxy::Loss::kName)
    return;
  if (entry.key != "messages" && map.find("messages") != nullptr) return;  // one error is enough
  reading.fail_for_kind(
      entry.key_at, fmt::format("'fault: {}' with '{}'", fault->text, entry.key), kind,
      "uses TCP, which cannot repeat or reorder one message. 'fault: hold' stalls the "
      "connection at the message, and 'fault: loss' breaks it there");
}

enum class Guess : std::uint8_t { nowhere, in_aims, here };

void refuse_needs(const YamlNode& node, const std::string& above, Guess guess, const NodeKind& kind,
                  Reading& reading) {
  if (const YamlNode* flag = node.find("if_supported"); flag != nullptr && flag->text == "true")
    return;
  for (const KindNeed& need : kind_needs()) {
    if (has(kind, need.capability) || (guess == Guess::here && need.guess_suffices)) continue;
    const std::optional<std::string> shown = words_that_need(need, node, above);
    if (!shown) continue;
    return reading.fail_for_kind(node.key.empty() ? node.at : node.key_at,
                                 fmt::format("'{}'", *shown), kind, need.capability.lack,
                                 need.capability.key);
  }
  // A selector of several types of messages still makes sense if the kind never sends one of them.
  if (node.key == "messages" && node.kind == YamlNode::Kind::sequence && node.children.size() > 1)
    return;
  for (const YamlNode& child : node.children) {
    if (kind.has_wire() && selects_by_content(node, child)) {
      refuse_for_tcp(node, child, kind, reading);
      continue;
    }
    const bool aims = guess == Guess::in_aims && aims_a_fault(node, child);
    refuse_needs(child, node.key.empty() ? above : node.key, aims ? Guess::here : guess, kind,
                 reading);
  }
}

// Without sessions, a copy of a request would be executed, and one of a reply would count twice.
void refuse_copies_for_clients(const YamlNode& node, const NodeKind& kind, Reading& reading) {
  const auto says = [&node](const char* key, std::string_view text) {
    return node.find(key) != nullptr && node.find(key)->text == text;
  };
  if (says("fault", proxy::Duplicate::kName) &&
      (says("src", "clients") || says("dst", "clients"))) {
    reading.fail_for_kind(node.at, "'fault: duplicate' of clients", kind, "has no sessions");
  }
  for (const YamlNode& child : node.children)
    refuse_copies_for_clients(child, kind, reading);
}

// A black-box scenario sends reads to any node, but does not expect a follower to serve them.
YamlNode to_refuse_of(YamlNode workload, const Scenario& scenario, const NodeKind& kind) {
  if (may_swap_for_points(scenario, kind)) {
    std::erase_if(workload.children, [](const YamlNode& one) {
      return one.key == "mix" || (one.key == "type" && lists({"append", "list_append"}, one.text));
    });
  }
  if (std::ranges::count(scenario.tags, "blackbox") > 0)
    std::erase_if(workload.children, [](const YamlNode& one) { return one.key == "reads_from"; });
  return workload;
}

// The C header has no such call for a kind that answers clients itself.
bool reports_acceptance(const NodeKind& kind) {
  return kind.has_store() || kind.has_wire() ||
         (!kind.speaks.is_library() && has(kind, can::kApplied));
}

bool is_no_server(const NodeKind& kind) {
  return !kind.speaks.is_binary();
}

// The words of `needs`. Any other one is a setting that the kind must list.
constexpr std::pair<std::string_view, Capability> kStatedNeeds[] = {
    {"accepted", {reports_acceptance, "does not say when it accepts a command", can::kWireKey}},
    {"speed",
     {[](can::Kind k) { return !lists(k.serves, "slowly"); },
      "may hold entries until its next heartbeat"}},
    {"many_voters",
     {[](can::Kind k) { return !lists(k.serves, "few_voters"); }, "has at most five voters"}},
    {"time_scale", {[](can::Kind) { return true; }}},  // squall measures it
    {"first_election", {is_no_server, "has elected a leader before the first step"}},
    {"reordering", {is_no_server, "uses TCP, which keeps its messages in order"}},
    {"figure2",
     {is_no_server, "may have extensions, such as CheckQuorum, that squall cannot turn off"}},
    {"squall_files", {is_no_server, "has its own files and its own way to recover them"}},
    {"beyond_raft", {is_no_server, "is held only to what Raft demands"}},
    {"retries", {is_no_server, "gets no request twice from squall's clients"}},
    {"applied", can::kApplied},
    {"removed_nodes_run",
     {[](can::Kind k) { return !k.server().stops_removed; }, "has a removed node stopped at once"}},
    {"frequent_snapshots",
     {can::kSnapshotThreshold.is_met, "cannot lower its snapshot threshold",
      "`settings: [snapshot_threshold]`"}},
    {"no_pre_vote", can::kNoPreVote},
    {"no_check_quorum", can::kNoCheckQuorum},
    {"pre_vote", can::kPreVote},
    {"check_quorum", can::kCheckQuorum},
    {"snapshot_threshold", can::kSnapshots},
    {"noop_on_election",
     {[](can::Kind k) { return k.has_wire() || lists(k.settings, "noop_on_election"); },
      "does not list it in its settings", can::kWireKey}}};

void refuse_stated_needs(const YamlNode& needs, const NodeKind& kind, bool needs_wire,
                         Reading& reading) {
  for (const YamlNode& need : needs.children) {
    const auto refuse = [&](std::string_view lack, std::string_view key) {
      reading.fail_for_kind(need.at, fmt::format("'needs: {}'", need.text), kind, lack, key);
    };
    const auto* known =
        std::ranges::find(kStatedNeeds, need.text, [](const auto& one) { return one.first; });
    if (known == std::end(kStatedNeeds)) {
      if (!lists(kind.settings, need.text)) refuse("does not list it in its settings", {});
    } else if (need.text == "check_quorum" && needs_wire) {
      refuse("does not report its leader, and a leader resigns without a message",
             "`evidence: [leader]`");
    } else if (!has(kind, known->second)) {
      refuse(known->second.lack, known->second.key);
    }
  }
}

void refuse_workload(const YamlNode& file, const Scenario& scenario, const NodeKind& kind,
                     Reading& reading) {
  const YamlNode* workload = file.find("workload");
  if (workload == nullptr || !scenario.workload) return;
  if (!kind.takes_requests())
    return reading.fail_for_kind(workload->key_at, "'workload'", kind, can::kRequests.lack,
                                 can::kRequests.key);
  for (const char* key : {"at", "abandon", "remote_drivers"}) {
    const YamlNode* given = workload->find(key);
    if (given != nullptr && given->text != "false" && !kind.speaks.has_driver)
      reading.fail_for_kind(given->key_at, fmt::format("'{}'", key), kind,
                            "is no server with a driver", "");
  }
  if (scenario.workload->is_of_registers() && has(kind, can::kRead)) return;
  const std::string_view type = name_of(scenario.workload->type);
  if (lists(kind.server().workloads, type)) return;
  const YamlNode* given = workload->find("type");
  reading.fail_for_kind(
      given != nullptr ? given->key_at : workload->key_at, fmt::format("'type: {}'", type), kind,
      kind.speaks.has_driver ? "does not list it in its workloads" : "is no server with a driver",
      "`workloads`");
}

// A scenario that can do without the wire still runs if that cannot be decoded.
void note_need_of_wire(const YamlNode& file, Guess guess, NodeKind kind, Scenario& scenario,
                       Reading& reading) {
  kind.as_server().spec.wire = {};
  Reading without_wire;
  for (const char* key : {"steps", "thresholds"})
    if (const YamlNode* part = file.find(key)) refuse_needs(*part, "", guess, kind, without_wire);
  scenario.needs_wire = !without_wire.errors.empty();
  if (scenario.needs_wire && first_configuration(scenario.cluster).voters.size() == 1)
    reading.fail_for_kind(file.at, "a single voter", kind,
                          "does not report its leader, and a single voter sends no message");
}

// Of a server's file, which would let a scenario have the setting.
std::string_view key_for_setting(std::string_view setting) {
  if (setting == "snapshot_threshold") return can::kSnapshots.key;
  if (setting == "voters") return can::kMembers.key;
  return lists({"election_timeout", "heartbeat_interval", "pre_vote"}, setting) ? "`settings`" : "";
}

// A scenario with a fixed threshold writes more instead (`past_snapshot`). What it needs of the
// other two, its points say.
bool is_fixed_setting(const NodeKind& kind, const YamlNode& setting) {
  if (setting.key == "pre_vote") return kind.server().fixed.pre_vote && setting.text == "true";
  return kind.has_wire() && has(kind, can::kSnapshots) &&
         lists({"snapshot_threshold", "trailing_entries", "snapshot_chunk_bytes"}, setting.key);
}

// A kind without a feature behaves as if it were off.
bool turns_feature_off(const YamlNode& setting) {
  return lists({"reads=log", "snapshot_threshold=0", "trailing_entries=0"},
               setting.key + '=' + setting.text);
}

bool is_refused_setting(const NodeKind& kind, const YamlNode& setting) {
  if (turns_feature_off(setting) || is_fixed_setting(kind, setting)) return false;
  const std::string& key = setting.key;
  static const std::vector<std::string> settings = kind_settings();
  // A server that can join needs no setting to stay out at first: its host does not start it.
  if (key == "voters" && kind.speaks.starts_once_added && has(kind, can::kMembers)) return false;
  // It only keeps the indexes predictable, and no server is held to those.
  if (key == "noop_on_election" && kind.has_wire()) return false;
  // Without its first members, the cluster would be another one.
  const bool ignored = lists(kind.ignores, key) && key != "voters" && key != "learners";
  return lists(settings, key) && !lists(kind.settings, key) && !ignored;
}

// Calls visit(map, kind) for each map of settings below `node`, with the kind that it concerns.
template <class Node, class Visit>
void for_settings(Node& node, const Scenario& scenario, const Visit& visit) {
  for (Node& child : node.children) {
    if (child.key == "cluster" || child.key == "set" || node.key == "node_settings") {
      const NodeKind* kind = &kind_of(scenario.cluster.settings);
      const YamlNode* named = child.find("kind");
      std::string tail = std::filesystem::path(named ? named->text : "").lexically_normal();
      while (tail.starts_with("../"))
        tail.erase(0, 3);
      for (const NodeKind* other : kinds_of(scenario)) {
        if (other->source == tail || other->source.ends_with('/' + tail)) kind = other;
      }
      visit(child, *kind);
    }
    for_settings(child, scenario, visit);
  }
}

}  // namespace

const NodeKind& kind_of(const NodeSettings& settings) {
  return settings.kind ? *settings.kind : default_kind();
}

bool has_clerks(const Scenario& scenario) {
  return scenario.cluster.settings.kind && scenario.cluster.settings.kind->has_clerks();
}

std::vector<const NodeKind*> kinds_of(const Scenario& scenario) {
  std::vector<const NodeKind*> kinds;
  const auto add = [&](const NodeSettings& settings) {
    const auto is_it = [&](const NodeKind* known) {
      return known->source == kind_of(settings).source;
    };
    if (std::none_of(kinds.begin(), kinds.end(), is_it)) kinds.push_back(&kind_of(settings));
  };
  add(scenario.cluster.settings);
  for (const auto& [node, settings] : scenario.cluster.node_settings)
    add(settings);
  for (const Step* step : all_steps(scenario.steps)) {
    const auto* set = std::get_if<SetStep>(&step->action);
    if (set != nullptr && !set->rate) add(set->settings);
  }
  return kinds;
}

bool offers(const Scenario& scenario, const Capability& capability) {
  return std::ranges::all_of(kinds_of(scenario),
                             [&](const NodeKind* kind) { return has(*kind, capability); });
}

bool supports(const Scenario& scenario, const Step& step) {
  // A scenario may ask any server for more than it promises, but this step does not.
  const auto* fault = std::get_if<FaultStep>(&step.action);
  const auto* kill = fault != nullptr ? std::get_if<KillFault>(&fault->fault) : nullptr;
  if (kill != nullptr && kill->power.model == node::FileSystem::posix &&
      !offers(scenario, {[](can::Kind k) { return is_no_server(k) || k.server().survives_posix; }}))
    return false;
  std::vector<Step> steps{step};
  steps.front().if_supported = false;
  const YamlNode written = *steps_value(steps).write();
  // Out of its place, the step may have errors that are not about the kind.
  Reading reading;
  reading.nodes = scenario.cluster.nodes;
  reading.cluster = scenario.cluster;
  std::vector<Step> read_again;
  steps_value(read_again).read(written, reading);
  for (const NodeKind* kind : kinds_of(scenario))
    refuse_needs(written, "", Guess::nowhere, *kind, reading);
  return std::ranges::none_of(reading.errors, &Error::is_about_kind);
}

std::uint64_t snapshot_threshold_of(const Scenario& scenario) {
  const unsigned fixed = kind_of(scenario.cluster.settings).server().fixed.snapshot_threshold;
  return fixed > 0 ? fixed : scenario.cluster.settings.snapshot_threshold;
}

bool may_get_wrong_clock(const Scenario& scenario, raft::NodeId node) {
  return std::ranges::any_of(all_steps(scenario.steps), [node](const Step* step) {
    if (controls_timers(*step)) return true;
    const auto* fault = std::get_if<FaultStep>(&step->action);
    const auto* machine = fault != nullptr ? std::get_if<MachineFault>(&fault->fault) : nullptr;
    if (machine == nullptr || !std::holds_alternative<node::SetClock>(machine->effect))
      return false;
    const Target& target = machine->target;
    return target.kind != Target::Kind::nodes || std::ranges::count(target.nodes, node) > 0;
  });
}

bool has_scheduled_kind(const Scenario& scenario) {
  return std::ranges::any_of(kinds_of(scenario),
                             [](const NodeKind* kind) { return is_scheduled(*kind); });
}

bool reports_roles(const NodeKind& kind) {
  return has(kind, can::kRoles) || has(kind, can::kLeader) || kind.server().spec.wire.uses_rpc();
}

bool has_roles_only_on_wire(const Scenario& scenario) {
  return kind_of(scenario.cluster.settings).has_wire() && offers(scenario, can::kWire) &&
         !offers(scenario, can::kLeader);
}

bool finds_leader_on_wire(const Scenario& scenario) {
  return has_roles_only_on_wire(scenario) &&
         (scenario.needs_wire || reports_roles(kind_of(scenario.cluster.settings))) &&
         first_configuration(scenario.cluster).voters.size() > 1;
}

bool knows_leader(const Scenario& scenario) {
  return offers(scenario, can::kRoles) || offers(scenario, can::kLeader) ||
         finds_leader_on_wire(scenario);
}

bool numbers_attempts(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), [](const NodeKind* kind) {
    return kind->speaks.has_message_ids && !kind->sessions;
  });
}

std::vector<std::string> offered_by(const Scenario& scenario) {
  constexpr std::pair<const char*, Capability> kEvidence[] = {
      {"roles", can::kRoles},   {"applied", can::kApplied}, {"commits", can::kCommits},
      {"causes", can::kCauses}, {"store", can::kStore},     {"sessions", can::kSessions},
      {"leader", can::kLeader}, {"creates", can::kCreates}, {"replicas", can::kReplicas},
      {"terms", can::kTerms},   {"wire", can::kWire}};
  std::vector<std::string> words;
  for (const auto& [word, capability] : kEvidence)
    if (offers(scenario, capability)) words.emplace_back(word);
  const auto sends_packets = [](const NodeKind* kind) { return kind->speaks.sends_packets; };
  if (std::ranges::all_of(kinds_of(scenario), sends_packets)) words.emplace_back("packets");
  return words;
}

std::vector<std::string> ignored_settings(const Scenario& scenario) {
  if (kinds_of(scenario) == std::vector{&default_kind()}) return {};
  ClusterSpec given = scenario.cluster;
  ClusterSpec plain{.max_sessions = given.profile == Profile::figure2 ? 0 : kMaxSessions,
                    .settings = settings_of(given.profile)};
  // The defaults have been stretched with the rest of the scenario.
  if (scenario.scaled_by > 1U) {
    Scenario usual;
    usual.name = "defaults";
    usual.cluster = plain;
    usual.steps = {{.action = SleepStep{std::chrono::seconds(1)}}};
    plain = stretched(usual, *scenario.scaled_by).cluster;
  }
  const YamlNode defaults = *cluster_value(plain).write();
  YamlNode file{.children = {*cluster_value(given).write()}};
  file.children[0].key = "cluster";
  std::vector<std::string> ignored;
  for_settings(file, scenario, [&](const YamlNode& settings, const NodeKind& kind) {
    if (lists(kind.settings, "all")) return;
    for (const std::string& key : kind_settings()) {
      const YamlNode* value = settings.find(key);
      const YamlNode* usual = defaults.find(key);
      if (value == nullptr || lists(kind.settings, key) || lists(ignored, key)) continue;
      if (turns_feature_off(*value) || key == "voters") continue;
      if (usual == nullptr || write_inline(*usual) != write_inline(*value)) ignored.push_back(key);
    }
  });
  return ignored;
}

static void refuse_beyond_limits(const YamlNode& node, const Scenario& scenario,
                                 const NodeKind& kind, Reading& reading) {
  if (node.key == "value_size" && !kind.speaks.is_binary() &&
      std::strtoull(node.text.c_str(), nullptr, 10) > node::kMaxValue)
    reading.fail_for_kind(node.at, "'value_size'", kind,
                          fmt::format("takes values of at most {} bytes", node::kMaxValue));
  if (node.key == "errors" && node.find("type") == nullptr && !scenario.workload)
    reading.fail(
        node.at,
        "without a 'type', 'errors' counts the failed operations of a workload, and there is none");
  for (const YamlNode& child : node.children)
    refuse_beyond_limits(child, scenario, kind, reading);
}

// A scenario's demands, such as a write after two nodes are cut off, may hold at one size alone.
std::optional<unsigned> other_size_for(const YamlNode& file, const Scenario& scenario) {
  const unsigned size = size_for(kind_of(scenario.cluster.settings), scenario.cluster.nodes);
  const YamlNode* cluster = file.find("cluster");
  const bool states_size = cluster != nullptr && cluster->find("nodes") != nullptr;
  const bool is_allowed = !states_size || std::ranges::count(scenario.other_sizes, size) > 0;
  return size != scenario.cluster.nodes && is_allowed ? std::optional(size) : std::nullopt;
}

bool stands_by_for_kills(const Scenario& scenario) {
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  const auto is_of_restart = [](const std::string& point) {
    return point.find("restart") != std::string::npos;
  };
  const auto is_of_disk = [](const std::string& tag) {
    return lists({"crash", "disk", "persistence", "membership"}, tag);
  };
  const auto needs_new_process = [](const Step* step) {
    const auto* fault = std::get_if<FaultStep>(&step->action);
    const auto* kill = fault != nullptr ? std::get_if<KillFault>(&fault->fault) : nullptr;
    return kill != nullptr &&
           (kill->how.end != node::ProcessEnd::killed ||
            kill->address != KillFault::Address::same || !fault->process.empty());
  };
  return !kind.persists && kind.has_wire() && !scenario.points.empty() &&
         std::ranges::none_of(scenario.points, is_of_restart) &&
         std::ranges::none_of(scenario.tags, is_of_disk) &&
         std::ranges::none_of(all_steps(scenario.steps), needs_new_process);
}

static void refuse_size(const YamlNode& file, const Scenario& scenario, const NodeKind& kind,
                        Reading& reading) {
  const unsigned nodes = scenario.cluster.nodes;
  const unsigned size = size_for(kind, nodes);
  if (size == nodes) return;
  const YamlNode* cluster = file.find("cluster");
  const bool is_fixed = kind.server().fixed.nodes > 0;
  reading.fail_for_kind(
      cluster != nullptr ? cluster->key_at : file.at, fmt::format("'nodes: {}'", nodes), kind,
      fmt::format("has {} {} nodes", is_fixed ? "exactly" : "ports for only", size),
      "`{peers:...}`, and no fixed size");
}

void fit_to_kinds(const YamlNode& file, Scenario& scenario, Reading& reading) {
  std::vector<const NodeKind*> kinds = kinds_of(scenario);
  std::optional<NodeKind> with_standby;
  if (stands_by_for_kills(scenario)) {
    with_standby = *kinds.front();
    with_standby->persists = true;
    kinds.front() = &*with_standby;
  }
  for (const NodeKind* kind : kinds) {
    refuse_size(file, scenario, *kind, reading);
    refuse_workload(file, scenario, *kind, reading);
    refuse_beyond_limits(file, scenario, *kind, reading);
  }
  if (kinds == std::vector{&default_kind()}) return;
  for_settings(file, scenario, [&](const YamlNode& settings, const NodeKind& kind) {
    for (const YamlNode& entry : settings.children) {
      if (!is_refused_setting(kind, entry)) continue;
      reading.fail_for_kind(entry.key_at, fmt::format("'{}'", entry.key), kind,
                            "has no such setting", key_for_setting(entry.key));
    }
  });
  const Guess guess = expects_something(file) ? Guess::nowhere : Guess::in_aims;
  for (const NodeKind* kind : kinds) {
    if (kind->messages != kinds[0]->messages) {
      const YamlNode* cluster = file.find("cluster");
      reading.fail(cluster ? cluster->key_at : file.at,
                   fmt::format("the kinds {} and {} cannot talk to each other: their files name "
                               "different 'messages'",
                               kinds[0]->name, kind->name));
    }
    if (const YamlNode* workload = file.find("workload"))
      refuse_needs(to_refuse_of(*workload, scenario, *kind), "", guess, *kind, reading);
    for (const char* key : {"steps", "thresholds"}) {
      if (const YamlNode* part = file.find(key)) refuse_needs(*part, "", guess, *kind, reading);
    }
    if (kind->has_wire() && !has(*kind, can::kLeader))
      note_need_of_wire(file, guess, *kind, scenario, reading);
    if (const YamlNode* needs = file.find("needs"))
      refuse_stated_needs(*needs, *kind, scenario.needs_wire, reading);
    if (!scenario.workload) continue;
    if (scenario.workload->through_proxy && !kind->sessions)
      refuse_copies_for_clients(file, *kind, reading);
    if (swaps_for_appends(*kind) || may_swap_for_points(scenario, *kind))
      replace_appends_by_swaps(*scenario.workload);
    Mix& mix = scenario.workload->mix;
    if (!has(*kind, can::kAppend)) mix.put += std::exchange(mix.append, 0);
    if (!has(*kind, can::kCas)) mix.put += std::exchange(mix.cas, 0);
  }
}

std::vector<std::string_view> needs_beyond_settings() {
  const std::vector<std::string> settings = kind_settings();
  std::vector<std::string_view> words;
  for (const auto& [word, capability] : kStatedNeeds)
    if (std::ranges::count(settings, word) == 0) words.push_back(word);
  return words;
}

std::vector<std::string_view> words_with_needs() {
  std::vector<std::string_view> words;
  for (const KindNeed& need : kind_needs())
    words.insert(words.end(), need.words.begin(), need.words.end());
  return words;
}

bool is_about_kinds(const Errors& errors) {
  return std::ranges::all_of(errors, &Error::is_about_kind);
}

void drop_unknown_settings(YamlNode& file, const Scenario& scenario) {
  const bool only_default = kinds_of(scenario) == std::vector{&default_kind()};
  for_settings(file, scenario, [&](YamlNode& settings, const NodeKind& kind) {
    std::erase_if(settings.children, [&](const YamlNode& entry) {
      return only_default ? entry.key == "kind" : is_refused_setting(kind, entry);
    });
  });
}

}  // namespace scenario
