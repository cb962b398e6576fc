// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/runner_settings.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>

#include "node/protocol/test_command.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

constexpr unsigned char kPytestPlugin[] = {
#embed "squall_pytest.py"
};

// pytest finds it by its entry point. Unlike `-p`, that cannot break a Python which ignores
// PYTHONPATH.
void offer_pytest_plugin(Variables& environment, const std::filesystem::path& results) {
  const std::filesystem::path folder = results.parent_path() / "plugins";
  const std::filesystem::path metadata = folder / "squall_pytest-1.dist-info";
  if (!std::filesystem::exists(metadata)) {
    std::filesystem::create_directories(metadata);
    std::ofstream(folder / "squall_pytest.py") << squall::embedded_text(kPytestPlugin);
    std::ofstream(metadata / "METADATA") << "Name: squall_pytest\nVersion: 1\n";
    std::ofstream(metadata / "entry_points.txt") << "[pytest11]\nsquall = squall_pytest\n";
  }
  std::string& path = environment["PYTHONPATH"];
  path += (path.empty() ? "" : ":") + folder.string();
  environment["SQUALL_PYTEST_EVENTS"] = results / kPytestEvents;
}

// Node.js refuses a second reporter without a destination, so it must be the only one.
void ask_node_for_tap(std::vector<std::string>& words, const Variables& environment) {
  const auto names_reporter = [](const std::string& text) {
    return text.contains("--test-reporter") || text.contains("-config-file");
  };
  const auto options = environment.find("NODE_OPTIONS");
  if (std::ranges::none_of(words, names_reporter) &&
      (options == environment.end() || !names_reporter(options->second)))
    words.insert(words.begin() + 1, "--test-reporter=tap");
}

}  // namespace

void set_up_runner(WatchedProcess::Plan& plan, const std::filesystem::path& results,
                   const Variables& exported) {
  Variables& environment = plan.options.environment;
  // Any script would leave a __pycache__ beside each module that it imports.
  environment.try_emplace("PYTHONDONTWRITEBYTECODE", "1");
  environment.try_emplace("GTEST_OUTPUT", fmt::format("xml:{}/", results.native()));
  environment["TEST_PREMATURE_EXIT_FILE"] = results / kPrematureExit;
  // That folder has only `squall`, for `squall step`.
  const auto prefix = std::filesystem::read_symlink("/proc/self/exe").parent_path().parent_path();
  environment["PATH"].insert(0, (prefix / "lib/squall/for_tests:").native());
  const std::string runner = test_runner_of(plan.command);
  if (runner.empty()) return;
  environment.merge(toolchain_variables(exported));
  // The user's own flags follow these, and so override them.
  std::vector<std::string>& words = plan.command;
  if (runner == "pytest" || runner == "make") offer_pytest_plugin(environment, results);
  if (runner == "pytest") {
    // This moves the cache. `-o cache_dir` is an error where the cache plugin is turned off.
    environment.try_emplace("TOX_ENV_DIR", results);
    const auto module = std::ranges::find(words, runner);
    words.insert((module == words.end() || module[-1] != "-m" ? words.begin() : module) + 1,
                 {"--junitxml=" + (results / "pytest.xml").string(), "-o", "junit_logging=all"});
  }
  if (runner == "node") ask_node_for_tap(words, environment);
  // Go's -C must come first.
  if (runner == "go" && (words.size() == 2 || !words[2].starts_with("-C")))
    words.insert(words.begin() + 2, {"-json", "-vet=off"});
}

Variables toolchain_variables(const Variables& exported) {
  Variables chosen = exported;
  std::erase_if(chosen, [](const auto& variable) {
    return !matches_variable(
        {"GOROOT", "GOPATH", "GOMODCACHE", "GOFLAGS", "GOENV", "GO111MODULE", "CGO_*", "CARGO_HOME",
         "RUSTUP_*", "PYTHONPATH", "PYTHONUSERBASE", "VIRTUAL_ENV"},
        variable.first);
  });
  chosen["GOFLAGS"].insert(0, "-count=1 ");  // or Go repeats the result of an earlier run
  if (!exported.contains("HOME")) return chosen;
  const std::string& home = exported.at("HOME");
  // Go expires entries by the simulated date, so it does not get the user's own build cache.
  chosen.insert({{"GOPATH", home + "/go"},
                 {"GOCACHE", cache_folder(exported) + "/go-build"},
                 {"CARGO_HOME", home + "/.cargo"},
                 {"RUSTUP_HOME", home + "/.rustup"},
                 {"PYTHONUSERBASE", home + "/.local"}});
  return chosen;
}

}  // namespace node
