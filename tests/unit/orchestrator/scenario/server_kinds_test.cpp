// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/server_kinds.h"

#include <gmock/gmock.h>

#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

NodeKind database() {
  NodeKind kind{.type = ServerKind{}};
  kind.command = {"db", "--new"};
  kind.as_server().spec.join = {"db", "--existing"};
  kind.packages = {"db-server"};
  return kind;
}

TEST(VariedServer, has_another_binary_more_flags_and_an_environment) {
  NodeKind kind = database();
  const auto text = vary_server(kind, "./db2  --fast READS=stale --label='a b' \"\"", "/opt");
  ASSERT_TRUE(text) << text.error();
  EXPECT_THAT(kind.command, ElementsAre("/opt/db2", "--new", "--fast", "--label=a b", ""));
  EXPECT_THAT(kind.server().spec.join,
              ElementsAre("/opt/db2", "--existing", "--fast", "--label=a b", ""));
  EXPECT_THAT(kind.server().spec.environment, ElementsAre(Pair("READS", "stale")));
  EXPECT_TRUE(kind.packages.empty());
}

TEST(VariedServer, is_the_same_when_its_text_is_read_in_another_folder) {
  NodeKind first = database();
  const auto text = vary_server(first, R"('my dir/db' --say="it's" $(id) ';')", "/opt");
  ASSERT_TRUE(text) << text.error();
  NodeKind second = database();
  ASSERT_TRUE(vary_server(second, *text, "/elsewhere"));
  EXPECT_THAT(second.command, ElementsAre("/opt/my dir/db", "--new", "--say=it's", "$(id)", ";"));
  EXPECT_EQ(second.command, first.command);
}

TEST(VariedServer, needs_words_and_closed_quotes) {
  NodeKind kind = database();
  EXPECT_THAT(vary_server(kind, " ", "/").error(), HasSubstr("must follow the colon"));
  EXPECT_THAT(vary_server(kind, "--a='b", "/").error(), HasSubstr("not closed"));
}

TEST(Ports, exist_only_for_servers) {
  EXPECT_THAT(step_errors({"{fault: reset, target: n1}"}),
              ElementsAre(HasSubstr("has no network of its own")));
  EXPECT_THAT(step_errors({"{fault: loss, percent: 5, port: 2380}"}),
              ElementsAre(HasSubstr("has no network of its own")));
}

}  // namespace
}  // namespace scenario
