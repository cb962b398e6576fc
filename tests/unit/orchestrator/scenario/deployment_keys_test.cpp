// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind for its processes, promises and options.
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"
#include "tests/unit/node/temporary_folder.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario::deployment {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kOne = "command: [db]\nready: {port: 1}\n";
const std::string kTwo = R"(processes:
  db: {command: [db], bootstrap: [db, --new], ready: {port: 1}}
  guard: {command: [db, --guard], ready: {text: up}}
)";

class DeploymentKeys : public testing::Test {
 protected:
  std::variant<NodeKind, Errors> find(const std::string& keys, const std::string& after = "") {
    std::ofstream(path_) << "name: k\nspeaks: ip\ndriver: [d]\n" << keys;
    return find_kind(path_ + after);
  }
  NodeKind kind(const std::string& keys, const std::string& after = "") {
    return std::get<NodeKind>(find(keys, after));
  }
  std::vector<std::string> errors(const std::string& keys) {
    const auto found = find(keys);
    std::vector<std::string> messages;
    if (const auto* all = std::get_if<Errors>(&found))
      std::ranges::transform(*all, std::back_inserter(messages), &Error::message);
    return messages;
  }

  const node::TemporaryFolder folder_;
  const std::string path_ = folder_.path() + "/k.yaml";
};

TEST_F(DeploymentKeys, processes_keep_their_order) {
  const NodeKind two = kind(kTwo);
  EXPECT_THAT(process_names(two), ElementsAre("db", "guard"));
  EXPECT_THAT(two.command, ElementsAre("db"));
  EXPECT_EQ(two.server().spec.processes.at(1).ready_text, "up");
  EXPECT_TRUE(is_bootstrapped_once(two));
  EXPECT_THAT(process_names(kind(kOne)), IsEmpty());
  EXPECT_FALSE(is_bootstrapped_once(kind(kOne)));
}

TEST_F(DeploymentKeys, another_binary_serves_all_processes_and_a_flag_only_the_first) {
  const NodeKind two = kind(kTwo, ":/opt/db --fast");
  EXPECT_THAT(two.server().spec.processes.at(0).bootstrap,
              ElementsAre("/opt/db", "--new", "--fast"));
  EXPECT_THAT(two.server().spec.processes.at(1).command, ElementsAre("/opt/db", "--guard"));
}

TEST_F(DeploymentKeys, an_argument_may_be_empty_but_no_program) {
  EXPECT_THAT(kind("command: [db, --save, '']\nready: {port: 1}").command,
              ElementsAre("db", "--save", ""));
  EXPECT_THAT(errors("command: ['']\nready: {port: 1}"), ElementsAre(HasSubstr("expected a text")));
}

TEST_F(DeploymentKeys, each_promise_is_the_strongest_unless_the_file_says_less) {
  EXPECT_EQ(kind(kOne + "promises: {stale: []}").server().promises, node::Promises{});
  const NodeKind weak = kind(kOne + R"(workloads: [set, watch]
promises: {stale: [read_set], survives: [failover], writes: at_least_once,
           isolation: serializable, events: at_most_once, by_default: false})");
  EXPECT_THAT(weak.server().workloads, ElementsAre("set", "watch"));
  EXPECT_FALSE(weak.server().promises_by_default);
  EXPECT_THAT(weaker_promises(weak.server().promises),
              ElementsAre("read_set may be stale", "a power loss may lose writes",
                          "writes at_least_once", "isolation serializable", "events at_most_once"));
  EXPECT_FALSE(kind(kOne + "promises: {survives: []}").server().promises.survives_failover);
}

TEST_F(DeploymentKeys, an_option_replaces_keys_if_its_value_is_the_last_one) {
  const std::string keys = kOne + R"(promises: {survives: []}
data_files: [a]
options:
  SYNC=always: {promises: {}, data_files: []})";
  const NodeKind chosen = kind(keys, ":SYNC=always");
  EXPECT_EQ(chosen.server().promises, node::Promises{});
  EXPECT_THAT(chosen.server().data_files, IsEmpty());
  EXPECT_EQ(chosen.server().spec.environment.at("SYNC"), "always");
  for (const char* other : {"", ":SYNC=late", ":SYNC=always SYNC=late"})
    EXPECT_FALSE(kind(keys, other).server().promises.survives_failover) << other;
}

TEST_F(DeploymentKeys, options_combine_their_promises) {
  const std::string keys = kOne + R"(promises: {survives: [failover], clocks: [jump, rate]}
options:
  READS=local: {promises: {survives: [failover], stale: [read], isolation: snapshot_isolation}}
  SYNC=always: {promises: {isolation: serializable, events: at_least_once, clocks: [jump, rate]}}
  WATCH=merged: {promises: {events: at_most_once}})";
  const node::Promises both{.fresh_reads = false,
                            .isolation = node::Isolation::snapshot_isolation,
                            .events = node::Delivery::at_least_once};
  for (const char* order : {":READS=local SYNC=always", ":SYNC=always READS=local"}) {
    EXPECT_EQ(kind(keys, order).server().promises, both) << order;
    EXPECT_THAT(kind(keys, order).server().tolerated_clocks, IsEmpty()) << order;
  }
  EXPECT_THAT(std::get<Errors>(find(keys, ":SYNC=always WATCH=merged")).at(0).message,
              HasSubstr("the promises of the options do not combine"));
}

const std::string kThresholds = R"(command: [db, "{SNAP}"]
ready: {port: 1}
thresholds: {SNAP: [1, 10], --batch: [2]}
environment: {SNAP: 100, OTHER: x}
files: {conf: "{SNAP} ${SNAP} {OTHER}"})";

TEST_F(DeploymentKeys, a_threshold_reaches_the_command_and_the_files) {
  EXPECT_THAT(kind(kThresholds).command, ElementsAre("db", "100"));
  const std::string source = source_with(source_with(path_, "SNAP=10"), "--batch=2");
  const NodeKind low = std::get<NodeKind>(find_kind(source));
  EXPECT_THAT(low.command, ElementsAre("db", "10", "--batch=2"));
  EXPECT_EQ(low.server().spec.files.at("conf"), "10 ${SNAP} {OTHER}");
  EXPECT_EQ(source_without_threshold(low, "SNAP"), path_ + ":--batch=2");
  EXPECT_EQ(source_without_threshold(low, "--batch"), path_ + ":SNAP=10");
  EXPECT_EQ(source_without_threshold(kind(kThresholds, ":SNAP=1"), "SNAP"), path_);
}

TEST_F(DeploymentKeys, a_threshold_is_drawn_only_for_its_versions) {
  const NodeKind read = kind(R"(command: [db]
ready: {port: 1}
thresholds:
  --old: {values: [1], percent: 100, since: 3.5.14, before: 3.10.0}
  --new: {values: [2], percent: 100, since: 3.10})");
  const auto drawn = [&read](const char* version) {
    raft::Random random(1);
    return draw_thresholds(read, random, version);
  };
  for (const char* version : {"", "3.5.9", "3.5"})
    EXPECT_THAT(drawn(version), IsEmpty()) << version;
  for (const char* version : {"3.5.14", "3.9.1-rc.2"})
    EXPECT_THAT(drawn(version), ElementsAre("--old=1")) << version;
  for (const char* version : {"3.10", "3.10.RC1", "10.0.0"})
    EXPECT_THAT(drawn(version), ElementsAre("--new=2")) << version;
}

TEST_F(DeploymentKeys, a_threshold_that_the_user_sets_is_not_drawn) {
  const auto drawn = [this](const std::string& after) {
    const NodeKind read = kind(kThresholds, after);
    raft::Random random(1);
    std::set<NodeKind::Words> all;
    for (int draw = 0; draw < 100; ++draw)
      all.insert(draw_thresholds(read, random));
    return all;
  };
  EXPECT_EQ(drawn("").size(), 6U);
  EXPECT_THAT(drawn(":SNAP=7"), ElementsAre(IsEmpty(), ElementsAre("--batch=2")));
  EXPECT_THAT(drawn(":SNAP=7 --batch 5"), ElementsAre(IsEmpty()));
  EXPECT_THAT(drawn(":SNAP=7 DB_BATCH=5"), ElementsAre(IsEmpty()));
}

TEST_F(DeploymentKeys, a_missing_program_of_any_process_names_all_packages) {
  const NodeKind two = kind(R"(package: [a, b]
processes:
  db: {command: [sh], ready: {port: 1}}
  guard: {command: [squall-has-no-such-program], ready: {port: 2}})");
  EXPECT_THAT(why_unavailable(two, false), HasSubstr("program, which is not there: install a b"));
  EXPECT_THAT(kind(kOne + "package: a").packages, ElementsAre("a"));
}

TEST_F(DeploymentKeys, a_library_that_is_not_built_points_to_the_version_of_its_package) {
  NodeKind unbuilt;
  unbuilt.type = LibraryKind{"/squall/has/no/such/library.so"};
  EXPECT_THAT(why_unavailable(unbuilt, false), HasSubstr("library.so, which does not exist"));
  unbuilt.packages = {"libfoo-dev"};
  EXPECT_THAT(why_unavailable(unbuilt, false), testing::EndsWith("libfoo-dev and build again"));
  unbuilt.description = "Foo 0.15";
  EXPECT_THAT(why_unavailable(unbuilt, false), HasSubstr("its version: the kind is for Foo 0.15"));
}

TEST_F(DeploymentKeys, each_mistake_gets_one_error_that_names_it) {
  const std::pair<std::string, std::string> mistakes[] = {
      {kTwo + "command: [db]", "'command' belongs to one of the processes"},
      {kTwo + "ready: {port: 3}", "belong to the 'ready' of each process"},
      {kTwo + "  third: {command: [x]}", "the process third needs 'ready'"},
      {kTwo + "  third: {command: [x], ready: {port: 1}}", "both have port 1"},
      {kTwo + "  driver: {command: [x], ready: {port: 3}}", "under the name 'driver'"},
      {kTwo + "  a b: {command: [x], ready: {port: 3}}", "the name of a process has"},
      {"processes: {}", "at least one process"},
      {"processes: [db]", "a map from names to processes"},
      {kOne + "workloads: [lock]", "did you mean 'locks'"},
      {kOne + "promises: {survives: [kill]}", "power_loss, failover"},
      {kOne + "data_files: [\"{state}/wal\"]", "within {state}"},
      {kOne + "thresholds: [--batch]", "a map from flags or variables"},
      {kOne + "thresholds: {batch: [1]}", "a flag such as"},
      {kOne + "thresholds: {BATCH: [1]}", "usual value under 'environment'"},
      {kOne + "thresholds: {--batch: []}", "a list of values"},
      {kOne + "thresholds: {--batch: {values: [1], since: v3}}", "a version such as"},
      {kOne + "thresholds: {--batch: {since: 3}}", "values"},
      {kOne + "thresholds: {--batch: [1 MB]}", "without spaces"},
      {kOne + "options: {fast: {}}", "NAME=VALUE"},
      {kOne + "options: {A=1: {speaks: log}}", "cannot replace 'speaks'"},
      {kOne + "options: {A=1: {promisses: {}}}", "with the option A=1"},
  };
  for (const auto& [keys, message] : mistakes)
    EXPECT_THAT(errors(keys), ElementsAre(HasSubstr(message))) << keys;
}

TEST_F(DeploymentKeys, a_fault_names_a_process_that_the_kind_has) {
  find(kTwo);
  const auto with = [this](const std::string& step) {
    return errors_of("version: 1\nname: s\ncluster: {kind: " + path_ + "}\nsteps: [" + step + "]");
  };
  EXPECT_THAT(with("{fault: pause, target: n1, process: guard}"), IsEmpty());
  EXPECT_THAT(with("{fault: kill, target: n1, process: gaurd}"),
              ElementsAre(HasSubstr("has the processes db, guard")));
  EXPECT_THAT(with("{fault: wipe, target: n1, process: db}"),
              ElementsAre(HasSubstr("unknown key 'process'")));
  EXPECT_THAT(step_errors({"{fault: kill, target: n1, process: db}"}),
              ElementsAre(HasSubstr("has no key 'processes'")));
}

}  // namespace
}  // namespace scenario::deployment
