// SPDX-License-Identifier: Apache-2.0
// No password reaches a shared output, whatever its characters and wherever the kind has it.
#include <random>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/markdown.h"
#include "orchestrator/engine/output/masked_json.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/report/wrap.h"
#include "proxy/wire/json.h"

namespace engine {
namespace {

using testing::HasSubstr, testing::Not;

// A string of JSON is one of YAML too.
std::string quoted_for_yaml(const std::string& text) {
  std::string line;
  proxy::JsonLine(line).field("", text).end_line();
  return line.substr(4, line.size() - 6);
}

std::vector<std::string> kinds_with(const std::string& password) {
  const auto after = [&password](const std::string& start, const char* end = "") {
    return quoted_for_yaml(start + password + end);
  };
  const auto in_script = [&password](const std::string& start) {
    return quoted_for_yaml(start + shell_quoted(password) + " --verbose; exit");
  };
  return {"environment: {DB_PASSWORD: " + after("") + "}",
          "environment: {DSN: " + after("db://app:", "@{address}/db") + "}",
          "command: [db, --password, " + after("") + "]",
          "command: [db, " + after("--password=") + "]",
          "command: [db, --user, " + after("root:") + "]",
          "command: [db, --dsn, " + after("db://app:", "@localhost/db") + "]",
          "command: [curl, -H, " + after("Authorization: Bearer ") + "]",
          "command: [sh, -c, " + in_script("db --password ") + "]",
          "command: [sh, -c, " + in_script("exec env API_TOKEN=") + "]",
          "files: {db.conf: " + after("port: 1\npassword: ", "\n") + "}",
          "files: {db.conf: " + after("port = 1\npassword = ", "\n") + "}",
          "files: {db.json: " + quoted_for_yaml(R"({"token": )" + after("") + "}") + "}",
          "client: {headers: {Authorization: " + after("Bearer ") + "}}",
          "client: {read: {body: {password: " + after("") + "}}}"};
}

// Each printable character occurs once between two marks, and others are drawn around them.
std::vector<std::string> drawn_passwords() {
  std::mt19937 random(1);
  const auto some = [&random] {
    std::string text(random() % 3, ' ');
    for (char& c : text)
      c = static_cast<char>('!' + random() % ('~' - '!' + 1));
    return text;
  };
  std::vector<std::string> passwords;
  for (char sign = ' '; sign <= '~'; ++sign) {
    passwords.push_back(std::string("Zq") + sign + "Zq7");
    passwords.push_back(some() + "Zq" + some() + sign + some() + "Zq" + some());
  }
  return passwords;
}

TEST(SharedOutputs, each_place_of_a_kind_gives_its_password_away_to_the_masking) {
  for (const std::string& password : drawn_passwords()) {
    for (const std::string& kind : kinds_with(password)) {
      report::Secrets secrets;
      add_secrets_of_kind("/kind.yaml", kind, secrets);
      for (const std::string& text :
           {password, shell_quoted(password), quoted_for_yaml(password),
            report::indented(std::string(report::kPageWidth - 4, 'a') + password, 2)})
        ASSERT_THAT(secrets.masked("no login with " + text + " here"), Not(HasSubstr("Zq")))
            << kind;
    }
  }
}

TEST(SharedOutputs, no_encoding_hides_a_password_from_the_masking) {
  for (const std::string& password : drawn_passwords()) {
    report::Secrets secrets;
    secrets.add_variable("DB_PASSWORD", password);
    learn_secrets(secrets);
    const std::string said = "no login with " + password + " here";
    RunRecord run{.path = "a.yaml", .scenario = "a", .run_again = shell_quoted(password)};
    run.figures.exit_code = kFail;
    run.message = run.documented = run.name = said;
    for (const std::string& output :
         {junit_xml({run}, {}, said), github_annotation(run), fenced_block(said, 18),
          without_markup(said), masked_json(quoted_for_yaml(said), secrets)})
      ASSERT_THAT(output, Not(HasSubstr("Zq"))) << password;
  }
}

TEST(SharedOutputs, a_password_that_is_a_part_of_an_id_leaves_that_whole) {
  prepare_masking({});
  report::Secrets secrets;
  secrets.add_variable("DB_PASSWORD", "leader");
  learn_secrets(secrets);
  EXPECT_EQ(for_sharing("leader_completeness, liveness.leader_resigns, admin_leader"),
            "leader_completeness, liveness.leader_resigns, admin_REDACTED");
}

TEST(SharedOutputs, a_password_that_is_a_word_of_the_markup_leaves_that_whole) {
  report::Secrets secrets;
  for (const char* password : {"failure", "leader", "123456", "nodes/n1"})
    secrets.add_variable("DB_PASSWORD", password);
  learn_secrets(secrets);
  RunRecord run{.path = "failure.yaml", .scenario = "a", .message = "a failure"};
  run.figures.exit_code = kFail;
  EXPECT_THAT(junit_xml({run}), HasSubstr(R"(file="failure.yaml")"));
  EXPECT_THAT(junit_xml({run}), HasSubstr(R"(<failure message="FAIL">a REDACTED)"));
  EXPECT_EQ(
      masked_json(R"({"leader":123456,"role":"leader","file":"nodes/n1.jsonl","text":"leader"})",
                  secrets),
      R"({"leader":123456,"role":"leader","file":"nodes/n1.jsonl","text":"REDACTED"})");
}

}  // namespace
}  // namespace engine
