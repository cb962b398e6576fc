// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/help_layout.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace commands {
namespace {

constexpr auto kDailyExamples = std::to_array<std::string_view>({
    "run --simulate --kind mine.yaml --fail-fast builtin:all",
    "soak --faults kill --length 1m",
    "logs --grep 'becomes leader'",
});

constexpr auto kHelpExamples = std::to_array<std::string_view>({
    "run scenarios/first_light.yaml",
    "run --simulate --repeat 10 --set cluster.nodes=3,5 mine.yaml",
    "run --kind etcd --test 'pytest tests' my_scenario.yaml",
    "soak --faults kill --length 8h --fault-interval 30s --max-down 2",
    "soak --simulate --kind etcd --for 10m",
    "soak --simulate --kind mine.yaml --test 'go test ./...'",
    "sweep --simulate my_scenario.yaml",
    "sweep --simulate --kind etcd my_scenario.yaml",
    "shrink runs/latest",
    "shrink --simulate --shrink-for 10m my_scenario.yaml",
    "confirm --simulate runs/latest/shrunk.yaml",
    "confirm --simulate --binary ./fixed/etcd shrunk.yaml",
    "merge shard1 shard2",
    "merge --junit soak.xml --markdown soak.md shard1 shard2",
    "validate my_scenario.yaml",
    "validate --kind etcd my_scenario.yaml",
    "explain partition",
    "explain election_safety",
    "check",
    "check --deep runs/latest",
    "check-history history.edn",
    "check-history --every-key --json history.jsonl",
    "logs --level error",
    "logs --node n2 --grep snapshot -i --tail 20",
    "logs --why term=2",
    "debug --stacks",
    "debug --at 4.7s --node n2 --gdb",
    "report",
    "report --out failure.html runs/latest",
    "serve",
    "serve --port 8080 runs",
    "play",
    "play --simulate --nodes 5",
    "step '{fault: kill, target: leader}'",
    "step --json 'wait_for: {leader: stable}'",
    "ls",
    "ls runs",
    "kinds",
    "kinds --verify mine.yaml",
    "test",
    "test -L raft",
    "test --all",
});

constexpr auto kOptionGroups = std::to_array<OptionGroup>({
    {"Common options", " kind simulate faults seeds for length fail-fast "},
    {"What to test",
     " filter tag list set race upgrade-from time-scale fails-over encoded start-date "},
    {"How long", " seed repeat until-fail grace time-limit jobs resume shard "},
    {"Faults and load",
     " fault-interval max-down down-for without disk-faults workload nodes rate checks guided "
     "vary "},
    {"Your own tests", " test alias test-timeout "},
    {"After a failure", " keep-going known known-panic known-file no-shrink shrink-for confirm "},
    {"Which events",
     " node event just ignore term client grep ignore-case level field messages why "},
    {"Which time", " from to around context tail follow "},
    {"Output", ""},
});

}  // namespace

std::string examples_of(std::string_view command) {
  std::string text;
  if (command == "squall") {
    for (const std::string_view example : kDailyExamples)
      text += fmt::format("  squall {}\n", example);
  }
  for (const std::string_view example : kHelpExamples) {
    if (example.substr(0, example.find(' ')) == command)
      text += fmt::format("  squall {}\n", example);
  }
  return text.empty() ? text : fmt::format("\nExamples:\n{}\n", text);
}

std::span<const OptionGroup> option_groups() {
  return kOptionGroups;
}

const OptionGroup& group_of_option(std::string_view name) {
  return *std::find_if(
      kOptionGroups.begin(), kOptionGroups.end() - 1,
      [name](const OptionGroup& group) { return group.names.contains(fmt::format(" {} ", name)); });
}

}  // namespace commands
