// SPDX-License-Identifier: Apache-2.0
// Completes a kind whose `wire` or `client` leaves something to squall: it compiles the .proto
// files, and finds the framing, the encoding, the mapping and the shapes of the replies in a quiet
// run. A command does that at most once for each kind, and forked workers keep the result of their
// parent.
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
