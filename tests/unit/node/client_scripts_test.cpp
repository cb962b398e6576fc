// SPDX-License-Identifier: Apache-2.0
// Keys and values stay data in a command, whatever program reads its words.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client/attempt.h"
#include "node/client/request_templates.h"
#include "node/client/scripts.h"
#include "raft/random.h"

namespace node::client {
namespace {

using ScriptCommand = std::vector<std::string>;

const std::string kAwkward = "a'b\"c $((6*7)) `echo x` \\n\n@x #{1} ${y} {key} *; _x41 é \\ ";

RequestTemplates client_that_writes_with(const ScriptCommand& words, const std::string& more = "") {
  Tree command{Tree::Kind::list};
  for (const std::string& word : words)
    command.add("", Tree::of_text(word));
  return RequestTemplates(
      {.keys = fmt::format(R"({{{}"write":{{"command":{}}}}})", more, json_of(command))});
}

std::string output_of(const RequestTemplates& client) {
  const Values values{{"value", Tree::of_text(client.encoded("value_encoding", kAwkward))}};
  Sockets sockets;
  const auto attempt =
      begin_attempt(client, sockets, client.request(*client.find("write"), values), {});
  for (;;) {
    std::array<pollfd, 2> waits = attempt->waits();
    ::poll(waits.data(), waits.size(), -1);
    if (const std::optional<Reply> reply = attempt->advance()) return reply->text();
  }
}

TEST(ClientScripts, a_value_comes_back_from_any_script) {
  for (const ScriptCommand& words :
       std::vector<ScriptCommand>{{"sh", "-ce", "printf %s {value}"},
                                  {"sh", "-c", "cat <<END\n{value}\nEND"},
                                  {"env", "A=1", "sh", "-c", "eval printf %s '{value}'"},
                                  {"awk", R"(BEGIN { printf "%s", "{value}" })"}}) {
    const RequestTemplates client = client_that_writes_with(words);
    EXPECT_EQ(client.decoded_value(output_of(client)), kAwkward) << words.back();
  }
}

TEST(ClientScripts, an_argument_or_the_value_of_an_option_is_passed_as_it_is) {
  for (const ScriptCommand& words : std::vector<ScriptCommand>{
           {"sh", "-c", R"(value=$1; printf %s. "${value}")", "sh", "{value}"},
           {"sh", "-c", R"(printf %s. "${1#--data=}")", "sh", "--data={value}"},
           {"env", "V={value}", "sh", "-c", R"(printf %s. "$V")"}})
    EXPECT_EQ(output_of(client_that_writes_with(words)), kAwkward + '.') << words.back();
}

TEST(ClientScripts, any_other_place_embeds_the_value) {
  for (const char* word : {"--eval=put({value})", "-e{value}", "{value};", "put {value}",
                           "x; v={value}", "{key}={value}", "{value}{value}", R"({"v":"{value}"})"})
    EXPECT_TRUE(embeds(word, "value")) << word;
}

TEST(ClientScripts, keys_and_values_get_their_forms_independently) {
  const ScriptCommand words{"put", "/data/{key}", "{value}"};
  EXPECT_EQ(client_that_writes_with(words).encoded("key_encoding", "../a"), ".._x2fa");
  EXPECT_EQ(client_that_writes_with(words).encoded("value_encoding", "../a"), "../a");
  EXPECT_EQ(
      client_that_writes_with(words, R"("key_encoding":"base64",)").encoded("key_encoding", "k"),
      "aw==");
}

TEST(ClientScripts, the_harmless_form_of_any_bytes_gives_them_back) {
  constexpr std::string_view kBytes = "__xx2f0 '\"$/\n\xff-.";
  raft::Random random(1);
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    for (int size = round % 9; size > 0; --size)
      text += kBytes[random.below(kBytes.size())];
    ASSERT_THAT(harmless_form(text), testing::MatchesRegex("[-_.a-z0-9]*"));
    ASSERT_EQ(from_harmless_form(harmless_form(text)), text);
  }
}

TEST(ClientBodies, a_fraction_stays_a_number_in_json_and_msgpack) {
  const std::string body = R"([0.5,1.0,-2e-3,18446744073709551615,"0.5"])";
  for (const std::string& written : {body, json_of(Tree::of_text(body))}) {
    const RequestTemplates client({.keys = R"({"write":{"line":)" + written + "}}"});
    EXPECT_EQ(client.request(*client.find("write"), {}).bytes, body + '\n');
  }
  const RequestTemplates packed({.keys = R"({"encoding":"msgpack","write":{"line":[0.5]}})"});
  EXPECT_EQ(packed.request(*packed.find("write"), {}).bytes,
            std::string("\x91\xcb\x3f\xe0\0\0\0\0\0\0", 10));
}

}  // namespace
}  // namespace node::client
