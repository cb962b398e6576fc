// SPDX-License-Identifier: Apache-2.0
// The same program, scenario and seed give the same evidence, byte for byte, in every simulated
// run: with and without message encoding, in separate processes, and with the command that a
// failure prints.
#include <cstdlib>
#include <memory>
#include <regex>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/generator.h"
#include "tests/kit/seed.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/evidence_folder.h"
#include "tests/unit/orchestrator/engine/needs_a_server.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using Contents = std::map<std::string, std::string>;
using testing::HasSubstr;

const fs::path kSource = SQUALL_SOURCE_DIR;

scenario::Scenario scenario_at(const fs::path& path) {
  auto read = scenario::read_scenario(path);
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    throw std::runtime_error(errors->front().text());
  }
  return std::get<scenario::Scenario>(read);
}

enum class Travel { values, encoded };

struct Left {
  engine::FinishedRun run;
  Contents files;
};
Left run_once(const scenario::Scenario& scenario, Travel travel = Travel::values) {
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const engine::ScenarioRunOptions options{true, travel == Travel::encoded, folder.path(),
                                           engine::Keep::always, "again"};
  Left left;
  left.run = engine::run_scenario(scenario, options, silent);
  left.files = files_in(left.run.folder);
  return left;
}

std::vector<fs::path> shipped() {
  std::vector<fs::path> paths;
  for (const auto& entry : fs::recursive_directory_iterator(kSource / "scenarios")) {
    if (entry.path().extension() == ".yaml" && !scenario::is_grammar(entry) &&
        !needs_a_server(entry) && !has_parts(entry))
      paths.push_back(entry.path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

class Shipped : public testing::TestWithParam<fs::path> {};

// Allocates memory between the runs, so that the second run gets other addresses.
TEST_P(Shipped, scenario_writes_the_same_bytes_again_when_encoded) {
  const scenario::Scenario scenario = scenario_at(GetParam());
  const Left first = run_once(scenario);
  EXPECT_EQ(first.run.exit_code, engine::kPass) << first.run.error;
  ASSERT_GE(first.files.size(), 5u);
  const auto between = std::make_unique<char[]>(100'003);
  EXPECT_EQ(first_difference(first.files, run_once(scenario, Travel::encoded).files), "");
}

std::string test_name(const testing::TestParamInfo<fs::path>& path) {
  std::string name = path.param.lexically_relative(kSource / "scenarios").string();
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

// Tier: default.
INSTANTIATE_TEST_SUITE_P(Sample, Shipped,
                         testing::Values(kSource / "scenarios/faults/rolling_restart.yaml",
                                         kSource / "scenarios/snapshots/lagging_follower.yaml"),
                         test_name);
// Tier: all.
INSTANTIATE_TEST_SUITE_P(Determinism, Shipped, testing::ValuesIn(shipped()), test_name);

// Tier: all.
TEST(Determinism, generated_runs_are_equal_with_and_without_encoding) {
  const std::uint64_t first = squall::seed_of_commit();
  for (std::uint64_t seed = first; seed < first + 5; ++seed) {
    const scenario::Scenario scenario = search::generate_scenario(seed);
    EXPECT_EQ(first_difference(run_once(scenario).files, run_once(scenario, Travel::encoded).files),
              "")
        << "seed " << seed;
  }
}

// Tier: default.
TEST(Determinism, a_difference_is_reported_by_its_first_event) {
  const Contents a{{"n1", "{\"mono_us\":1,\"x\":1}\n{\"mono_us\":9,\"x\":2}\n"},
                   {"n2", "{\"mono_us\":5,\"x\":1}\n"}};
  EXPECT_EQ(first_difference(a, a), "");
  Contents b = a;
  b["n1"] = "{\"mono_us\":1,\"x\":1}\n{\"mono_us\":9,\"x\":3}\n";
  b["n2"] = "{\"mono_us\":5,\"x\":7}\n";
  EXPECT_EQ(first_difference(a, b), "n2:1\n  {\"mono_us\":5,\"x\":1}\n  {\"mono_us\":5,\"x\":7}");
  b["n2"] = a.at("n2");
  EXPECT_THAT(first_difference(a, b), HasSubstr("n1:2\n"));
  b["n1"] = "{\"mono_us\":1,\"x\":1}\n";
  EXPECT_THAT(first_difference(a, b), HasSubstr("(nothing)"));
  b = a;
  b["n3"] = "";
  EXPECT_EQ(first_difference(a, b), "n3: only one of the runs has it");
  b["n3"] = "{\"mono_us\":3,\"x\":1}\n";
  EXPECT_EQ(first_difference(a, b), "n3:1\n  (nothing)\n  {\"mono_us\":3,\"x\":1}");
  b["n1"] = "{\"mono_us\":2,\"x\":1}\n";
  EXPECT_THAT(first_difference(a, b), HasSubstr("n1:1\n"));
  const Contents c{{"n1", std::string(1000, 'x') + "1" + std::string(1000, 'y')}};
  const Contents d{{"n1", std::string(1000, 'x') + "2" + std::string(1000, 'y')}};
  EXPECT_THAT(first_difference(c, d), HasSubstr("xx1yy"));
  EXPECT_LT(first_difference(c, d).size(), 400u);
}

// Runs squall in a separate process in `folder`. Returns its exit code.
int squall_in(const fs::path& folder, const std::string& arguments, const char* out,
              const char* environment = "") {
  const std::string command =
      fmt::format("cd '{}' && {} '{}' {} --out '{}' --no-color >/dev/null 2>&1", folder.string(),
                  environment, SQUALL_BINARY, arguments, out);
  return WEXITSTATUS(std::system(command.c_str()));
}

// The files of all runs, without the time in the names of the run folders.
Contents without_times(const fs::path& out) {
  const std::regex time("[0-9]{8}T[0-9]{6}Z-");
  const std::regex occasion(R"re("began":"[^"]*|"seconds":[^,}]*|report )re" +
                            out.filename().string());
  Contents files;
  for (auto& [path, text] : files_in(out)) {
    if (path == "suite.html")
      text = std::regex_replace(std::regex_replace(text, time, ""), occasion, "");
    files[std::regex_replace(path, time, "")] = std::move(text);
  }
  // The state of a soak includes its wall time.
  std::erase_if(files, [](const auto& file) { return file.first.starts_with("campaign-"); });
  return files;
}

// Separate processes differ in all addresses and in the contents of uninitialised memory.
// Tier: all.
TEST(Determinism, separate_processes_write_the_same_bytes) {
  const cluster::TemporaryFolder folder;
  std::string run = "run --simulate --seed 1001";
  for (const fs::path& path : scenario::scenario_files({(kSource / "scenarios").string()})) {
    // The environment is a part of what a server sees.
    if (!needs_a_server(path)) run += fmt::format(" '{}'", path.string());
  }
  const std::string commands[] = {run, "soak --simulate --keep always --seed 1001 --seeds 10"};
  for (const std::string& command : commands) {
    const int first = squall_in(folder.path(), command, "first");
    EXPECT_EQ(squall_in(folder.path(), command, "second", "MALLOC_PERTURB_=90 PADDING=xxxxxxx"),
              first);
    const Contents files = without_times(folder.path() / "first");
    EXPECT_GE(files.size(), 50u);
    EXPECT_EQ(first_difference(files, without_times(folder.path() / "second")), "");
    fs::remove_all(folder.path() / "first");
    fs::remove_all(folder.path() / "second");
  }
}

// Tier: default.
TEST(Determinism, the_printed_command_reproduces_a_failure) {
  const cluster::TemporaryFolder folder;
  const fs::path failing = kSource / "tests/scenarios/must_fail/lease_on_a_late_clock.yaml";
  const auto squall = [&](const std::string& arguments, const char* out) {
    return squall_in(folder.path(), arguments, out);
  };
  ASSERT_EQ(squall(fmt::format("run --simulate --seed 2 '{}'", failing.string()), "first"),
            engine::kFail);
  const fs::path first = fs::canonical(folder.path() / "first/latest");
  // A commit, perhaps with "-dirty", or "unknown", but never empty.
  EXPECT_THAT(files_in(first).at("result.json"),
              testing::ContainsRegex("\"commit\":\"([0-9a-f]+(-dirty)?|unknown)\""));
  std::string again = files_in(first).at("result.json");
  constexpr std::string_view kField = "\"run_again\":\"";
  again = again.substr(again.find(kField) + kField.size());
  again = again.substr(0, again.find('"'));
  const std::string program = SQUALL_BINARY " ";
  ASSERT_EQ(again.substr(0, program.size()), program);
  ASSERT_THAT(again, HasSubstr("--seed 2"));
  ASSERT_EQ(squall(again.substr(program.size()), "second"), engine::kFail);
  const fs::path second = fs::canonical(folder.path() / "second/latest");
  EXPECT_EQ(first_difference(files_in(first), files_in(second)), "");
}

// The leader's clock exceeds max_clock_drift, so lease reads are stale, and no_stale_read must
// fail.
TEST(MustFail, lease_on_a_late_clock) {
  const Left left =
      run_once(scenario_at(kSource / "tests/scenarios/must_fail/lease_on_a_late_clock.yaml"));
  EXPECT_EQ(left.run.exit_code, engine::kFail);
  for (const checks::CheckResult& check : left.run.result.checks) {
    const bool stale = check.name == "no_stale_read" || check.name == "monotonic_sessions" ||
                       check.name == "linearizable";
    EXPECT_EQ(check.verdict == checks::Verdict::fail, stale) << check.name << check.message;
  }
}

// Tier: default.
TEST(ManyNodes, a_cluster_of_101_nodes_elects_and_commits) {
  const Left left =
      run_once(scenario_at(kSource / "tests/scenarios/simulated/hundred_and_one.yaml"));
  EXPECT_EQ(left.run.exit_code, engine::kPass) << left.run.error;
  EXPECT_EQ(left.run.result.numbers.peers, 101u);
  EXPECT_GE(left.run.result.numbers.committed, 20u);
}

}  // namespace
}  // namespace commands
