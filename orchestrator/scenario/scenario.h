// SPDX-License-Identifier: Apache-2.0
// A scenario as data: the contents of the file, with every default filled in. writer.h turns it
// back into a file that reads as the same scenario. docs/scenarios.md explains the language.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/protocol/process_faults.h"
#include "node/protocol/protocol.h"
#include "orchestrator/catalog/workload_spec.h"
#include "orchestrator/scenario/client_steps.h"
#include "orchestrator/scenario/conditions.h"
#include "orchestrator/scenario/kinds/optional_kind.h"
#include "orchestrator/scenario/operator_steps.h"
#include "orchestrator/scenario/target.h"
#include "orchestrator/scenario/tests.h"
#include "proxy/faults.h"
#include "proxy/selection.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/outlined.h"
#include "raft/settings.h"

namespace scenario {

struct NodeSettings {
  // `self` and `first_configuration` are unset: they follow from the ClusterSpec.
  raft::Settings raft = raft::default_profile({});
  // A node takes a snapshot after this many applied entries; 0: never.
  std::uint64_t snapshot_threshold = 10'000;
  OptionalKind kind{};  // without one: squall-node
  friend bool operator==(const NodeSettings&, const NodeSettings&) = default;
};

// The settings that a scenario starts from; its own keys override them. `figure2` is the paper's
// Figure 2 without extensions.
enum class Profile : std::uint8_t { default_profile, figure2 };
NodeSettings settings_of(Profile profile);

inline constexpr unsigned kMaxNodes = 101;
inline constexpr std::uint64_t kMaxSessions =
    10'000;  // in the default profile; figure2 has no limit

struct ClusterSpec {
  unsigned nodes = 3;  // n1 to nN; 1 to kMaxNodes
  Profile profile = Profile::default_profile;
  // The first configuration, ascending. Nodes in neither list run, and can be added later.
  std::vector<raft::NodeId> voters{};  // empty: all nodes that are not learners
  std::vector<raft::NodeId> learners{};
  // The number of client sessions that the store keeps; 0: no limit. All nodes share it, because it
  // affects the replicated state.
  std::uint64_t max_sessions = kMaxSessions;
  NodeSettings settings{};
  std::map<raft::NodeId, NodeSettings>
      node_settings{};  // complete settings of the nodes that differ
  friend bool operator==(const ClusterSpec&, const ClusterSpec&) = default;
};
const NodeSettings& settings_of(const ClusterSpec& cluster, raft::NodeId node);
raft::Configuration first_configuration(const ClusterSpec& cluster);

using workloads::Mix;
using workloads::WorkloadSpec;

// The links from all nodes of one target to all nodes of another.
struct TargetLink {
  Target src{};
  Target dst{};
  friend bool operator==(const TargetLink&, const TargetLink&) = default;
};

// Cuts links. Exactly one of `isolate`, `groups`, `links` and `shape` says which.
struct PartitionFault {
  enum class Direction : std::uint8_t {
    both,
    to,    // nothing reaches the isolated nodes, the first group, or the side that names the shape
    from,  // nothing leaves them
  };
  // Drawn among the voters when the fault starts. orchestrator/run/faults/partitions.h draws them.
  enum class Shape : std::uint8_t {
    halves,
    majority,
    minority,
    minority_third,   // the most voters that are fewer than a third
    bridge,           // two halves, and one voter that reaches both
    majorities_ring,  // each voter reaches a majority, and no two the same one
    primaries,        // each node that believes that it leads is alone
    random,           // any of these; the last one
  };
  std::optional<Target> isolate{};  // each of these alone, also from one another
  std::vector<Target> groups{};     // nodes in none of them form one more
  Direction direction = Direction::both;
  std::vector<TargetLink> links{};
  std::optional<Shape> shape{};
  std::optional<Duration> interval{};  // after which targets and shape are drawn anew
  proxy::Partition effect{};
  friend bool operator==(const PartitionFault&, const PartitionFault&) = default;
};

// Isolates nodes one by one, then connects them again one by one in another order.
struct SwizzleFault {
  static constexpr std::string_view kName = "swizzle";
  static constexpr squall::FaultTraits kTraits =
      squall::of_messages("disconnect {} one by one, every {}, and reconnect them in another order",
                          "interval: 100ms..300ms");

  std::optional<Target> target{};  // without it: some random members
  Duration interval{500'000};      // between two changes
  bool clog = false;               // messages wait for their link instead of being lost
  friend bool operator==(const SwizzleFault&, const SwizzleFault&) = default;
};

// A fault of the network that affects single messages, such as delay and loss.
struct LinkFault {
  LinkSelector link{};
  proxy::MessageFault effect{};
  friend bool operator==(const LinkFault&, const LinkFault&) = default;
};

// A fault that ends processes: one of node::kProcessFaults.
struct KillFault {
  Target target{};
  std::optional<Duration> restart_after{};
  node::ProcessFault how = node::kProcessFaults[0];
  node::PowerLoss power{};         // of power_loss
  node::CorruptFile corruption{};  // of corrupt_file

  // A power loss may wait until the disk of one of the nodes `by` reaches a point. They lose their
  // power too.
  std::optional<node::DiskPoint> point{};
  std::optional<Target> by{};  // without it: the target
  Duration timeout{10'000'000};
  // Whether the kernel outlives the server, closes its sockets and refuses new connections. It does
  // unless this is false, or the power is lost.
  std::optional<bool> keeps_machine_up{};
  enum class Address : std::uint8_t { same, fresh, swapped };
  Address address = Address::same;  // of the next start
  friend bool operator==(const KillFault&, const KillFault&) = default;
};

// A fault of the machines that the nodes run on: pause, slow, clock.
struct MachineFault {
  Target target{};
  node::MachineFault effect{};
  friend bool operator==(const MachineFault&, const MachineFault&) = default;
};

// Resets the open TCP connections of servers, at both ends.
struct ResetFault {
  Target target{};
  std::uint16_t port = 0;  // of either end; 0: any

  friend bool operator==(const ResetFault&, const ResetFault&) = default;
};

struct FaultStep {
  proxy::Outlined<
      std::variant<PartitionFault, SwizzleFault, LinkFault, KillFault, MachineFault, ResetFault>>
      fault{};
  std::string id{};  // never empty: the reader sets fault-N if the file gives none
  std::optional<Duration> duration{};  // then the fault heals
  // If false, the verdict is unknown when the fault matched no node or no message.
  bool may_not_match = false;
  std::string process{};  // of a kill, terminate or pause: it hits only this process of a server
  friend bool operator==(const FaultStep&, const FaultStep&) = default;
};

struct RestartStep {
  Target target{};  // nodes of it that are up are left alone
  friend bool operator==(const RestartStep&, const RestartStep&) = default;
};

struct HealStep {
  std::string id{};               // empty: all faults
  std::optional<Target> nodes{};  // if set: only the partitions and machine faults of these nodes
  friend bool operator==(const HealStep&, const HealStep&) = default;
};

// Lets messages go that a `hold` fault keeps: those at these places of its queue, in this order.
// Without places, it lets all go.
struct ReleaseStep {
  std::string id{};  // of the fault
  std::vector<std::uint64_t> order{};
  friend bool operator==(const ReleaseStep&, const ReleaseStep&) = default;
};

struct SleepStep {
  Duration duration{};
  std::optional<Duration> longest{};  // if set: a random time from `duration` to this one
  friend bool operator==(const SleepStep&, const SleepStep&) = default;
};

struct WaitForStep {
  Condition condition{};
  std::string as{};  // the id for the leader that was found
  Duration timeout{5'000'000};
  bool may_fail = false;  // a timeout is not a failure
  friend bool operator==(const WaitForStep&, const WaitForStep&) = default;
};

struct ExpectStep {  // evaluated once, on fresh status reports
  Condition condition{};
  friend bool operator==(const ExpectStep&, const ExpectStep&) = default;
};

// Submits a command to the leader and waits until `nodes` nodes have applied it, like one() in the
// lab. An attempt fails after 2 s. Without `retry` the first attempt that a leader accepts must
// succeed.
struct AgreeStep {
  unsigned nodes = 0;
  bool retry = true;
  std::optional<raft::Index> log_index{};  // expected index of the first command
  unsigned times = 1;                      // the number of commands, submitted one after the other
  Duration timeout{10'000'000};
  unsigned value_bytes = 0;  // values are padded to this size
  unsigned parallel = 1;     // so many clients submit `times` commands each
  friend bool operator==(const AgreeStep&, const AgreeStep&) = default;
};

// Submits commands without waiting until they are applied, like Start() in the lab.
struct StartStep {
  Target target{};
  unsigned count = 1;
  std::optional<bool> accepted{};        // the expected answer
  std::vector<raft::Index> log_index{};  // expected index of the first command: one of these
  std::string
      as{};  // the id of the accepted commands, and of the last connected node that accepted
  bool wait = true;  // for the nodes to accept or refuse
  friend bool operator==(const StartStep&, const StartStep&) = default;
};

// A membership change. The step sends it to the leader, again if necessary, until it is committed.
// Each step is one change, and a change of voters goes through a joint configuration.
struct MembersStep {
  enum class Change : std::uint8_t {
    add,          // as voters
    add_learner,  // as learners, which receive the log but do not vote
    promote,      // learners become voters
    demote,       // voters become learners
    remove,
  };
  Change change = Change::add;
  Target nodes{};
  std::optional<Target> replacing{};  // add: the same change removes these
  Duration timeout{10'000'000};
  bool wait = true;       // false: the step ends when a leader has accepted the change
  bool may_fail = false;  // a timeout is not a failure
  friend bool operator==(const MembersStep&, const MembersStep&) = default;
};

// A transfer of leadership. The step asks the leader, again if necessary, until the target leads.
struct TransferStep {
  Target to{};
  Duration timeout{10'000'000};
  bool may_fail = false;
  friend bool operator==(const TransferStep&, const TransferStep&) = default;
};

// Names this moment, for `since`, or these nodes.
struct MarkStep {
  std::string id{};
  std::optional<Target> nodes{};
  friend bool operator==(const MarkStep&, const MarkStep&) = default;
};

// Freezes the timers of all other nodes until this one leads.
struct ElectStep {
  Target node{};
  Duration timeout{10'000'000};
  bool keep = false;  // they stay frozen until the next `elect` or a `heal`
  bool may_fail = false;
  friend bool operator==(const ElectStep&, const ElectStep&) = default;
};

// Isolates each node by a partition of its own, like disconnect() in the lab.
struct DisconnectStep {
  Target nodes{};
  friend bool operator==(const DisconnectStep&, const DisconnectStep&) = default;
};

// Changes the rate of the workload at once, or the settings of nodes from their next start on.
struct SetStep {
  std::optional<double> rate{};
  Target target{};
  NodeSettings settings{};  // complete; without effect if `rate` is set
  friend bool operator==(const SetStep&, const SetStep&) = default;
};

struct Step;
// Ends after the round in which one of its limits is reached.
struct RepeatStep {
  unsigned times = 1;  // 0: no limit
  std::vector<Step> steps;
  std::optional<unsigned> most_times{};  // if set: a random number from `times` to this one
  std::optional<Duration> duration{};
  std::optional<Condition> until{};
  bool required = false;  // the run cannot pass if a limit ends the step before `until` holds
  bool operator==(const RepeatStep&) const;
};

struct BlockStep {
  enum class Kind : std::uint8_t { serial, parallel, choose, race, while_starting };
  Kind kind = Kind::serial;
  std::vector<Step> steps;
  bool is_in_order() const { return kind == Kind::serial || kind == Kind::while_starting; }
  bool operator==(const BlockStep&) const;
};

// Starts its steps again if one of them fails, unless safety was violated.
struct AttemptsStep {
  unsigned attempts = 1;
  std::vector<Step> steps;
  Duration interval{};  // between two attempts
  bool operator==(const AttemptsStep&) const;
};

struct ForEachStep {
  Target nodes{};
  std::vector<Step> steps;
  std::string as = "node";  // the id of the node whose turn it is
  bool operator==(const ForEachStep&) const;
};

struct Step {
  proxy::Outlined<
      std::variant<FaultStep, RestartStep, HealStep, ReleaseStep, SleepStep, WaitForStep,
                   ExpectStep, AgreeStep, StartStep, MembersStep, TransferStep, RepeatStep,
                   BlockStep, AttemptsStep, ForEachStep, MarkStep, ElectStep, DisconnectStep,
                   SetStep, OperationStep, ResendStep, ClientsStep, RunStep, RecoverStep>>
      action{};
  std::string name{};  // free text, shown when the step starts
  int line = 0;        // 1-based; 0: the step comes from no file
  // The step begins at the moment at which this condition holds.
  std::optional<WaitForStep> when{};
  // These three may skip the step. They are judged in this order, before `when`.
  std::optional<double> chance{};  // in percent
  std::optional<Condition> only_if{};
  std::optional<Condition> unless{};
  std::optional<unsigned> weight{};  // among the steps of a `choose`; without it, 1
  // The place in the seed's sequence of random numbers from which the step draws. Without it, the
  // step goes on where the previous one has stopped.
  std::optional<unsigned> random_offset{};
  // The step only sets up the situation that the scenario tests, so its failure accuses nobody.
  bool is_premise = false;
  // A premise that some correct servers can never meet. A suite then skips the scenario.
  bool skips_if_unmet = false;
  bool if_supported = false;  // a kind that lacks what the step needs leaves the step out
};
// Ignores the line.
bool operator==(const Step& a, const Step& b);

// The steps inside a block such as `repeat`; null for other steps.
const std::vector<Step>* inner_steps(const Step& step);
std::vector<Step>* inner_steps(Step& step);
// These steps and all inside them, in the order of the file. The first has the number 1.
std::vector<const Step*> all_steps(const std::vector<Step>& steps);
// The conditions of the step itself: of its action, `when`, `only_if` and `unless`.
std::vector<const Condition*> conditions_of(const Step& step);

// Whether it is the block `while_starting`, which only the first step of a scenario can be.
bool runs_while_starting(const Step& step);

// The steps sleep at least so long in all, so the run lasts longer.
Duration total_sleep(const std::vector<Step>& steps);

// Steps that take a whole day need some more time for the finish.
inline constexpr Duration kShortestTimeLimit = std::chrono::seconds(1);
inline constexpr Duration kLongestTimeLimit = std::chrono::hours(25);

struct Finish {
  // After the last step: stop the workload, heal all faults, restart all nodes, commit a probe, and
  // wait until all members have applied it with equal digests.
  bool converge = true;
  Duration timeout{10'000'000};
  friend bool operator==(const Finish&, const Finish&) = default;
};

struct Scenario {
  int version = 1;
  std::string name{};
  std::string description{};
  std::vector<std::string> tags{};
  // Settings that the kinds must understand, not only ignore, or `time_scale`.
  std::vector<std::string> needs{};
  std::vector<std::string> points{};    // that a pass must reach, see catalog/points.h
  std::vector<unsigned> other_sizes{};  // at which it runs for a kind of a fixed size
  std::uint64_t seed = 1;
  ClusterSpec cluster{};
  std::optional<WorkloadSpec> workload{};
  std::optional<TestsSpec> tests{};
  std::vector<Step> steps;
  Finish finish{};
  std::vector<std::string> checks{};  // of check_names(); empty: all checks that apply
  // Whether the run is judged by the promises of its kinds, or by the strongest ones.
  enum class HeldTo : std::uint8_t { kind, all };
  std::optional<HeldTo> promises{};
  bool fails_over = false;  // squall has measured a failover of its kinds
  bool needs_wire = false;  // its kind reports no leader, and its steps need Raft's messages
  Duration time_limit{120'000'000};
  bool deliver_stale = false;  // deliver messages from and to incarnations that have ended
  // Whether network.jsonl has a line for each message, or omits untouched ones after
  // proxy::kLogCap. With `pcap`, each server also has a file with its packets.
  enum class LogNetwork : std::uint8_t { capped, all, pcap };
  LogNetwork log_network = LogNetwork::capped;
  bool log_disk = false;      // faults.jsonl has a line for each change and sync in a state folder
  bool log_syscalls = false;  // each simulated node has a trace of its trapped syscalls
  std::string start_date{};   // see start_date.h
  Thresholds thresholds{};
  unsigned time_scale = 1;  // see in_real_time()
  // If set, the durations suit the kinds, since they were multiplied by this (time_scale.h).
  std::optional<unsigned> scaled_by{};
  // Until then: the paths of the values that must stay as the user has written them.
  std::vector<std::string> stated{};
  friend bool operator==(const Scenario&, const Scenario&) = default;
};

// The scenario as a cluster must run it: every duration is multiplied by its time_scale, and every
// rate divided by it. The result keeps the time_scale, for the interpreter's own time limits.
Scenario in_real_time(const Scenario& scenario);

// Whether the kind's own clients perform the operations, in place of squall's.
bool has_clerks(const Scenario& scenario);
// Its tests take all the steps, so its run must be ready for any.
inline bool is_led_by_tests(const Scenario& scenario) {
  return scenario.tests && scenario.steps.empty();
}

// Whether the clients of the workload send their requests through the proxy.
inline bool has_remote_clients(const Scenario& scenario) {
  return (scenario.workload && scenario.workload->through_proxy) || has_clerks(scenario);
}

// The calls that the disk model must see for this scenario.
struct DiskNeeds {
  bool changes = false;
  bool reads = false;
  bool reports = false;  // of each change and sync
};
DiskNeeds disk_needs_of(const Scenario& scenario);

// As a scenario spells them: "1500ms", "leader+1".
std::string duration_text(Duration duration);
std::string_view name_of(PartitionFault::Shape shape);
std::string_view name_of(WorkloadSpec::Type type);

}  // namespace scenario
