// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/user_tests/suite_output.h"

#include <sstream>

#include <gtest/gtest.h>

namespace node {
namespace {

std::string outcomes_of(const TestCases& cases) {
  std::string text;
  for (const TestCase& test : cases)
    text += test.name + ' ' + name_of(test.outcome) + ';';
  return text;
}

SuiteOutput after_printing(const std::string& text) {
  SuiteOutput suite;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    suite.on_line(line);
  suite.on_end(true);
  return suite;
}

TEST(SuiteOutput, GoBlamesTheSubtestAndTheTestThatWasCutOff) {
  const TestCases cases = after_printing(R"({"Action":"run","Test":"A"}
{"Action":"run","Test":"A/x"}
{"Action":"output","Test":"A/x","Output":"=== RUN   A/x\n"}
{"Action":"output","Test":"A/x","Output":"lost\n"}
{"Action":"fail","Test":"A/x"}
{"Action":"fail","Test":"A"}
{"Action":"skip","Package":"p","Test":"B"}
{"Action":7,"Test":"B"}
{"Action":"run","Test":"Waits"}
{"Action":"pause","Test":"Waits"}
{"Action":"run","Test":"Hangs"})")
                              .take_results();
  EXPECT_EQ(outcomes_of(cases), "A/x failed;p.B skipped;Hangs failed;");
  EXPECT_EQ(cases.at(0).output, "lost\n");
}

TEST(SuiteOutput, TapNeedsAPlanAndMustMeetIt) {
  const std::string tests =
      "not ok 1 - 2 nodes\n# lost\nok\nnot ok 3 c # TODO later\n    not ok 1\n";
  EXPECT_EQ(outcomes_of(after_printing(tests).take_results()), "");
  for (const std::string& text : {tests + "1..3", "1..3\n" + tests}) {
    SuiteOutput suite = after_printing(text);
    EXPECT_FALSE(suite.is_incomplete());
    EXPECT_TRUE(
        outcomes_of(suite.take_results()).ends_with("2 nodes failed;test 2 passed;c skipped;"));
  }
  for (const char* text : {"1..2\nok", "TAP version 14\nok", "1..1\nok\nBail out!"})
    EXPECT_TRUE(after_printing(text).is_incomplete()) << text;
}

TEST(SuiteOutput, PlainSummariesOnlyNameFailures) {
  SuiteOutput suite = after_printing(
      "FAILED a.py::t - no\n--- FAIL: T (0.1s)\nFAILED to connect\ntest m::t ... FAILED");
  EXPECT_EQ(outcomes_of(suite.named_failures()), "a.py::t failed;T failed;m::t failed;");
  EXPECT_TRUE(suite.take_results().empty());
}

TEST(SuiteOutput, JunitMustBeWhole) {
  const std::string xml = R"(<testsuites><testsuite><testcase classname="c" name="a">
<error message="1 &lt; 2"><![CDATA[<why>]]></error></testcase><testcase name="b"/>
<testcase name="s"><skipped/></testcase><error/></testsuite></testsuites>)";
  const TestCases cases = read_junit_report(xml).value();
  EXPECT_EQ(outcomes_of(cases), "c.a failed;b passed;s skipped;");
  EXPECT_EQ(cases.at(0).output, "1 < 2\n<why>");
  for (std::size_t size = 0; size < xml.size(); ++size)
    EXPECT_FALSE(read_junit_report(xml.substr(0, size)));
  EXPECT_FALSE(read_junit_report("<project><testcase/></project>"));
}

}  // namespace
}  // namespace node
