// SPDX-License-Identifier: Apache-2.0
#include <climits>
#include <memory>

#include <expat.h>

#include "node/hosts/binary/user_tests/suite_output.h"

namespace node {
namespace {

// Expat lists names and values in turn.
std::string xml_attribute(const char** attributes, std::string_view name) {
  for (; *attributes != nullptr; attributes += 2) {
    if (*attributes == name) return attributes[1];
  }
  return {};
}

struct JunitReading {
  void on_start(std::string_view element, const char** attributes) {
    if (root.empty()) root = element;
    if (element == "testcase") {
      const std::string group = xml_attribute(attributes, "classname");
      cases.push_back({(group.empty() ? "" : group + '.') + xml_attribute(attributes, "name")});
      is_in_case = true;
      return;
    }
    if (!is_in_case) return;
    TestCase& test = cases.back();
    if (element == "failure" || element == "error") test.outcome = TestCase::Outcome::failed;
    if (element == "skipped" && test.outcome != TestCase::Outcome::failed)
      test.outcome = TestCase::Outcome::skipped;
    on_text(xml_attribute(attributes, "message") + '\n');
  }

  void on_text(std::string_view text) {
    if (!is_in_case) return;
    std::string& output = cases.back().output;
    if (!output.empty() || text.find_first_not_of(" \t\n") != text.npos)
      add_test_output(output, text);
  }

  std::string root;
  TestCases cases;
  bool is_in_case = false;
};

}  // namespace

std::optional<TestCases> read_junit_report(std::string_view xml) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), XML_ParserFree);
  JunitReading reading;
  XML_SetUserData(parser.get(), &reading);
  XML_SetStartElementHandler(parser.get(),
                             [](void* self, const char* element, const char** attributes) {
                               static_cast<JunitReading*>(self)->on_start(element, attributes);
                             });
  XML_SetEndElementHandler(parser.get(), [](void* self, const char* element) {
    if (std::string_view(element) == "testcase")
      static_cast<JunitReading*>(self)->is_in_case = false;
  });
  XML_SetCharacterDataHandler(parser.get(), [](void* self, const char* text, int size) {
    static_cast<JunitReading*>(self)->on_text({text, static_cast<std::size_t>(size)});
  });
  const bool is_whole =
      xml.size() <= INT_MAX &&
      XML_Parse(parser.get(), xml.data(), static_cast<int>(xml.size()), XML_TRUE) == XML_STATUS_OK;
  if (!is_whole || !reading.root.starts_with("testsuite")) return std::nullopt;
  return std::move(reading.cases);
}

}  // namespace node
