// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify/tried_lines.h"

#include <fmt/format.h>

#include "node/wire/rpc/tree.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"

namespace engine {
namespace {

using node::rpc::Tree;
using scenario::MissingLine;

// The delete that servers with such a read usually have. Nothing if there is no convention.
std::optional<Tree> usual_delete(const Tree& read) {
  Tree request{Tree::Kind::map};
  if (const std::string http = read.text_at("http"); http.starts_with("GET ")) {
    request.add("http", Tree::of_text("DELETE" + http.substr(http.find(' '))));
  } else if (const Tree* words = read.find("redis"); words && words->children.size() == 2) {
    request.add("redis", *words).children.front() = Tree::of_text("DEL");
  } else {
    return std::nullopt;
  }
  if (const Tree* port = read.find("port")) request.add("port", *port);
  return request;
}

class Trials {
 public:
  Trials(scenario::NodeKind kind, unsigned nodes, std::shared_ptr<KindSurveys> surveys)
      : kind_(std::move(kind)), nodes_(nodes), surveys_(std::move(surveys)) {}

  // Returns whether a run has borne the line out, which then says so.
  bool bears_out(MissingLine& line) {
    if (line.about == MissingLine::About::snapshots) return finds_snapshots(line);
    if (line.about == MissingLine::About::deletes) return finds_delete(line);
    return line.about == MissingLine::About::sessions && finds_sessions(line);
  }
  int interrupted_with() const { return interrupted_with_; }

 private:
  // Nothing unless it has passed.
  std::optional<checks::Result> play(const scenario::NodeKind& kind, const std::string& steps) {
    if (interrupted_with_ != 0) return std::nullopt;
    auto plan = std::get<scenario::Scenario>(scenario::read_without_kind(
        fmt::format("version: 1\nname: verify\ncluster: {{nodes: {}}}\ntime_limit: 10m\n"
                    "finish: {{timeout: 1m}}\nsteps:{}\n",
                    nodes_, steps),
        "verify"));
    // Stretching the times would read the kind anew, without the line that is tried.
    plan.cluster.settings.kind = kind;
    plan.scaled_by = kind.time_scale.value_or(10);
    const ScratchFolder out("verify");
    report::ConsoleLog silent({.prose = false});
    FinishedRun run = run_scenario(plan,
                                   {.simulate = true,
                                    .out = out.path(),
                                    .keep = Keep::never,
                                    .run_again = "",
                                    .surveys = surveys_},
                                   silent);
    if (run.exit_code > kSignalled) interrupted_with_ = run.exit_code;
    return run.exit_code == kPass ? std::optional(std::move(run.result)) : std::nullopt;
  }

  bool finds_snapshots(MissingLine& line) {
    if (!kind_.has_wire() || nodes_ < 3) return false;
    for (const unsigned missed : {120U, 1100U}) {
      const auto result = play(kind_, fmt::format(R"(
- {{fault: kill, target: n3}}
- put: {{key: filler, times: {}, timeout: 1m}}
- sleep: 1s)",
                                                  missed));
      if (!result) return false;
      if (result->points[checks::Point::snapshot_installed] == 0) continue;
      line.condition =
          fmt::format("tried: a node that had missed {} entries got a snapshot", missed);
      return true;
    }
    return false;
  }

  bool finds_delete(MissingLine& line) {
    if (!kind_.server().spec.has_client) return false;
    node::client::Config client = kind_.server().client;
    Tree keys = node::rpc::parse_json(client.keys);
    const std::optional<Tree> request = usual_delete(*keys.find("read"));
    if (!request) return false;
    keys.add("delete", *request);
    client.keys = node::rpc::json_of(keys);
    scenario::NodeKind kind = kind_;
    kind.as_server().set_client(std::move(client));
    kind.operations.emplace_back("delete");
    if (!play(kind, R"(
- put: {key: k1, value: one, timeout: 1m}
- delete: {key: k1, retry: false}
- get: {key: k1, value: ""})"))
      return false;
    line.condition = "tried: the key is gone after delete: " + node::rpc::json_of(*request);
    return true;
  }

  // The first attempt commits, but its leader hears no acknowledgement.
  bool finds_sessions(MissingLine& line) {
    if (!kind_.server().writes_have_ids || !kind_.has_wire() || nodes_ < 3) return false;
    scenario::NodeKind kind = kind_;
    kind.as_server().spec.deduplicates = true;
    if (!play(kind, R"(
- wait_for: {leader: stable, as: old, timeout: 1m}
- {mark: others, nodes: {of: all, except: old}}
- {fault: hold, dst: old, messages: [append_entries_reply], entries: some, may_not_match: true}
- put: {client: bob, key: k1, value: one, at: old, wait: false, timeout: 5m}
- wait_for: {entry: {client: bob, in: all}}
- {fault: kill, target: old}
- get: {key: k1, value: one, at: others, timeout: 1m}
- put: {key: k1, value: two, at: others}
- resend: {client: bob, at: others}
- wait_for: {operation: {client: bob, is: ok}}
- get: {key: k1, value: two, at: others})"))
      return false;
    line.condition = "tried: the next leader did not execute a retry again";
    return true;
  }

  const scenario::NodeKind kind_;
  const unsigned nodes_;
  const std::shared_ptr<KindSurveys> surveys_;
  int interrupted_with_ = 0;
};

}  // namespace

TriedLines try_missing_lines(const scenario::NodeKind& kind, unsigned nodes,
                             const std::shared_ptr<KindSurveys>& surveys) {
  Trials trials(kind, nodes, surveys);
  std::vector<MissingLine> borne_out;
  std::vector<MissingLine> others;
  for (MissingLine& line : scenario::missing_lines(kind))
    (trials.bears_out(line) ? borne_out : others).push_back(line);
  borne_out.append_range(others);
  return {std::move(borne_out), trials.interrupted_with()};
}

}  // namespace engine
