// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/secrets.h"

#include <gtest/gtest.h>

namespace report {
namespace {

std::string masked_with(std::string_view name, std::string_view value, std::string_view text) {
  Secrets secrets;
  secrets.add_variable(name, value);
  return secrets.masked(text);
}

TEST(Secrets, any_opaque_value_is_masked_whatever_its_name) {
  for (const char* value : {"made-up-value", "Zm9vYmFy", "/Zm9vYmFyZm9vYmFy+/=", "two Long words"})
    EXPECT_EQ(masked_with("X", value, std::string("<") + value + ">"), "<REDACTED>");
}

TEST(Secrets, the_start_of_a_value_is_masked_before_a_cut) {
  EXPECT_EQ(masked_with("TOKEN", "made-up-value", "--token=made-up..."), "--token=REDACTED...");
}

TEST(Secrets, any_sign_may_be_a_numeric_entity) {
  EXPECT_EQ(masked_with("PASSWORD", "a@b!c#d", "a&#64;b&#33;c#d"), "REDACTED");
  EXPECT_EQ(masked_with("PASSWORD", "*made-up", "&#42;made-up"), "REDACTED");
}

TEST(Secrets, a_setting_stays) {
  for (const char* value :
       {"1", "64mb", "100000000", "longer_log_wins", "/usr/lib/jvm", "{state}/Data-Folder",
        "http://{address}:2379", "info,raft::log=debug", "gctrace=1"})
    EXPECT_EQ(masked_with("MODE", value, std::string("MODE=") + value),
              std::string("MODE=") + value);
  EXPECT_EQ(masked_with("AUTH", "on", "AUTH=on"), "AUTH=on");
}

TEST(Secrets, a_short_credential_is_masked_only_after_its_name) {
  EXPECT_EQ(masked_with("DB_PASSWORD", "n1", R"(n1: DB\_PASSWORD=n1 "DB_PASSWORD":"n1")"),
            R"(n1: DB\_PASSWORD=REDACTED "DB_PASSWORD":"REDACTED")");
  EXPECT_EQ(masked_with("PIN", "1234", "1234 bytes, PIN=1234"), "1234 bytes, PIN=REDACTED");
  EXPECT_EQ(masked_with("PIN", "123456", "123456, not 91234567"), "REDACTED, not 91234567");
}

TEST(Secrets, a_placeholder_in_a_secret_stands_for_any_text) {
  EXPECT_EQ(masked_with("PASSWORD", "Made-{name}9Up", "Made-n2.x9Up Made-{name}9Up"),
            "REDACTED REDACTED");
  EXPECT_EQ(masked_with("TOKEN", "squall-{name}", "squall-node"), "squall-node");
}

TEST(Secrets, both_ends_are_masked_if_a_cut_has_taken_the_middle) {
  EXPECT_EQ(masked_with("TOKEN", "Made-up-long-Value", "a Made-..Value b"),
            "a REDACTED..REDACTED b");
}

TEST(Secrets, a_known_path_stays_whole) {
  Secrets secrets;
  secrets.add_variable("CLUSTER_NAME", "my-kv-store");
  secrets.keep_whole("/src/my-kv-store");
  EXPECT_EQ(secrets.masked("my-kv-store in /src/my-kv-store/a.yaml, /v1/my-kv-store"),
            "REDACTED in /src/my-kv-store/a.yaml, /v1/REDACTED");
}

TEST(Secrets, the_parts_that_a_server_may_print_are_masked) {
  EXPECT_EQ(masked_with("Authorization", "Bearer abcdefg", "bad token abcdefg"),
            "bad token REDACTED");
  EXPECT_EQ(masked_with("URL", "db://me:made-up-1@{address}/x", "denied: made-up-1"),
            "denied: REDACTED");
}

TEST(Secrets, no_escape_wrap_or_cut_hides_one) {
  for (const char* spelling :
       {R"(a_b<c"d'e-long-secret)", R"(a\_b\<c"d'e-long-secret)", R"(a_b\u003cc\"d'e-long-secret)",
        "a_b&lt;c&quot;d&apos;e-long-secret", R"(a_b<c"d'\''e-long-secret)",
        R"(a_b<c"d''e-long-secret)", "a_b%3Cc%22d%27e-long-secret", "a_b<c\"d'e-lo\n   ng-secret",
        R"(a_b<c"d'e-long-s)"})
    EXPECT_EQ(masked_with("X", R"(a_b<c"d'e-long-secret)", std::string(spelling) + '.'),
              "REDACTED.")
        << spelling;
}

TEST(Secrets, no_escape_hides_a_character_beyond_ascii) {
  for (const char* spelling :
       {R"(\u00e4 \u20ac\ud83d\ude00 Zq7)", R"(\\u00E4 \\u20AC\\uD83D\\uDE00 Zq7)",
        R"(\xe4 \u20ac\U0001f600 Zq7)", R"(\u{e4} \u{20ac}\u{1f600} Zq7)",
        R"(\xc3\xa4 \xe2\x82\xac\xf0\x9f\x98\x80 Zq7)",
        R"(\303\244 \342\202\254\360\237\230\200 Zq7)", "%C3%A4+%E2%82%AC%F0%9F%98%80+Zq7",
        "&#228; &#x20AC;&#128512; Zq7"})
    EXPECT_EQ(masked_with("PASSWORD", "ä €😀 Zq7", std::string(spelling) + '.'), "REDACTED.")
        << spelling;
}

TEST(Secrets, a_list_with_an_opaque_part_is_masked) {
  for (const char* value : {"user=me,word=Zm9vYmFyZm9v", "admin:longword"})
    EXPECT_EQ(masked_with("X", value, value), "REDACTED");
}

TEST(Secrets, the_password_of_a_login_is_masked) {
  Secrets secrets;
  secrets.add_credentials_in(
      "etcdctl --user root:first-one; curl -u 'me:second-one'\n"
      "ctl --user=me:third-one; docker run -u 100000:100000");
  EXPECT_EQ(secrets.masked("root:first-one second-one third-one 100000:100000"),
            "root:REDACTED REDACTED REDACTED 100000:100000");
}

TEST(Secrets, a_file_may_have_the_value_below_its_name) {
  for (const char* file :
       {"<password>Zq&amp;7Zq</password>", "<password kind='a'>\n  <![CDATA[Zq&7Zq]]>\n</password>",
        R"(<property name="password" value="Zq&amp;7Zq"/>)",
        "<name>db.password</name>\n<value>Zq&amp;7Zq</value>",
        "- name: DB_PASSWORD\n  value: 'Zq&7Zq'", "- name: DB_PASSWORD\n  value: Zq&7Zq\n",
        "secret: |\n  first\n  Zq&7Zq\n", "api_key: >-\n  Zq&7Zq\n", "password:\n  Zq&7Zq\n",
        "tokens:\n- first\n- \"Zq&7Zq\"\n", "token: [first, Zq&7Zq]", "password: !!str Zq&7Zq",
        "{\"api_key\":\n  \"Zq&7Zq\"}", R"({"api_keys": ["first", "Zq&7Zq"]})",
        "password = \"\"\"\nZq&7Zq\n\"\"\"", "password => \"Zq&7Zq\"",
        "CREATE USER u PASSWORD 'Zq&7Zq';", "CREATE USER u IDENTIFIED BY 'Zq&7Zq';"}) {
    Secrets secrets;
    secrets.add_credentials_in(file);
    EXPECT_EQ(secrets.masked("no Zq&7Zq"), "no REDACTED") << file;
  }
}

TEST(Secrets, a_map_below_such_a_name_keeps_its_settings) {
  for (const char* file :
       {"auth:\n  method: simple\n  alice: Zq7-Zq7-Zq7\nnext: Other-Value\n",
        R"({"auth": {"method": "simple", "alice": "Zq7-Zq7-Zq7"}, "next": "Other-Value"})",
        "<auth><method>simple</method><alice>Zq7-Zq7-Zq7</alice></auth><a>Other-Value</a>"}) {
    Secrets secrets;
    secrets.add_credentials_in(file);
    EXPECT_EQ(secrets.masked("method simple Zq7-Zq7-Zq7 Other-Value"),
              "method simple REDACTED Other-Value")
        << file;
  }
}

TEST(Secrets, credentials_are_found_in_commands_and_files) {
  Secrets secrets;
  secrets.add_credentials_in(
      "curl -H 'Authorization: Bearer first-one' --password=second-one\n"
      "requirepass third-one\nGET key fourth-one\nkey={key} token=$TOKEN");
  EXPECT_EQ(secrets.masked("first-one second-one third-one fourth-one key={key} $TOKEN"),
            "REDACTED REDACTED REDACTED fourth-one key={key} $TOKEN");
}

}  // namespace
}  // namespace report
