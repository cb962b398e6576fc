// SPDX-License-Identifier: Apache-2.0
// The survey detects how a server talks: to its peers, and to its clients.
//
// The problem. To check Raft's rules, squall must know which call is a vote and which field a term.
// To check a history, it must know which reply means that a write is done. Few authors would write
// all that into a kind file, and a wrong guess would accuse a correct server.
//
// The approach. squall runs the server in situations whose right answers it knows, proposes a
// meaning for what it sees, and keeps a proposal only if all the traffic agrees with it.
// 1. proto_files.h compiles the kind's .proto files.
// 2. baseline_run.h makes a few writes without a fault, and then forces an election.
//    node/wire/rpc/survey.h tries each framing with each encoding on that traffic, and
//    node/wire/rpc/mapping/ proposes the messages and their fields by name, and tests them.
// 3. In that run node/client/probe.h sends requests whose effect a later read shows, and keeps the
//    shapes of the replies.
// 4. Where names do not decide, a control run changes one known value at a time, and a further run
//    provokes a snapshot.
// 5. experiments.h decides the rules that the server breaks even without faults.
// What stays open becomes a question with the line to paste, and no scenario runs before it is
// answered. If the nodes do not talk at all, connectivity.h says why. A command surveys each kind
// at most once, its workers inherit the result, and survey_cache.h keeps it for the next command.
//
// What was rejected.
// - Names alone: a reply called Ack may be a refusal, and a field called index may be a length.
// - Learning during the runs with faults: a bug would then teach squall that it is normal.
#pragma once

#include <map>
#include <set>

#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/wire/result.h"

namespace engine {

struct WireSurvey {
  node::WireSpec wire{};  // it has no port if the nodes did not talk
  std::vector<std::string> questions{};
  std::vector<std::string> notes{};
  std::vector<std::string> samples{};  // of the replies to its `client`
  int interrupted_with = 0;            // the exit code for a signal that has ended it
  scenario::ExperimentResults experiments{};
  unsigned nodes = 0;
  unsigned time_scale = 1;   // at which the server has answered
  bool is_complete = false;  // its last run went as planned
  bool was_cut = false;      // because a node kept itself busy

  // At most three, and a sentence that counts the others.
  std::vector<std::string> first_questions() const;
};

// That of a kind with `client`, with its schema, after a test of each request.
squall::Result<node::client::Config> client_of(const scenario::NodeKind& kind);

// What the surveys of one command have found.
class KindSurveys {
 public:
  // What becomes of the surveys of earlier commands. See survey_cache.h.
  enum class Earlier : std::uint8_t { reuse, replace };
  explicit KindSurveys(Earlier earlier = Earlier::reuse) : earlier_(earlier) {}

  // The scenario as the nodes run it. The error is a mistake in a kind's files, or a question on
  // its wire: a run would be meaningless, or could accuse a correct server.
  squall::Result<scenario::Scenario> complete(scenario::Scenario scenario, bool simulate);
  // The command will run it. If the server's fsyncs are routinely wrong, the runs with a power loss
  // say so. The others then go on, and show its other bugs.
  void will_run(const scenario::Scenario& scenario);
  // Null unless complete() has surveyed it.
  const WireSurvey* find(const scenario::NodeKind& kind) const;
  // The exit code for a signal that has ended a survey, or 0. A caller that serves signals must
  // ask.
  int interrupted_with() const;

 private:
  using Words = scenario::NodeKind::Words;

  squall::Result<void> complete_kind(scenario::NodeSettings& settings, unsigned nodes,
                                     bool simulate);
  const WireSurvey& survey_of(const scenario::NodeKind& kind, unsigned nodes, bool simulate);
  const WireSurvey& survey_under(const Words& key, const scenario::NodeKind& kind, unsigned size,
                                 bool simulate);
  void run_experiments(const scenario::NodeKind& kind, const Words& key, bool simulate);

  Earlier earlier_;
  std::set<Words> with_power_loss_;  // the kinds of which the command has such a scenario
  std::map<Words, WireSurvey> surveys_;
  std::map<Words, squall::Result<node::client::Config>> clients_;
};

// For a kind without `wire`.
WireSurvey propose_wire(const scenario::NodeKind& kind, unsigned nodes, bool simulate);

}  // namespace engine
