// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/validate.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

namespace fs = std::filesystem;

class Validate : public testing::Test {
 protected:
  Validate() {
    std::string name = (fs::temp_directory_path() / "squall-validate-XXXXXX").string();
    folder = ::mkdtemp(name.data());
  }
  ~Validate() override { fs::remove_all(folder); }

  std::string write(const fs::path& name, const std::string& text) const {
    const fs::path path = folder / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path, std::ios::binary) << text;
    return path.string();
  }
  int run(const std::vector<std::string>& paths) {
    out.str("");
    errors.str("");
    return commands::validate(paths, out, errors);
  }
  std::string at(const char* name) const { return (folder / name).string(); }

  fs::path folder;
  std::ostringstream out;
  std::ostringstream errors;
};

const std::string kGood = with_steps("  - sleep: 1s\n  - heal: all\n");

TEST_F(Validate, summarises_a_valid_scenario) {
  const std::string file = write("a.yaml", kGood);
  EXPECT_EQ(run({file}), 0);
  EXPECT_EQ(out.str(), "ok  " + file + "  (2 steps, 5 nodes)\n");
  EXPECT_EQ(errors.str(), "");
}

TEST_F(Validate, prints_all_errors_as_json) {
  const std::string file = write("x.yaml", with_steps("  - sleep: 1\n  - sleep: 2"));
  EXPECT_EQ(commands::validate({file}, out, out, {.json = true}), 4);
  EXPECT_EQ(out.str(), fmt::format(R"({{"file":"{0}","valid":false,"errors":[)"
                                   R"({{"file":"{0}","line":5,"column":12,)"
                                   R"("message":"a duration needs a unit: 1ms"}},)"
                                   R"({{"file":"{0}","line":6,"column":12,)"
                                   R"("message":"a duration needs a unit: 2ms"}}]}})"
                                   "\n",
                                   file));
}

TEST_F(Validate, reads_the_yaml_files_of_a_folder_in_order) {
  write("b.yaml", kGood);
  write("a/c.yaml", kGood);
  write("a/b/d.yaml", kGood);
  write("a/notes.txt", "no scenario");
  EXPECT_EQ(run({folder.string()}), 0);
  EXPECT_EQ(out.str(), "ok  " + at("a/b/d.yaml") + "  (2 steps, 5 nodes)\nok  " + at("a/c.yaml") +
                           "  (2 steps, 5 nodes)\nok  " + at("b.yaml") + "  (2 steps, 5 nodes)\n");
}

TEST_F(Validate, prints_all_errors_and_continues_with_the_next_file) {
  const std::string bad = write("a.yaml", with_steps("  - sleep: 1\n  - hael: all\n"));
  const std::string good = write("b.yaml", kGood);
  EXPECT_EQ(run({bad, good}), 4);
  EXPECT_EQ(out.str(), "ok  " + good + "  (2 steps, 5 nodes)\n");
  EXPECT_EQ(errors.str(), bad + ":5:12: a duration needs a unit: 1ms\n" + bad +
                              ":6:5: unknown key 'hael' in a step; did you mean 'heal'?\n");
}

TEST_F(Validate, accepts_a_file_with_any_extension_but_not_a_missing_one) {
  EXPECT_EQ(run({write("a.yml", kGood)}), 0);
  EXPECT_EQ(run({at("none.yaml")}), 4);
  EXPECT_EQ(errors.str(),
            at("none.yaml") + ":1:1: cannot read the file: No such file or directory\n");
}

TEST_F(Validate, reports_a_folder_without_scenarios) {
  EXPECT_EQ(run({folder.string()}), 5);
  EXPECT_EQ(errors.str(), "no scenario (*.yaml) in " + folder.string() + "\n");
  EXPECT_EQ(out.str(), "");
}

TEST_F(Validate, follows_no_symlink_cycle) {
  write("a/b.yaml", kGood);
  fs::create_directory_symlink("..", folder / "a" / "up");
  EXPECT_EQ(run({folder.string()}), 0);
  EXPECT_EQ(out.str(), "ok  " + at("a/b.yaml") + "  (2 steps, 5 nodes)\n");
}

}  // namespace
}  // namespace scenario
