// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/surveyed_kind.h"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/client/probe.h"
#include "node/client/reply_codes.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/survey/baseline_run.h"
#include "orchestrator/survey/experiments.h"
#include "orchestrator/survey/proto_files.h"
#include "orchestrator/survey/survey_cache.h"

namespace engine {
namespace {

using scenario::NodeKind;

// The run has taken the signal. Raised again, it ends a process that serves none itself.
bool passes_on_signal(int exit_code) {
  if (exit_code <= kSignalled) return false;
  ::raise(exit_code - kSignalled);
  return true;
}

WireSurvey interrupted_survey(int exit_code) {
  return {.questions = {"Protocol detection was interrupted."}, .interrupted_with = exit_code};
}

// The timers of a kind without a time scale may be far longer than the run.
std::vector<unsigned> scales_to_try(const NodeKind& kind) {
  if (!kind.time_scale) return {1, 5, 25};
  return {*kind.time_scale, std::min(3 * *kind.time_scale, scenario::kMaxTimeScale)};
}

std::string why_no_traffic(const BaselineRun& run, const node::Port& port) {
  if (run.problems.contains(port))
    return fmt::format("The traffic on port {} cannot be read: {}.", port.text(),
                       run.problems.at(port));
  std::vector<std::string> used;
  for (const auto& [other, traffic] : run.traffic)
    used.push_back(other.text());
  if (used.empty()) return {};
  return fmt::format("The peers sent nothing on port {}. They use port {}.", port.text(),
                     fmt::join(used, " and "));
}

// Of a library whose protocol squall knows.
std::optional<node::WireSpec::Protocol> protocol_of(const node::rpc::Traffic& traffic) {
  using enum node::WireSpec::Protocol;
  for (const auto protocol : {etcd, hashicorp, nats, ovsdb})
    if (node::rpc::is_spoken(protocol, traffic)) return protocol;
  return std::nullopt;
}

bool has_confirmed_write(const std::vector<std::string>& samples) {
  return node::client::ReplyShapes(samples).first("write", node::client::Meaning::done) != nullptr;
}

// A decisive number or a small code may count copies. 0 nodes stand for any size.
bool suits_size(const WireSurvey& survey, unsigned nodes) {
  const auto may_count_nodes = [&survey](const node::rpc::Tree& code) {
    return code.integer() > 1 && code.integer() <= std::int64_t{survey.nodes};
  };
  const auto has_decisive_field = [&](const std::string& word) {
    const node::client::ReplyShapes::Sample sample(word);
    return !sample.decisive.empty() || std::ranges::any_of(sample.codes.children, may_count_nodes);
  };
  return survey.nodes == 0 || survey.nodes == nodes ||
         std::ranges::none_of(survey.samples, has_decisive_field);
}

// A snapshot spoils a control run, if it falls among the writes that the follower misses. So a
// second run makes more writes before them. Returns the exit code of the last one.
int apply_controls(node::rpc::Validation& validation, const node::RpcSpec& given,
                   const NodeKind& kind, unsigned nodes, unsigned scale, bool simulate) {
  const node::rpc::Validation first = validation;
  for (const unsigned more_writes : {0U, 5U}) {
    const BaselineRun run = run_controls(kind, nodes, scale, simulate, more_writes);
    const auto traffic = run.traffic.find(kind.server().spec.wire.port);
    if (traffic == run.traffic.end()) return run.exit_code;
    node::rpc::Validation controlled =
        node::rpc::survey_with_controls(given, first, traffic->second);
    if (more_writes == 0 || controlled.questions.size() < validation.questions.size())
      validation = std::move(controlled);
    if (validation.questions.empty() || run.was_too_slow) break;
  }
  return kPass;
}

// Maps a snapshot whose names do not tell its fields. Returns the exit code of its last run.
int survey_snapshots(node::WireSpec& wire, const NodeKind& kind, unsigned nodes, unsigned scale,
                     bool simulate) {
  node::RpcSpec::Mapping& mapping = wire.rpc.mapping;
  const auto stated = mapping.find("install_snapshot");
  if (!can_provoke_snapshot(kind) || (stated != mapping.end() && stated->second.contains("call")))
    return kPass;
  std::vector<node::rpc::SnapshotTransfer> transfers;
  for (const bool after_failover : {false, true}) {
    const BaselineRun run = run_past_snapshot(kind, nodes, scale, simulate, after_failover);
    const auto traffic = run.traffic.find(wire.port);
    if (traffic == run.traffic.end()) return run.exit_code;
    const auto transfer = node::rpc::survey_snapshot(wire.rpc, traffic->second);
    if (!transfer || transfer->fits_its_names) return run.exit_code;
    transfers.push_back(*transfer);
  }
  for (const auto& [type, roles] : snapshot_rules(mapping, transfers.front(), transfers.back()))
    mapping[type].insert(roles.begin(), roles.end());
  return kPass;
}

// An experiment may have fewer nodes than the survey, and a sole node never lacks a quorum.
NodeKind::Words samples_for(unsigned nodes, NodeKind::Words samples) {
  for (std::string& word : samples) {
    node::client::ReplyShapes::Sample sample(word);
    sample.least = std::min<std::int64_t>(sample.least, nodes / 2 + 1);
    if (nodes == 1 && sample.meaning != node::client::Meaning::refuted) {
      const auto counts_copies = [&sample](const node::rpc::Tree& code) {
        return code.key == sample.decisive && node::client::names_a_count_of_nodes(code.key);
      };
      std::erase_if(sample.codes.children, counts_copies);
      sample.decisive.clear();
    }
    word = sample.word();
  }
  return samples;
}

WireSurvey survey_quietly(const NodeKind& kind, unsigned nodes, bool simulate) {
  WireSurvey found{kind.server().spec.wire};
  node::RpcSpec given = found.wire.rpc;
  const squall::Result<std::string> schema = schema_of(given.proto, kind);
  if (!schema) return {.questions = {schema.error() + '.'}};
  given.schema = *schema;
  bool has_watched_dials = false;
  for (const unsigned scale : scales_to_try(kind)) {
    found.time_scale = scale;
    const BaselineRun run = run_quietly(kind, nodes, scale, simulate);
    if (passes_on_signal(run.exit_code)) return interrupted_survey(run.exit_code);
    const bool has_broken_off =
        run.exit_code == kFail || run.exit_code == kHarnessError || run.was_too_slow;
    found.is_complete = run.exit_code == kPass;
    if (!has_confirmed_write(found.samples)) found.samples = run.samples;
    const bool lacks_cluster = run.traffic.empty() && run.problems.empty() && !has_broken_off &&
                               (found.wire.uses_rpc() || !has_confirmed_write(found.samples));
    if (lacks_cluster && !std::exchange(has_watched_dials, true)) {
      int exit_code = kPass;
      const ConnectivityDiagnosis connectivity = diagnose_connectivity(kind, nodes, exit_code);
      if (passes_on_signal(exit_code)) return interrupted_survey(exit_code);
      if (!connectivity.lines.empty())
        return {.questions = {"The nodes do not meet. " + connectivity.text}};
    }
    if (!found.wire.uses_rpc()) {
      if (has_broken_off || has_confirmed_write(found.samples)) break;
      continue;
    }
    const auto traffic = run.traffic.find(found.wire.port);
    if (traffic == run.traffic.end()) {
      // If the nodes did not talk at all, the run itself will say why.
      const std::string why = why_no_traffic(run, found.wire.port);
      if (!why.empty() && (!has_broken_off || run.problems.contains(found.wire.port)))
        found.questions = {why};
      if (has_broken_off || run.problems.contains(found.wire.port)) break;
      continue;
    }
    if (const auto protocol =
            given == node::RpcSpec{} ? protocol_of(traffic->second) : std::nullopt) {
      found.wire.protocol = *protocol;
      found.questions.clear();
      if (has_broken_off || !kind.server().spec.has_client || has_confirmed_write(found.samples))
        break;
      continue;
    }
    node::rpc::Validation validation = node::rpc::survey(given, traffic->second);
    const bool needs_controls = (!validation.questions.empty() || validation.has_open_roles) &&
                                !validation.spec.framing.empty() && kind.takes_requests();
    if (needs_controls && !has_broken_off) {
      const int exit_code = apply_controls(validation, given, kind, nodes, scale, simulate);
      if (passes_on_signal(exit_code)) return interrupted_survey(exit_code);
    }
    found.wire.rpc = std::move(validation.spec);
    found.questions = std::move(validation.questions);
    found.notes = std::move(validation.notes);
    found.was_cut = run.was_too_slow;
    if (found.was_cut)
      found.notes.emplace_back(
          "Protocol detection was cut short, because a node kept itself busy. Does it retry "
          "without a "
          "pause, or forward a request to itself?");
    const bool is_unreadable = !found.questions.empty() && found.wire.rpc.framing.empty();
    if (has_broken_off || validation.has_seen_second_election || is_unreadable) break;
    if (validation.has_seen_leader && (!found.questions.empty() || scale > 1)) break;
  }
  return found;
}

WireSurvey survey_anew(const NodeKind& kind, unsigned nodes, bool simulate) {
  WireSurvey found = survey_quietly(kind, nodes, simulate);
  if (!found.is_complete || !found.questions.empty() || found.wire.rpc.mapping.empty())
    return found;
  const int exit_code = survey_snapshots(found.wire, kind, nodes, found.time_scale, simulate);
  return passes_on_signal(exit_code) ? interrupted_survey(exit_code) : found;
}

// The same file with another binary may speak another protocol. A soak's thresholds do not.
NodeKind::Words identity_of(const NodeKind& kind) {
  return {kind.file, kind.command.front(), kind.server().client.keys,
          node::encode_server_spec(
              {.wire = kind.server().spec.wire, .layout = kind.server().spec.layout})};
}

void collect_settings(std::vector<scenario::Step>& steps,
                      std::vector<scenario::NodeSettings*>& all) {
  for (scenario::Step& step : steps) {
    if (auto* set = std::get_if<scenario::SetStep>(&step.action)) all.push_back(&set->settings);
    if (std::vector<scenario::Step>* inner = scenario::inner_steps(step))
      collect_settings(*inner, all);
  }
}

// The best reading of one port's traffic. With `proto`, it tries each file near the kind.
WireSurvey proposal_for(const node::Port& port, const node::rpc::Traffic& traffic,
                        const NodeKind& kind) {
  if (const auto protocol = protocol_of(traffic)) return {{.port = port, .protocol = *protocol}};
  node::rpc::Validation best = node::rpc::survey({}, traffic);
  if (best.spec.framing.empty()) {
    for (const std::string& file : proto_files_near(kind)) {
      const squall::Result<std::string> schema = schema_of({file}, kind);
      if (!schema) continue;
      node::rpc::Validation validation =
          node::rpc::survey({.proto = {file}, .schema = *schema}, traffic);
      if (validation.has_seen_leader && !best.has_seen_leader) best = std::move(validation);
    }
  }
  return {{.port = port, .rpc = std::move(best.spec)},
          std::move(best.questions),
          std::move(best.notes)};
}

}  // namespace

std::vector<std::string> WireSurvey::first_questions() const {
  constexpr std::size_t kMost = 3;
  if (questions.size() <= kMost) return questions;
  std::vector first(questions.begin(), questions.begin() + kMost);
  first.push_back(fmt::format("These answers may settle the other {}.", questions.size() - kMost));
  return first;
}

squall::Result<node::client::Config> client_of(const NodeKind& kind) try {
  node::client::Config client = kind.server().client;
  const squall::Result<std::string> schema = schema_of(kind.server().client_proto, kind);
  if (!schema) return squall::Error{schema.error()};
  client.schema = *schema;
  node::client::RequestTemplates(client).try_all();
  return client;
} catch (const node::rpc::Undecodable& error) {
  return squall::Error{
      fmt::format("in `client`, {}{}", error.what(),
                  kind.server().client_proto.empty() ? ". Name them under `proto`" : "")};
}

WireSurvey propose_wire(const NodeKind& kind, unsigned nodes, bool simulate) {
  const BaselineRun run = run_quietly(kind, nodes, kind.time_scale.value_or(5), simulate);
  if (passes_on_signal(run.exit_code)) return {.interrupted_with = run.exit_code};
  WireSurvey best;
  const auto merit = [](const WireSurvey& one) {
    return std::tuple(one.wire.port.is_set(), one.questions.empty(), one.wire.rpc.mapping.size());
  };
  for (const auto& [port, traffic] : run.traffic)
    best = std::max(best, proposal_for(port, traffic, kind),
                    [&](const auto& one, const auto& other) { return merit(one) < merit(other); });
  if (!best.wire.port.is_set() && !run.problems.empty())
    best.questions = {why_no_traffic(run, run.problems.begin()->first)};
  return best;
}

squall::Result<scenario::Scenario> KindSurveys::complete(scenario::Scenario scenario,
                                                         bool simulate) {
  const auto is_open = [](const NodeKind* kind) {
    return kind->server().spec.has_client || kind->server().spec.wire.uses_rpc();
  };
  if (std::ranges::none_of(scenario::kinds_of(scenario), is_open) ||
      !why_not_here(scenario, simulate).empty())
    return scenario;
  const bool may_leave_syncs =
      !shows_harm_of_syncs(scenario) &&
      with_power_loss_.contains(identity_of(scenario::kind_of(scenario.cluster.settings)));
  std::vector all{&scenario.cluster.settings};
  for (auto& [node, settings] : scenario.cluster.node_settings)
    all.push_back(&settings);
  collect_settings(scenario.steps, all);
  for (scenario::NodeSettings* settings : all)
    if (const auto done = complete_kind(*settings, scenario.cluster.nodes, simulate); !done)
      return squall::Error{done.error()};
  if (may_leave_syncs &&
      scenario::kind_of(scenario.cluster.settings).server().experiments.has_harmful_syncs) {
    NodeKind kind = *scenario.cluster.settings.kind;
    kind.as_server().experiments.leaves_syncs_to_other_runs = true;
    scenario.cluster.settings.kind = std::move(kind);
  }
  return scenario;
}

void KindSurveys::will_run(const scenario::Scenario& scenario) {
  const NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
  if (kind.has_wire() && shows_harm_of_syncs(scenario)) with_power_loss_.insert(identity_of(kind));
}

const WireSurvey* KindSurveys::find(const NodeKind& kind) const {
  const auto found = surveys_.find(identity_of(kind));
  return found == surveys_.end() ? nullptr : &found->second;
}

int KindSurveys::interrupted_with() const {
  for (const auto& [kind, survey] : surveys_)
    if (survey.interrupted_with != 0) return survey.interrupted_with;
  return 0;
}

const WireSurvey& KindSurveys::survey_of(const NodeKind& kind, unsigned nodes, bool simulate) {
  constexpr unsigned kFewestForFailover = 3;
  constexpr unsigned kUsuallyEnough = 5;
  const unsigned size = scenario::size_for(kind, std::max(nodes, kFewestForFailover));
  Words key = identity_of(kind);
  const WireSurvey& first =
      survey_under(key, kind, scenario::size_for(kind, std::min(size, kUsuallyEnough)), simulate);
  if (suits_size(first, size)) return first;
  key.push_back(std::to_string(size));
  return survey_under(key, kind, size, simulate);
}

const WireSurvey& KindSurveys::survey_under(const Words& key, const NodeKind& kind, unsigned size,
                                            bool simulate) {
  if (surveys_.contains(key)) return surveys_.at(key);
  const SurveyCache cache(kind, size, simulate);
  if (auto kept = earlier_ == Earlier::reuse ? cache.load() : std::nullopt)
    return surveys_[key] = std::move(*kept);
  WireSurvey& survey = surveys_[key] = survey_anew(kind, size, simulate);
  survey.nodes = size;
  if (survey.questions.empty() && !survey.wire.rpc.mapping.empty())
    run_experiments(kind, key, simulate);
  if (survey.is_complete && survey.questions.empty() && survey.experiments.undecided.empty())
    cache.store(survey);
  return survey;
}

void KindSurveys::run_experiments(const NodeKind& kind, const Words& key, bool simulate) {
  WireSurvey& survey = surveys_.at(key);
  const auto run = [&](const scenario::Scenario& scenario, const Words& rules) {
    if (survey.interrupted_with != 0) return FinishedRun{};
    const auto known = std::make_shared<KindSurveys>(*this);
    known->surveys_ = {{identity_of(kind), survey}};
    known->surveys_.begin()->second.experiments = {.harmless = rules};
    known->surveys_.begin()->second.nodes = 0;
    FinishedRun finished =
        run_for_survey(scenario, {.simulate = simulate, .run_again = "", .surveys = known});
    if (passes_on_signal(finished.exit_code)) survey = interrupted_survey(finished.exit_code);
    return finished;
  };
  survey.experiments = decide_routine_violations(kind, survey.nodes, run);
}

squall::Result<void> KindSurveys::complete_kind(scenario::NodeSettings& settings, unsigned nodes,
                                                bool simulate) {
  if (!settings.kind) return {};
  const scenario::ServerKind& server = settings.kind->server();
  if (!server.spec.has_client && !server.spec.wire.uses_rpc()) return {};
  NodeKind kind = *settings.kind;
  const auto refuse = [&kind](const std::string& why) {
    return squall::Error{fmt::format("{}: {}", kind.file, why)};
  };
  if (server.client.is_survey()) return {};
  if (server.spec.has_client) {
    const NodeKind::Words key{kind.file, server.client.keys};
    if (!clients_.contains(key)) clients_.emplace(key, client_of(kind));
    if (!clients_.at(key)) return refuse(clients_.at(key).error());
    kind.as_server().set_client(*clients_.at(key));
  }
  const WireSurvey& survey = survey_of(kind, nodes, simulate);
  if (!survey.questions.empty())
    return refuse(fmt::format("{}", fmt::join(survey.first_questions(), " ")));
  kind.as_server().spec.wire = survey.wire;
  kind.as_server().experiments = survey.experiments;
  if (server.spec.has_client) {
    node::client::Config client = kind.server().client;
    client.samples = samples_for(nodes, survey.samples);
    kind.as_server().set_client(std::move(client));
  }
  settings.kind = std::move(kind);
  return {};
}

}  // namespace engine
