// SPDX-License-Identifier: Apache-2.0
// The state of a soak: which seeds ran, how they ended, and which points of coverage they reached.
// Its size does not grow with the number of seeds. `soak --resume` and `merge` read it from a file.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "node/protocol/test_case.h"
#include "orchestrator/engine/suite/groups.h"
#include "orchestrator/report/why/stuck_nodes.h"
#include "orchestrator/search/campaign/coverage.h"
#include "orchestrator/search/campaign/recoveries.h"
#include "orchestrator/search/campaign/server_events.h"
#include "orchestrator/search/campaign/user_tests.h"
#include "orchestrator/search/grammar/generator.h"
#include "proxy/wire/json.h"
#include "proxy/wire/result.h"

namespace search {

using engine::Group;
using engine::TrialVerdict;

// Weaker behaviour that the kind documents, summed over one run or many. See checks::Amount.
struct Documented {
  std::string what;  // "acknowledged writes lost"
  std::uint64_t count = 0;
  std::uint64_t of = 0;
  std::uint64_t seeds = 0;      // with a count above 0
  std::uint64_t most = 0;       // the largest count of a seed
  std::uint64_t most_seed = 0;  // the lowest seed with that count
};

// Stands for the check of an `unknown` run that the soak ended because its time was up.
inline constexpr std::string_view kUnfinished = "unfinished";

// The result of one run, small enough to pass between processes.
struct Trial {
  TrialVerdict verdict = TrialVerdict::unknown;
  std::string check;    // that decided the verdict
  std::string reason;   // one line
  std::string where;    // the first wrong line: "nodes/n2.jsonl:15"
  std::string account;  // for people
  std::string folder;   // empty if it was deleted
  // That of `check`, then those of the other checks with the same verdict.
  std::vector<std::string> signatures;
  engine::BrokenRules broken;        // by a failure, in the same order
  bool is_known = false;             // the user has listed all of them
  std::vector<report::Waits> stuck;  // of each node that was stuck at the end of a failure
  std::uint64_t nodes = 0;
  double seconds = 0;  // by the run's clock
  Activity activity;
  std::vector<std::string> points;
  std::uint64_t signal = 0;         // that interrupted it
  std::string message;              // of `check`
  std::string workload;             // of the workloads; empty without clients
  std::vector<std::string> faults;  // that began before a failure
  std::vector<Documented> documented;
  double wall_seconds = 0;
  std::map<std::string, std::string> growth{};  // by resource: the text of its checks::Growth
  std::vector<std::uint64_t> random_offsets{};  // of a failure, see run::RunContext
  Recoveries recoveries{};
  std::vector<std::string> options{};  // of its kinds, after a failure
  EventCounts events{};
  std::vector<Sometimes> sometimes{};
  std::vector<node::TestCase> tests{};
  std::vector<std::string> cluster{};  // its traits: "4 nodes", "no pre-vote"

  bool fails_with(const checks::BrokenRule& rule) const;
};

// Shard `index` of `count`, from 1, takes every count-th seed of a campaign.
struct Shard {
  static constexpr std::uint64_t kMost = 100'000;

  std::uint64_t index = 1;
  std::uint64_t count = 1;
};

struct Campaign {
  // A guided seed ignores the last kLag results, so the number of jobs does not change its
  // scenario.
  static constexpr std::uint64_t kLag = 16;

  std::string id;      // equal for the shards of one campaign
  std::string commit;  // of the squall that ran it
  Shard shard;
  std::vector<std::string> arguments;  // of its command, for a --resume that has none
  std::uint64_t planned = 0;           // --seeds, for all shards together; 0 without it
  bool finished = false;               // it ran out of seeds or time
  std::uint64_t seeds = 0;             // that ran, without gaps
  double seconds = 0;                  // of wall time
  Activity activity;
  std::vector<Group> groups;
  std::map<std::string, std::uint64_t> coverage;  // how many seeds reached each point
  std::map<std::uint64_t, Lineage> corpus;  // scenarios that reached a new point, by their place
  std::map<std::string, std::uint64_t> workloads;  // how many seeds each had
  std::vector<Documented> documented;              // sorted
  std::map<std::string, std::string> growth;  // by resource: its text in the first seed with one
  Recoveries recoveries;
  EventCounts events;                             // empty unless the nodes are servers
  std::vector<Sometimes> sometimes;               // sorted
  std::map<std::string, std::uint64_t> clusters;  // how many seeds had each trait

  // Adds the next seed. Returns its group, valid until the next call, or null if it passed.
  Group* add(const Lineage& lineage, const Trial& trial);
  // Adds the seeds of another shard.
  void merge(const Campaign& other);
  // Judges the groups by this list, whichever their soak had.
  void mark_known(const engine::KnownFailures& known);
  // The scenario for the seed at this place, from 0: a new one, or a variation of a recent one of
  // the corpus. Precondition: place < seeds + kLag.
  Lineage guide(std::uint64_t place, std::uint64_t seed) const;
  std::uint64_t count(TrialVerdict verdict) const;
  std::uint64_t known_failures() const;  // a part of those that failed
  std::uint64_t unfinished() const;      // a part of those that are unknown
  engine::BrokenRules broken_rules() const;
  std::vector<std::string> never_reached() const;
};

// Adds the field `documented` to a line of JSON.
void write_documented(proxy::JsonLine& line, const std::vector<Documented>& documented);

// Each is one line of JSON.
std::string to_json(const Trial& trial);
std::string to_json(const Campaign& campaign);
std::string coverage_json(const Campaign& campaign);
squall::Result<Trial> trial_from(std::string_view json);
squall::Result<Campaign> campaign_from(std::string_view json);

}  // namespace search
