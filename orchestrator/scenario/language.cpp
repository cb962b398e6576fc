// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/language.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/points.h"
#include "orchestrator/catalog/workloads.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/start_date.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/test_keys.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kLongestName = 100;
constexpr std::size_t kLongestDescription = 2000;

const std::vector<Name<WorkloadSpec::ReadsFrom>> kReadsFrom = {
    {"leader", WorkloadSpec::ReadsFrom::leader}, {"any", WorkloadSpec::ReadsFrom::any}};

// True if some node appends reads to the log, which only a leader can do.
bool any_node_reads_through_log(const ClusterSpec& c) {
  for (raft::NodeId node{1}; node.value <= c.nodes; ++node) {
    if (settings_of(c, node).raft.reads == raft::Reads::log) return true;
  }
  return false;
}

const std::vector<std::string_view>& workload_types() {
  static const std::vector<std::string_view> types = [] {
    std::vector<std::string_view> all{"mixed",   "register", "append",     "cas",
                                      "counter", "bank",     "unique_ids", "list_append"};
    for (const std::string_view name : workloads::names())
      all.push_back(name);
    return all;
  }();
  return types;
}

constexpr std::string_view kHeldTo[] = {"kind", "all"};

Mix mix_of(WorkloadSpec::Type type) {
  using Type = WorkloadSpec::Type;
  if (type == Type::mixed) return {};
  if (const workloads::Descriptor* described = workloads::of_type(type)) return described->mix;
  if (type == Type::registers) return {50, 50, 0, 0};
  if (type == Type::append || type == Type::list_append) return {50, 0, 50, 0};
  return type == Type::unique_ids ? Mix{0, 0, 0, 100} : Mix{50, 0, 0, 50};
}

bool mix_fits_type(const WorkloadSpec& w) {
  const Mix own = mix_of(w.type);
  return w.type == WorkloadSpec::Type::mixed ||
         ((own.put > 0 || w.mix.put == 0) && (own.append > 0 || w.mix.append == 0) &&
          (own.cas > 0 || w.mix.cas == 0));
}

void fields_beyond_registers(Form& f, WorkloadSpec& w) {
  const workloads::Descriptor* own = workloads::of_type(w.type);
  const auto accepts = [](const workloads::Descriptor* type, std::string_view key) {
    return type != nullptr && std::ranges::count(type->own_keys, key) > 0;
  };
  const auto refuse_if_foreign = [&](std::string_view key, std::string_view shown) {
    std::vector<std::string_view> owners;
    for (const workloads::Descriptor* other : workloads::all())
      if (accepts(other, key)) owners.push_back(other->name);
    f.check(accepts(own, key), {key},
            fmt::format("only `type: {}` has {}", fmt::join(owners, "` or `type: "), shown));
  };
  if (accepts(own, "ttl") || !f.writing())
    f.optional("ttl", duration(w.ttl, milliseconds(10), hours(1)));
  if (w.ttl != WorkloadSpec{}.ttl) refuse_if_foreign("ttl", "a ttl");
  const auto share_field = [&](std::string_view key, double& share) {
    if (share != 0 || !f.writing()) f.optional(key, percent(share));
    if (share != 0) refuse_if_foreign(key, key);
  };
  share_field("deletes", w.deletes);
  share_field("jumps", w.jumps);
  share_field("progress_requests", w.progress_requests);
  share_field("slow_reads", w.slow_reads);
  f.needs("deletes", can::kDelete);
  f.needs("jumps", can::kWatchJumps);
  f.needs("progress_requests", can::kWatchProgress);
  f.needs("slow_reads", can::kWatchSlowReads);
  const auto administers = [&w] { return std::ranges::max(w.administration) > 0; };
  if (administers() || !f.writing()) {
    f.optional("administration", map("administration", [&shares = w.administration](Form& inside) {
                 for (std::size_t i = 0; i < shares.size(); ++i)
                   if (shares[i] != 0 || !inside.writing())
                     inside.optional(workloads::kAdministration.at(i), percent(shares[i]));
                 for (std::size_t i = 0; i < shares.size(); ++i)
                   inside.needs(workloads::kAdministration.at(i), can::kAdministration.at(i));
               }));
  }
  if (administers()) refuse_if_foreign("administration", "administration");
  const bool pads = accepts(own, "value_size");
  f.check(w.is_of_registers() || (!w.private_keys && (pads || w.value_bytes == 0)),
          {"private_keys", "value_size"},
          fmt::format("`type: {}` has no private_keys{}", name_of(w.type),
                      pads ? "" : " and no value_size"));
  if (own == nullptr || own->why_two_clients.empty()) return;
  f.check(
      w.clients >= 2, {"clients"},
      fmt::format("`type: {}` needs two clients at least: {}", own->name, own->why_two_clients));
}

void workload_needs(Form& f, const WorkloadSpec& w, const std::vector<std::string>& tags) {
  using Type = WorkloadSpec::Type;
  const bool reads_failed_cas =
      w.type == Type::counter || w.type == Type::bank || w.type == Type::unique_ids;
  if (reads_failed_cas) f.value_needs("type", can::kFailedCasValue);
  if (reads_failed_cas || w.type == Type::cas) f.value_needs("type", can::kCas);
  if (w.type == Type::append || w.type == Type::list_append)
    f.value_needs("type", can::kAppendWorkload);
  // A black-box scenario sends reads to any node, but does not expect a follower to serve them.
  if (w.reads_from == WorkloadSpec::ReadsFrom::any && std::ranges::count(tags, "blackbox") == 0) {
    f.value_needs("reads_from", can::kPlainClients);
    f.value_needs("reads_from", can::kReadsAnywhere);
  }
  if (w.through_proxy) f.value_needs("through_proxy", can::kWritesOnce);
  value_size_needs(f, w.value_bytes);
}

Value workload_value(WorkloadSpec& w, const Scenario& s) {
  return map("workload", [&w, &s, &c = s.cluster](Form& f) {
    f.optional("type", word(
                           workload_types(), [&w] { return static_cast<std::size_t>(w.type); },
                           [&w](std::size_t i) { w.type = static_cast<WorkloadSpec::Type>(i); }));
    f.optional("clients", as_pressure(number(w.clients, 1, 1'000)));
    f.optional("rate", as_pressure(decimal(w.rate, 0, 1'000'000)));
    f.optional("operations", nonzero_number(w.operations, 1, kMostNumber));
    f.optional("private_keys", flag(w.private_keys));
    if (Reading* reading = f.reading()) {
      reading->has_workload = true;
      w.rate /= reading->time_scale;
      w.mix = mix_of(w.type);
      if (w.private_keys) w.keys = w.clients;
    }
    f.optional("keys", as_amount(number(w.keys, 1, 1'000'000)));
    f.check(!w.private_keys || w.keys == w.clients, {"keys"},
            "with private_keys each client has one key: remove 'keys'");
    f.optional("mix", map("mix", [&mix = w.mix](Form& inside) {
                 if (!inside.writing())
                   mix = {0, 0, 0, 0};  // operations without a weight do not occur
                 inside.optional("read", number(mix.read, 0, 1'000));
                 inside.optional("put", number(mix.put, 0, 1'000));
                 inside.optional("append", number(mix.append, 0, 1'000));
                 inside.optional("cas", number(mix.cas, 0, 1'000));
                 if (mix.append > 0) inside.needs("append", can::kAppendWorkload);
                 if (mix.cas > 0) inside.needs("cas", can::kCas);
                 inside.check(mix.read + mix.put + mix.append + mix.cas > 0,
                              {"read", "put", "append", "cas"},
                              "mix: at least one of read, put, append, cas must be greater than 0");
               }));
    f.check(mix_fits_type(w), {"mix", "type"},
            "the mix has a write that this type of workload does not use");
    f.optional("reads_from", word(w.reads_from, kReadsFrom));
    f.check(w.reads_from == WorkloadSpec::ReadsFrom::leader || !any_node_reads_through_log(c),
            {"reads_from"},
            "reads_from: any needs reads: read_index or lease on every node: only the leader "
            "can read through the log");
    f.optional("value_size", as_amount(number(w.value_bytes, 0, node::kMaxValueOfServer)));
    f.optional("request_timeout", duration(w.request_timeout, milliseconds(1), hours(1)));
    f.optional("give_up_after", duration(w.give_up_after, milliseconds(1), hours(1)));
    f.optional("through_proxy", flag(w.through_proxy));
    if (w.has_remote_drivers || !f.writing())
      f.optional("remote_drivers", flag(w.has_remote_drivers));
    f.optional("abandon",
               maybe<unsigned>(w.abandon, [](unsigned& share) { return number(share, 0, 30); }));
    if (!w.at.empty() || !f.writing()) f.optional("at", nodes(w.at));
    f.check(std::ranges::all_of(w.at, [&c](raft::NodeId node) { return node.value <= c.nodes; }),
            {"at"}, "the cluster has no such node");
    f.check(w.request_timeout <= w.give_up_after, {"give_up_after", "request_timeout"},
            fmt::format("give_up_after {} is less than request_timeout {}",
                        duration_text(w.give_up_after), duration_text(w.request_timeout)));
    fields_beyond_registers(f, w);
    workload_needs(f, w, s.tags);
  });
}

Value finish_value(Finish& finish) {
  return map("finish", [&finish](Form& f) {
    f.optional("converge", flag(finish.converge));
    f.optional("timeout", as_criterion(duration(finish.timeout, milliseconds(1), hours(1))));
  });
}

Value check_name(std::string& field) {
  const std::vector<std::string_view> names(std::from_range, checks::check_names());
  return word(field, names);
}

Value needed_setting(std::string& field) {
  static const std::vector<std::string> kSettings = kind_settings();
  std::vector<std::string_view> words(kSettings.begin(), kSettings.end());
  std::ranges::copy(needs_beyond_settings(), std::back_inserter(words));
  return word(field, words);
}

Value point_id(std::string& field) {
  std::vector<std::string_view> ids;
  for (const checks::Situation& situation : checks::situations_and_cells())
    ids.push_back(situation.id);
  return word(field, ids);
}

// `all`, which leaves the list empty, or a list of names.
Value checks_value(std::vector<std::string>& checks) {
  const auto names =
      list<std::string>(checks, "checks", [](std::string& name) { return check_name(name); });
  Value value{.expected = "all, or a list of checks"};
  value.read = [&checks, names, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::scalar && node.text == "all") return checks.clear();
    if (node.kind != YamlNode::Kind::sequence) return reading.refuse(node, expected);
    names.read(node, reading);
    std::set<std::string_view> seen;
    for (std::size_t i = 0; i < checks.size(); ++i) {
      if (!checks[i].empty() && !seen.insert(checks[i]).second) {
        reading.fail(node.children[i].at, fmt::format("check '{}' is listed twice", checks[i]));
      }
    }
  };
  value.write = [&checks, names]() -> std::optional<YamlNode> {
    if (!checks.empty()) return names.write();
    return YamlNode{.kind = YamlNode::Kind::scalar, .text = "all"};
  };
  value.sample = [names](Sampler& sampler) {
    return sampler.one_of({[](Sampler& all) { return all.word({"all"}); }, names.sample});
  };
  return value;
}

void copy_lines(const std::vector<Step>& from, std::vector<Step>& to) {
  for (std::size_t i = 0; i < to.size(); ++i) {
    to[i].line = from[i].line;
    if (std::vector<Step>* inner = inner_steps(to[i])) copy_lines(*inner_steps(from[i]), *inner);
  }
}

}  // namespace

Value scenario_value(Scenario& s) {
  return map("the scenario", [&s](Form& f) {
    f.required("version", as_criterion(number(s.version, 1, 1)));
    f.required("name", as_criterion(text(s.name, kLongestName)));
    f.optional("description", text(s.description, kLongestDescription));
    f.optional("tags", list<std::string>(s.tags, "texts",
                                         [](std::string& tag) { return text(tag, kLongestName); }));
    f.optional("needs", as_criterion(list<std::string>(s.needs, "settings", needed_setting)));
    f.optional("points", as_criterion(list<std::string>(s.points, "coverage points", point_id)));
    f.optional("other_sizes",
               as_criterion(list<unsigned>(s.other_sizes, "numbers of nodes", [](unsigned& size) {
                 return number(size, 1, kMaxNodes);
               })));
    f.optional("include", expanded("a path", R"({"type": "string"})"));
    f.optional("variables", expanded("a map from names to values", R"({"type": "object"})"));
    f.optional("parts", expanded("a map from dimensions to their parts", R"({"type": "object"})"));
    f.optional("exhaustive", expanded("a list of dimensions", R"({"type": "array"})"));
    f.check(!f.has("parts") && !f.has("exhaustive"), {"parts", "exhaustive"},
            "'parts' must be in the scenario's own file, and 'exhaustive' beside it");
    f.optional("seed", as_criterion(number(s.seed, 0, std::numeric_limits<std::uint64_t>::max())));
    if (f.reading() != nullptr && !f.has("cluster")) f.reading()->nodes = s.cluster.nodes;
    f.optional("cluster", cluster_value(s.cluster));
    f.optional("workload", maybe<WorkloadSpec>(
                               s.workload, [&s](WorkloadSpec& w) { return workload_value(w, s); }));
    // Without steps, the tests take them.
    if (f.reading() != nullptr ? f.has("tests") : s.tests.has_value()) {
      f.optional("steps", steps_value(s.steps));
    } else {
      f.required("steps", steps_value(s.steps));
    }
    const auto is_misplaced = [&s](const Step* step) {
      return runs_while_starting(*step) && step != s.steps.data();
    };
    f.check(std::ranges::none_of(all_steps(s.steps), is_misplaced), {"steps"},
            "only the first step of a scenario can be 'while_starting'");
    f.optional("thresholds", as_criterion(thresholds_value(s.thresholds)));
    f.optional("finish", as_criterion(finish_value(s.finish)));
    tests_field(f, s);
    f.optional("checks", as_criterion(checks_value(s.checks)));
    f.optional("promises",
               as_criterion(maybe<Scenario::HeldTo>(
                   s.promises, [](Scenario::HeldTo& held) { return enumerator(held, kHeldTo); })));
    f.optional("time_limit",
               as_criterion(duration(s.time_limit, kShortestTimeLimit, kLongestTimeLimit)));
    f.check(total_sleep(s.steps) < s.time_limit, {"time_limit", "steps"},
            fmt::format("the steps sleep for {} in all, longer than the time_limit of {}",
                        duration_text(total_sleep(s.steps)), duration_text(s.time_limit)));
    f.optional("time_scale", as_criterion(number(s.time_scale, 1, kMaxTimeScale)));
    f.optional("scaled_by", as_criterion(maybe<unsigned>(s.scaled_by, [](unsigned& factor) {
                 return number(factor, 1, kMaxTimeScale);
               })));
    if (s.fails_over || !f.writing()) f.optional("fails_over", as_criterion(flag(s.fails_over)));
    f.optional("deliver_stale", flag(s.deliver_stale));
    static const std::vector<Name<Scenario::LogNetwork>> kLogs = {
        {"capped", Scenario::LogNetwork::capped},
        {"all", Scenario::LogNetwork::all},
        {"pcap", Scenario::LogNetwork::pcap}};
    f.optional("log_network", word(s.log_network, kLogs));
    if (s.log_disk || !f.writing()) f.optional("log_disk", flag(s.log_disk));
    if (s.log_syscalls || !f.writing()) f.optional("log_syscalls", flag(s.log_syscalls));
    f.optional("start_date", as_criterion(start_date_value(s.start_date)));
  });
}

std::string_view name_of(WorkloadSpec::Type type) {
  return workload_types()[static_cast<std::size_t>(type)];
}

Scenario in_real_time(const Scenario& scenario) {
  return scenario.time_scale == 1 ? scenario : stretched(scenario, scenario.time_scale);
}

// The writer fills in every default, so the reader meets every duration.
Scenario stretched(const Scenario& scenario, unsigned factor) {
  Scenario given = scenario;
  return reread(*scenario_value(given).write(), scenario, factor);
}

Scenario reread(const YamlNode& tree, const Scenario& original, unsigned factor) {
  Scenario real;
  Reading reading{.file = original.name, .time_scale = factor};
  scenario_value(real).read(tree, reading);
  copy_lines(original.steps, real.steps);
  real.needs_wire = original.needs_wire;
  return real;
}

Listing all_words() {
  Scenario any;
  Listing listing;
  scenario_value(any).list(listing);
  return listing;
}

}  // namespace scenario
