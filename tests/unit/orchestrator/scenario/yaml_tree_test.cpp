// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/yaml_tree.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "tests/kit/without_capabilities.h"
#include "tests/unit/node/allocation_meter.h"

namespace scenario {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::string> errors_in(std::string_view text) {
  std::vector<std::string> lines;
  for (const Error& error : parse_yaml(text, "f").errors) {
    lines.push_back(fmt::format("{}:{}: {}", error.at.line, error.at.column, error.message));
  }
  return lines;
}

std::string repeated(std::string_view text, std::size_t times) {
  std::string result;
  for (std::size_t i = 0; i < times; ++i) {
    result += text;
  }
  return result;
}

TEST(YamlTree, records_positions_in_characters) {
  const Document document = parse_yaml("a: 1\n\"bé\": {x: [y, 'z']}\n", "f");
  EXPECT_THAT(document.errors, IsEmpty());
  const YamlNode* b = document.root.find("bé");
  ASSERT_NE(b, nullptr);
  EXPECT_EQ(b->key_at, (Position{2, 1}));
  EXPECT_EQ(b->at, (Position{2, 7}));
  const YamlNode* x = b->find("x");
  ASSERT_NE(x, nullptr);
  ASSERT_EQ(x->children.size(), 2U);
  EXPECT_EQ(x->children[0].text, "y");
  EXPECT_FALSE(x->children[0].quoted);
  EXPECT_EQ(x->children[1].text, "z");
  EXPECT_TRUE(x->children[1].quoted);
  EXPECT_EQ(x->children[1].at, (Position{2, 15}));
}

TEST(YamlTree, reads_crlf_byte_order_marks_and_block_scalars) {
  const Document document = parse_yaml(
      "\xEF\xBB\xBF"
      "a: 'b'\r\nc: |\r\n  \"open\r\nd: e\r\n",
      "f");
  EXPECT_THAT(document.errors, IsEmpty());
  EXPECT_EQ(document.root.find("a")->text, "b");
  EXPECT_EQ(document.root.find("c")->text, "\"open\n");
  EXPECT_EQ(document.root.find("d")->at, (Position{4, 4}));
}

TEST(YamlTree, distinguishes_null_from_text) {
  const Document document = parse_yaml("a:\nb: ~\nc: ''\nd: 'null'\n", "f");
  EXPECT_THAT(document.errors, IsEmpty());
  EXPECT_EQ(document.root.find("a")->kind, YamlNode::Kind::nothing);
  EXPECT_EQ(document.root.find("b")->kind, YamlNode::Kind::nothing);
  EXPECT_EQ(document.root.find("c")->kind, YamlNode::Kind::scalar);
  EXPECT_EQ(document.root.find("d")->text, "null");
}

TEST(YamlTree, reports_all_duplicate_keys) {
  EXPECT_THAT(errors_in("a: 1\nb: {c: 1, d: 2, c: 3}\na: 2\n"),
              ElementsAre("2:17: key 'c' is a duplicate; the first is in line 2",
                          "3:1: key 'a' is a duplicate; the first is in line 1"));
}

TEST(YamlTree, rejects_anchors_aliases_tags_and_merge_keys) {
  EXPECT_THAT(
      errors_in("a: &x 1\nb: *x\nc: !!int 1\nd: ! \"e\"\ne: !f [g]\n<<: {h: i}\n"),
      ElementsAre("1:4: anchors ('&x') are not supported",
                  "2:4: aliases ('*') are not supported: write the value out",
                  "3:4: tags ('!') are not supported", "4:4: tags ('!') are not supported",
                  "5:4: tags ('!') are not supported", "6:1: merge keys ('<<') are not supported"));
  EXPECT_THAT(errors_in("a: *x\n"), ElementsAre("1:4: aliases ('*') are not supported"));
}

TEST(YamlTree, rejects_an_alias_bomb_cheaply) {
  std::string bomb = "a0: &a0 [x]\n";
  for (int i = 1; i < 30; ++i) {
    const std::string refs = repeated(fmt::format("*a{}, ", i - 1), 9);
    bomb += fmt::format("a{0}: &a{0} [{1}]\n", i, refs);
  }
  const node::AllocationMeter meter;
  EXPECT_GE(errors_in(bomb).size(), 30U);
  EXPECT_LT(meter.total(), 10U << 20U);
}

TEST(YamlTree, rejects_a_second_document) {
  EXPECT_THAT(errors_in("a: 1\n---\nb: 2\n"),
              ElementsAre("2:1: a second document: a file holds one scenario"));
  EXPECT_THAT(errors_in("- a\nb: c\n"),
              ElementsAre("2:1: this line does not continue the map or list above it: "
                          "check the indentation"));
}

TEST(YamlTree, rejects_quotes_that_do_not_close_on_their_line) {
  const std::string message = "the closing quote is missing on this line";
  EXPECT_THAT(errors_in("a: \"b\n"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("a: 'b"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("a: 'b''"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("a: \"b\\\"\n"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("a: \"b\nc: \"d\"\n"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("- {a: \"b}\n- c\n"), ElementsAre("1:7: " + message));
  EXPECT_THAT(errors_in("a: \"b\\\n  c\"\n"), ElementsAre("1:4: " + message));
  EXPECT_THAT(errors_in("\"a: 1\n"), ElementsAre("1:1: " + message));
  EXPECT_THAT(errors_in("a: 'it''s'\nb: \"\\\"\"\nc: don't # \"\n"), IsEmpty());
}

TEST(YamlTree, rejects_invalid_utf8_control_characters_and_tabs) {
  EXPECT_THAT(errors_in("a: b\nc\xff: d\n"), ElementsAre("2:2: invalid UTF-8 (byte 0xff)"));
  EXPECT_THAT(errors_in("a: \xc0\xaf\n"), ElementsAre("1:4: invalid UTF-8 (byte 0xc0)"));
  EXPECT_THAT(errors_in("a: \xed\xa0\x80\n"), ElementsAre("1:4: invalid UTF-8 (byte 0xed)"));
  EXPECT_THAT(errors_in("a: \xe2\x82"), ElementsAre("1:4: invalid UTF-8 (byte 0xe2)"));
  EXPECT_THAT(errors_in(std::string_view("a: b\0c\n", 7)),
              ElementsAre("1:5: control character (U+0000)"));
  EXPECT_THAT(errors_in("a: b\x04\n"), ElementsAre("1:5: control character (U+0004)"));
  EXPECT_THAT(errors_in("a:\r b\n"), ElementsAre("1:3: control character (U+000D)"));
  EXPECT_THAT(errors_in("a: \xc2\x85\n"), ElementsAre("1:4: control character (U+0085)"));
  EXPECT_THAT(errors_in("a:\n \tb: c\n"), ElementsAre("2:2: tab in the indentation: use spaces"));
}

TEST(YamlTree, rejects_an_empty_file) {
  EXPECT_THAT(errors_in(""), ElementsAre("1:1: the file contains no scenario"));
  EXPECT_THAT(errors_in("# only this\n"), ElementsAre("1:1: the file contains no scenario"));
}

TEST(YamlTree, translates_errors_of_the_parser) {
  EXPECT_THAT(errors_in("a: b: c\n"),
              ElementsAre("1:5: unexpected ':': put a text that contains one in quotes"));
  EXPECT_THAT(errors_in("x: 1\na: [1, 2\nb: 3\n"),
              ElementsAre("2:4: the list that opens here is not closed: a ',' or ']' is missing"));
  EXPECT_THAT(errors_in("a: {b: [c}\n"),
              ElementsAre("1:10: this bracket does not match the one that is open"));
  EXPECT_THAT(errors_in("a: {b: c\n"),
              ElementsAre("1:4: the map that opens here is not closed: a ',' or '}' is missing"));
  EXPECT_THAT(errors_in("a: @b\n"),
              ElementsAre("1:4: a text cannot start with this character: put it in quotes"));
  EXPECT_THAT(errors_in("a: - b\n"),
              ElementsAre("1:4: unexpected '-': start the list on a new line"));
  EXPECT_THAT(errors_in("a: \"\\q\"\n"), ElementsAre(HasSubstr("invalid YAML: unknown escape")));
  EXPECT_THAT(errors_in("[a, b]: c\n"), ElementsAre("1:1: a key must be a word"));
}

TEST(YamlTree, rejects_deep_nesting_cheaply) {
  const std::string deep =
      fmt::format("maps and lists are nested more than {} levels deep", kMaxDepth);
  EXPECT_THAT(errors_in(repeated("- ", 100) + "x"), ElementsAre(HasSubstr(deep)));
  for (const char* opener : {"[", "{a: ", "- ", "? ", "- - [{b: "}) {
    const std::string text = repeated(opener, kMaxFileBytes / std::string(opener).size());
    const node::AllocationMeter meter;
    EXPECT_THAT(errors_in(text), ElementsAre(HasSubstr(deep))) << opener;
    EXPECT_LT(meter.total(), 20U << 20U) << opener;
  }
}

TEST(YamlTree, reads_up_to_the_maximum_depth) {
  const auto nested = [](std::size_t depth) {
    return repeated("[", depth) + "x" + repeated("]", depth);
  };
  EXPECT_THAT(errors_in(nested(kMaxDepth)), IsEmpty());
  EXPECT_THAT(errors_in(nested(kMaxDepth + 1)),
              ElementsAre(fmt::format("1:33: maps and lists are nested more than {} levels deep",
                                      kMaxDepth)));
}

TEST(YamlTree, rejects_huge_files_and_too_many_brackets) {
  EXPECT_THAT(errors_in(std::string(kMaxFileBytes + 1, 'a')),
              ElementsAre("1:1: the file is larger than 1 MiB"));
  EXPECT_THAT(errors_in("[" + repeated("[],", kMaxBrackets)),
              ElementsAre(HasSubstr("more than 100000 lists and maps")));
  EXPECT_THAT(errors_in(std::string(kMaxFileBytes, 'a')), IsEmpty());
}

TEST(YamlTree, reads_maps_with_many_keys) {
  std::string text;
  for (int i = 0; i < 50'000; ++i) {
    text += fmt::format("k{}: {}\n", i, i);
  }
  const Document document = parse_yaml(text, "f");
  EXPECT_THAT(document.errors, IsEmpty());
  EXPECT_EQ(document.root.children.size(), 50'000U);
}

class YamlFile : public testing::Test {
 protected:
  YamlFile() {
    std::string name = (std::filesystem::temp_directory_path() / "squall-yaml-XXXXXX").string();
    folder = ::mkdtemp(name.data());
  }
  ~YamlFile() override { std::filesystem::remove_all(folder); }

  std::string write(const std::string& name, std::string_view text) const {
    const auto path = folder / name;
    std::ofstream(path, std::ios::binary) << text;
    return path.string();
  }
  static std::string error_in(const std::string& path) {
    const Document document = parse_yaml_file(path);
    return document.errors.size() == 1 ? document.errors.front().text() : "not one error";
  }

  std::filesystem::path folder;
};

TEST_F(YamlFile, is_parsed_from_disk) {
  const Document document = parse_yaml_file(write("a.yaml", "a: b\n"));
  EXPECT_THAT(document.errors, IsEmpty());
  EXPECT_TRUE(document.complete);
  EXPECT_EQ(document.root.find("a")->text, "b");
}

TEST_F(YamlFile, names_the_file_in_errors) {
  const std::string path = write("b.yaml", "a: b\na: c\n");
  EXPECT_EQ(error_in(path), path + ":2:1: key 'a' is a duplicate; the first is in line 1");
}

TEST_F(YamlFile, rejects_missing_irregular_and_huge_files) {
  EXPECT_EQ(
      error_in((folder / "none.yaml").string()),
      (folder / "none.yaml").string() + ":1:1: cannot read the file: No such file or directory");
  EXPECT_EQ(error_in(folder.string()), folder.string() + ":1:1: not a regular file");
  const std::string pipe = (folder / "pipe.yaml").string();
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  EXPECT_EQ(error_in(pipe), pipe + ":1:1: not a regular file");
  const std::string huge = write("huge.yaml", "");
  std::filesystem::resize_file(huge, std::uintmax_t{1} << 40U);  // sparse
  EXPECT_EQ(error_in(huge), huge + ":1:1: the file is larger than 1 MiB");
}

TEST_F(YamlFile, rejects_an_unreadable_file) {
  const std::string path = write("secret.yaml", "a: b\n");
  std::filesystem::permissions(path, std::filesystem::perms::none);
  const squall::WithoutCapabilities as_a_user;
  EXPECT_EQ(error_in(path), path + ":1:1: cannot read the file: Permission denied");
}

}  // namespace
}  // namespace scenario
