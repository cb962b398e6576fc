// SPDX-License-Identifier: Apache-2.0
// Each interpreter that is installed prints a value from within its script.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client/attempt.h"
#include "node/client/scripts.h"

namespace node::client {
namespace {

using ScriptCommand = std::vector<std::string>;

const std::string kAwkward = "a'b\"c $((6*7)) `echo x` \\n\n@x #{1} ${y} {key} *; é \\";
const Values kAwkwardValues{{"value", Tree::of_text(kAwkward)}};

std::string output_of(const ScriptCommand& words) {
  const auto attempt = begin_command({.command = filled_command(words, kAwkwardValues)});
  for (;;) {
    std::array<pollfd, 2> waits = attempt->waits();
    ::poll(waits.data(), waits.size(), -1);
    if (const std::optional<Reply> reply = attempt->advance()) return reply->text();
  }
}

TEST(ClientScripts, a_shell_runs_no_value_whatever_its_flags) {
  for (ScriptCommand words :
       std::vector<ScriptCommand>{{"sh", "-c"},
                                  {"sh", "-ce"},
                                  {"sh", "-c", "-e"},
                                  {"bash", "-c", "--"},
                                  {"env", "A=1", "/bin/bash", "--norc", "-eo", "pipefail", "-c"}}) {
    words.emplace_back(R"x(# it's a comment
        printf %s {value} "<{value}>" '<{value}>' "$(printf %s '{value}')")x");
    EXPECT_EQ(output_of(words), fmt::format("{0}<{0}><{0}>{0}", kAwkward)) << words[1];
  }
  for (const char* script :
       {R"(printf %s '{"v":"{value}"}')", R"(printf %s "{\"v\":\"{value}\"}")"})
    EXPECT_EQ(rpc::parse_json(output_of({"sh", "-c", script})).text_at("v"), kAwkward);
  EXPECT_EQ(output_of({"sh", "-c", R"(value=$1; printf %s "${value}")", "sh", "{value}"}),
            kAwkward);
}

TEST(ClientScripts, a_string_of_another_language_holds_the_value) {
  std::string missing;
  for (const ScriptCommand& words : std::vector<ScriptCommand>{
           {"python3", "-SX", "utf8", "-Bc", R"(print('{value}' + f"{value}"))"},
           {"node", "--no-warnings", "-pe", R"('{value}' + "{value}")"},
           {"perl", "-Mstrict", "-e", "print '{value}';", R"(-eprint "{value}")"}}) {
    try {
      EXPECT_EQ(output_of(words), kAwkward + kAwkward) << words.front();
    } catch (const Attempt::Unsent&) {
      missing += ' ' + words.front();
    }
  }
  if (!missing.empty() && !HasFailure()) GTEST_SKIP() << "install" << missing;
}

TEST(ClientScripts, only_a_plain_value_goes_where_another_might_run) {
  for (const ScriptCommand& words :
       std::vector<ScriptCommand>{{"sh", "-c", "cat <<END\n{value}\nEND"},
                                  {"sh", "-c", "eval put '{value}'"},
                                  {"sh", "-c", "sh -ec 'put {value}'"},
                                  {"node", "--eval=put({value})"},
                                  {"python3", "-c", "put(r'{value}')"},
                                  {"fish", "-c", "put '{value}'"}}) {
    EXPECT_THROW(filled_command(words, kAwkwardValues), rpc::Undecodable) << words.back();
    EXPECT_THAT(filled_command(words, {{"value", Tree::of_text("c1-5")}}).back(),
                testing::HasSubstr("c1-5"));
  }
  for (const char* program : {"sh", "python3", "myctl"})
    EXPECT_EQ(filled_command({program, "file", "-c", "{value}"}, kAwkwardValues).back(), kAwkward);
}

}  // namespace
}  // namespace node::client
