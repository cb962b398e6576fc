// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/validate.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "orchestrator/scenario/kinds/kinds.h"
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

const std::string kServerHead = "name: db\nspeaks: ip\ncommand: [db]\nready: {port: 1}\n";

TEST_F(Validate, opens_the_files_that_a_kind_names) {
  const std::string kind = write("db.yaml", kServerHead + "wire: {port: 1, proto: raft.proto}\n");
  EXPECT_EQ(run({kind}), 4);
  EXPECT_TRUE(errors.str().starts_with(kind + ":5:24: ")) << errors.str();
  EXPECT_EQ(run({write("db.yaml", kServerHead + "formed: ['{here}/formed.sh']\n")}), 0);
  EXPECT_TRUE(errors.str().starts_with(kind + ":5:10: warning: ")) << errors.str();
}

TEST_F(Validate, finds_the_imports_of_a_schema) {
  write("db/api/store.proto", R"(syntax = "proto3";
      // import "absent.proto";
      import "google/protobuf/empty.proto"; import public "acme/note.proto"; import "far/far.proto";
      service S { rpc Get(Note) returns (google.protobuf.Empty); })");
  write("db/third_party/acme/note.proto", R"(syntax = "proto3";
      import "google/protobuf/descriptor.proto"; import "google/protobuf/struct.proto";
      option go_package = "acme";
      extend google.protobuf.FieldOptions { bool rare = 50000; }
      message Note { google.protobuf.Value text = 1 [(rare) = true]; })");
  write("elsewhere/far/far.proto", R"(syntax = "proto3"; message Far {})");
  const auto with = [this](const std::string& files, const std::string& method = "Get") {
    return run(
        {write("db/db.yaml", kServerHead + "client: {port: 1, proto: [api/store.proto" + files +
                                 "], read: {grpc: Get}, write: {grpc: " + method + "}}\n")});
  };
  const std::string far = ", ../elsewhere/far/far.proto";
  EXPECT_EQ(with(far), 0) << errors.str();
  EXPECT_EQ(with(far + ", third_party/acme/note.proto"), 0) << errors.str();
  EXPECT_EQ(with(far, "Put"), 4);
  EXPECT_EQ(with(""), 4);
}

TEST_F(Validate, warns_of_each_key_that_has_no_effect) {
  const std::string kind = write("db.yaml", kServerHead + R"(client:
  port: 1
  headers: {a: b}
  ok: {$status: ok}
  read: {redis: [GET],
    headers: {a: b}}
  write: {command: [put],
    port: 2}
  status: {redis: [INFO], leader: $text,
    refused: {$status: error}}
wire:
  port: 3
  messages: {"*": Envelope}
  leases: true
  mapping:
    request_vote: {term: t,
      success: ok}
)");
  EXPECT_EQ(run({kind}), 0);
  std::vector<int> lines;
  std::istringstream said(errors.str());
  for (std::string line; std::getline(said, line);)
    lines.push_back(std::stoi(line.substr(kind.size() + 1)));
  EXPECT_EQ(lines, (std::vector{7, 10, 12, 14, 17, 18, 21})) << errors.str();
}

}  // namespace
}  // namespace scenario
