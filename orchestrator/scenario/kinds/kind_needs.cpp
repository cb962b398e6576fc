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

using squall::FaultNeed;

bool lists(const NodeKind::Words& words, std::string_view one) {
  return std::any_of(words.begin(), words.end(),
                     [&](const std::string& w) { return w == one || w == "all"; });
}

// Something that some kinds lack, and the words of steps and workloads that need it. A word is a
// key, "key.key" for a key inside another, "key=value", or "=value" under any key.
struct KindNeed {
  bool (*met)(const NodeKind&);
  std::string_view lack;  // completes "the kind libraft ..."
  std::vector<std::string_view> words;
  bool guess_suffices = false;           // where the word aims a fault
  std::optional<FaultNeed> of_faults{};  // the faults whose traits state this need it, too
  std::string_view key{};                // of a server's file, which would meet the need
};

constexpr std::string_view kWireKey = "`wire`";
constexpr std::string_view kClockKeys = "`wire` and `promises: {clocks: [rate]}`";

// From 2025 on the lab's service has a conditional put in place of the append, and so have its
// tests.
bool swaps_for_appends(const NodeKind& kind) {
  return kind.has_clerks() && !lists(kind.operations, "append") && lists(kind.operations, "cas");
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
  return kind.server().spec.initiate.empty() && kind.server().spec.formed.empty() &&
         std::ranges::none_of(kind.server().spec.processes, bootstraps);
}

const std::vector<KindNeed>& kind_needs() {
  static const std::vector<KindNeed> all = {
      {[](const NodeKind& k) { return k.takes_requests(); },
       "has no driver",
       {"get", "put", "cas", "append", "acknowledged", "operation", "availability_gap",
        "throughput", "thresholds.latency"}},
      {can_show_roles, "reports no roles", {"=leader", "=follower", "=followers"}, true},
      {can_show_roles,
       "reports no roles",
       {"=old_leader", "shape=primaries", "leader", "terms", "role", "term_changed",
        "term_unchanged", "election_duration", "transfer"},
       false,
       {},
       "`wire`, or `evidence: [leader]`"},
      {can_repeat_first_start,
       "forms its cluster by commands that run only once",
       {"while_starting"}},
      {[](const NodeKind& k) { return k.persists; },
       "persists nothing",
       {},
       false,
       FaultNeed::persistence},
      {[](const NodeKind& k) {
         return lists(k.evidence, "applied") || (k.has_wire() && k.takes_requests());
       },
       "reports no applied entries",
       {"agree", "start", "submit", "applied", "applied_index", "commit_index", "only_if.accepted",
        "unless.accepted"},
       false,
       {},
       "`wire`, and `client` or `driver`"},
      {[](const NodeKind& k) { return lists(k.evidence, "applied"); },
       "reports no applied entries",
       {"converged", "is=accepted", "expect.accepted", "wait_for.accepted", "when.accepted",
        "until.accepted"}},
      {[](const NodeKind& k) { return !k.has_clerks(); },
       "has clerks of its own, which choose the node and retry",
       {"agree", "start", "submit", "is=accepted", "retry=false", "session=false", "reads_from=any",
        "log_index"}},
      {[](const NodeKind& k) { return k.has_store() || k.has_wire(); },
       "keeps its log and its store to itself",
       {"entry", "vote", "last_index", "last_term"},
       false,
       {},
       kWireKey},
      {[](const NodeKind& k) { return k.has_store(); },
       "keeps its log and its store to itself",
       {"log_entries", "state_bytes", "value.key", "errors", "event", "=longest_log",
        "=shortest_log", "=oldest_log"}},
      {[](const NodeKind& k) { return k.has_store() || lists(k.evidence, "sizes"); },
       "keeps its log and its store to itself",
       {"snapshot", "log_bytes", "snapshot_bytes"}},
      {[](const NodeKind& k) { return k.program().has_disk; },
       "has no disk of its own",
       {},
       false,
       FaultNeed::own_disk},
      {[](const NodeKind& k) { return lists(k.evidence, "causes"); },
       "does not report every event",
       {"type=timed_out", "type=vote_denied", "type=append_rejected", "type=progress_changed",
        "type=transfer", "type=refused", "entries"}},
      {[](const NodeKind& k) { return k.speaks.takes_time || has_timers_in_clock(k); },
       "is a program with its own clock",
       {},
       false,
       FaultNeed::time_from_squall,
       kClockKeys},
      {[](const NodeKind& k) { return k.speaks.takes_time || is_scheduled(k); },
       "is a program with its own clock",
       {},
       false,
       FaultNeed::clock_from_squall},
      {[](const NodeKind& k) {
         return (k.speaks.takes_time && lists(k.serves, "elect")) || has_timers_in_clock(k);
       },
       "may not vote while its timers are frozen",
       {"elect"},
       false,
       {},
       kClockKeys},
      {[](const NodeKind& k) { return k.speaks.has_texts || k.speaks.has_driver; },
       "speaks lin-kv, whose values are integers",
       {"value_size"}},
      {[](const NodeKind& k) {
         return k.sessions || k.speaks.sends_packets || lists(k.serves, "duplicates");
       },
       "has no sessions, so it would execute a forwarded request twice",
       {},
       false,
       FaultNeed::duplicate_detection},
      {[](const NodeKind& k) { return k.speaks.has_texts; },
       "speaks lin-kv, where a failed cas returns no value",
       {"swapped=false", "type=counter", "type=bank", "type=unique_ids"}},
      {[](const NodeKind& k) { return lists(k.serves, "members"); },
       "does not change its members",
       {"add", "promote", "demote", "remove"},
       false,
       {},
       "`serves: [members]`"},
      {[](const NodeKind& k) { return !k.server().has_client; },
       "has no request for learners",
       {"promote", "demote", "=learner"},
       false,
       {},
       "a `driver`"},
      {[](const NodeKind& k) { return lists(k.serves, "transfer"); },
       "does not transfer leadership",
       {"transfer"},
       false,
       {},
       "`serves: [transfer]`"},
      {[](const NodeKind& k) { return lists(k.serves, "message_types") || k.has_wire(); },
       "does not label its messages",
       {"messages"},
       false,
       {},
       kWireKey},
      {[](const NodeKind& k) { return lists(k.serves, "message_types"); },
       "does not label its messages",
       {"bytes.type"}},
      {[](const NodeKind& k) { return !k.has_wire(); },
       "numbers its entries in its own way",
       {"agree.log_index", "start.log_index", "operation.log_index"}},
      {[](const NodeKind& k) { return lists(k.serves, "log_indexes") || k.has_wire(); },
       "numbers its entries in its own way",
       {"log_index", "applied_index", "commit_index", "last_index"}},
      {[](const NodeKind& k) { return lists(k.serves, "terms") || k.has_wire(); },
       "numbers its terms in its own way",
       {"term", "term_at_most", "current_term", "last_term"}},
      {[](const NodeKind& k) { return lists(k.settings, "pre_vote"); },
       "has no PreVote",
       {"=pre_vote"}},
      {[](const NodeKind& k) { return lists(k.settings, "reads") || !k.has_store(); },
       "reads through the log",
       {"reads_from=any", "=read_index", "=unconfirmed", "=read_served"}},
      {[](const NodeKind& k) { return k.sessions; },
       "has no sessions, so it would execute a repeated request twice",
       {"resend", "append"}},
      {[](const NodeKind& k) { return k.sessions || k.speaks.gets_requests_once; },
       "has no sessions, so it would execute a repeated request twice",
       {"through_proxy=true"}},
      {[](const NodeKind& k) { return lists(k.operations, "read") || !k.takes_requests(); },
       "has no read",
       {"get"}},
      {[](const NodeKind& k) { return lists(k.operations, "delete"); },
       "has no delete",
       {"deletes"}},
      {[](const NodeKind& k) { return lists(k.server().watches, "any_revision"); },
       "does not list any_revision in its watches",
       {"jumps"}},
      {[](const NodeKind& k) { return lists(k.server().watches, "progress"); },
       "does not list progress in its watches",
       {"progress_requests"}},
      {[](const NodeKind& k) { return lists(k.server().watches, "slow_reads"); },
       "does not list slow_reads in its watches",
       {"slow_reads"}},
      {[](const NodeKind& k) { return lists(k.server().administration, "trim"); },
       "does not list trim in its administration",
       {"administration.trim"}},
      {[](const NodeKind& k) { return lists(k.server().administration, "purge"); },
       "does not list purge in its administration",
       {"administration.purge"}},
      {[](const NodeKind& k) { return lists(k.server().administration, "delete"); },
       "does not list delete in its administration",
       {"administration.delete"}},
      {[](const NodeKind& k) { return lists(k.server().administration, "scale"); },
       "does not list scale in its administration",
       {"administration.scale"}},
      {[](const NodeKind& k) { return lists(k.server().administration, "remove_peer"); },
       "does not list remove_peer in its administration",
       {"administration.remove_peer"}},
      {[](const NodeKind& k) { return k.sessions || k.speaks.gets_requests_once; },
       "has no sessions, so it would execute a repeated request twice",
       {"put", "cas"}},
      {[](const NodeKind& k) { return !k.speaks.is_polled || k.has_wire(); },
       "is a server, whose terms and messages squall does not see",
       {"terms", "term_changed", "term_unchanged", "leader=two", "role", "election_duration"},
       false,
       {},
       kWireKey},
      {[](const NodeKind& k) { return !k.speaks.sends_packets || k.has_wire(); },
       "is a server, whose terms and messages squall does not see",
       {"kind=request", "kind=reply"}},
      {[](const NodeKind& k) { return lists(k.operations, "append"); },
       "has no append",
       {"append"}},
      {[](const NodeKind& k) { return lists(k.operations, "append") || swaps_for_appends(k); },
       "has no append",
       {"mix.append", "type=append", "type=list_append"}},
      {[](const NodeKind& k) { return lists(k.operations, "cas"); },
       "has no cas",
       {"cas", "mix.cas", "type=cas", "type=counter", "type=bank", "type=unique_ids"}},
  };
  return all;
}

std::string with_remedy(std::string_view lack, std::string_view key, const NodeKind& kind) {
  if (key.empty() || !kind.speaks.is_binary()) return std::string(lack);
  return fmt::format("{}; it takes {} in the kind's file", lack, key);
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
  for (const KindNeed& need : kind_needs()) {
    if (need.met(kind) || (guess == Guess::here && need.guess_suffices)) continue;
    const std::optional<std::string> shown = words_that_need(need, node, above);
    if (!shown) continue;
    return reading.fail_for_kind(node.key.empty() ? node.at : node.key_at,
                                 fmt::format("'{}'", *shown), kind,
                                 with_remedy(need.lack, need.key, kind));
  }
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
YamlNode to_refuse_of(YamlNode workload, const Scenario& scenario) {
  if (std::ranges::count(scenario.tags, "blackbox") > 0)
    std::erase_if(workload.children, [](const YamlNode& one) { return one.key == "reads_from"; });
  return workload;
}

// The C header has no such call for a kind that answers clients itself.
bool reports_acceptance(const NodeKind& kind) {
  return kind.has_store() || kind.has_wire() ||
         (!kind.speaks.is_library() && lists(kind.evidence, "applied"));
}

// Empty if the kind meets the need. Any kind can have a time scale: squall measures it.
std::string_view lack_for(std::string_view need, const NodeKind& kind, bool needs_wire) {
  if (need == "time_scale") return "";
  const bool is_server = kind.speaks.is_binary();
  if (need == "first_election")
    return is_server ? "has elected a leader before the first step" : "";
  if (need == "reordering") return is_server ? "uses TCP, which keeps its messages in order" : "";
  if (need == "figure2")
    return is_server ? "may have extensions, such as CheckQuorum, that squall cannot turn off" : "";
  if (need == "beyond_raft") return is_server ? "is held only to what Raft demands" : "";
  if (need == "squall_files")
    return is_server ? "has its own files and its own way to recover them" : "";
  if (need == "noop_on_election" && kind.has_wire()) return "";
  if (need == "check_quorum" && needs_wire)
    return "does not report its leader, and a leader resigns without a message";
  if (need == "check_quorum" && is_server && !understands(kind, need))
    return kind.server().promises.leader_resigns ? "" : "lacks `promises: {leader_resigns: true}`";
  if (need == "many_voters")
    return lists(kind.serves, "few_voters") ? "has at most five voters" : "";
  if (need == "speed")
    return lists(kind.serves, "slowly") ? "may hold entries until its next heartbeat" : "";
  if (need == "accepted")
    return reports_acceptance(kind) ? "" : "does not say when it accepts a command";
  return understands(kind, need) ? "" : "does not list it in its settings";
}

void refuse_stated_needs(const YamlNode& needs, const NodeKind& kind, bool needs_wire,
                         Reading& reading) {
  for (const YamlNode& need : needs.children) {
    const std::string_view lack = lack_for(need.text, kind, needs_wire);
    if (lack.empty()) continue;
    reading.fail_for_kind(need.at, fmt::format("'needs: {}'", need.text), kind, lack);
  }
}

void refuse_workload(const YamlNode& file, const Scenario& scenario, const NodeKind& kind,
                     Reading& reading) {
  const YamlNode* workload = file.find("workload");
  if (workload == nullptr || !scenario.workload) return;
  if (!kind.takes_requests())
    return reading.fail_for_kind(workload->key_at, "'workload'", kind, "has no driver");
  if (scenario.workload->is_of_registers() && lists(kind.operations, "read")) return;
  const std::string_view type = name_of(scenario.workload->type);
  if (lists(kind.server().workloads, type)) return;
  const YamlNode* given = workload->find("type");
  reading.fail_for_kind(
      given != nullptr ? given->key_at : workload->key_at, fmt::format("'type: {}'", type), kind,
      kind.speaks.has_driver ? "does not list it in its workloads" : "is no server with a driver");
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

bool has_placeholder(std::string_view setting) {
  return lists({"election_timeout", "heartbeat_interval", "pre_vote", "snapshot_threshold"},
               setting);
}

// A kind without a feature behaves as if it were off.
bool turns_feature_off(const YamlNode& setting) {
  return lists({"reads=log", "snapshot_threshold=0", "trailing_entries=0"},
               setting.key + '=' + setting.text);
}

bool is_refused_setting(const NodeKind& kind, const YamlNode& setting) {
  if (turns_feature_off(setting)) return false;
  const std::string& key = setting.key;
  static const std::vector<std::string> settings = kind_settings();
  // A server that can join needs no setting to stay out at first: its host does not start it.
  if (key == "voters" && kind.speaks.starts_once_added && lists(kind.serves, "members"))
    return false;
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

bool offers(const Scenario& scenario, std::string_view word) {
  const std::vector<const NodeKind*> kinds = kinds_of(scenario);
  return std::all_of(kinds.begin(), kinds.end(), [&](const NodeKind* k) {
    return word == "store"      ? k->has_store()
           : word == "sessions" ? k->sessions
           : word == "wire"     ? k->has_wire()
           : word == "read"     ? lists(k->operations, "read")
           : word == "creates"  ? k->speaks.has_driver
           : word == "requests" ? k->takes_requests()
                                : lists(k->evidence, word);
  });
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
  return lists(kind.evidence, "roles") || lists(kind.evidence, "leader") ||
         kind.server().spec.wire.uses_rpc();
}

bool finds_leader_on_wire(const Scenario& scenario) {
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  return kind.has_wire() && offers(scenario, "wire") && !offers(scenario, "leader") &&
         (scenario.needs_wire || reports_roles(kind)) &&
         first_configuration(scenario.cluster).voters.size() > 1;
}

bool knows_leader(const Scenario& scenario) {
  return offers(scenario, "roles") || offers(scenario, "leader") || finds_leader_on_wire(scenario);
}

bool understands(const NodeKind& kind, std::string_view setting) {
  return lists(kind.settings, setting);
}

bool numbers_attempts(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), [](const NodeKind* kind) {
    return kind->speaks.has_message_ids && !kind->sessions;
  });
}

std::vector<std::string> offered_by(const Scenario& scenario) {
  std::vector<std::string> words{"roles",  "applied", "commits",  "causes", "store", "sessions",
                                 "leader", "creates", "replicas", "terms",  "wire"};
  std::erase_if(words, [&](const std::string& word) { return !offers(scenario, word); });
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

void fit_to_kinds(const YamlNode& file, Scenario& scenario, Reading& reading) {
  const std::vector<const NodeKind*> kinds = kinds_of(scenario);
  for (const NodeKind* kind : kinds)
    refuse_workload(file, scenario, *kind, reading);
  if (kinds == std::vector{&default_kind()}) return;
  for_settings(file, scenario, [&](const YamlNode& settings, const NodeKind& kind) {
    for (const YamlNode& entry : settings.children) {
      if (!is_refused_setting(kind, entry)) continue;
      reading.fail_for_kind(
          entry.key_at, fmt::format("'{}'", entry.key), kind,
          with_remedy("has no such setting",
                      has_placeholder(entry.key) ? "that word under `settings`" : "", kind));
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
      refuse_needs(to_refuse_of(*workload, scenario), "", guess, *kind, reading);
    for (const char* key : {"steps", "thresholds"}) {
      if (const YamlNode* part = file.find(key)) refuse_needs(*part, "", guess, *kind, reading);
    }
    if (kind->has_wire() && !lists(kind->evidence, "leader"))
      note_need_of_wire(file, guess, *kind, scenario, reading);
    if (const YamlNode* needs = file.find("needs"))
      refuse_stated_needs(*needs, *kind, scenario.needs_wire, reading);
    if (!scenario.workload) continue;
    if (scenario.workload->through_proxy && !kind->sessions)
      refuse_copies_for_clients(file, *kind, reading);
    if (swaps_for_appends(*kind)) replace_appends_by_swaps(*scenario.workload);
    Mix& mix = scenario.workload->mix;
    if (!lists(kind->operations, "append")) mix.put += std::exchange(mix.append, 0);
    if (!lists(kind->operations, "cas")) mix.put += std::exchange(mix.cas, 0);
  }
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
