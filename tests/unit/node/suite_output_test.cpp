// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/suite_output.h"

#include <sstream>

#include <gtest/gtest.h>

#include "node/hosts/server/user_tests/junit_report.h"

namespace node {
namespace {

std::string outcomes_of(const TestCases& cases) {
  std::string text;
  for (const TestCase& test : cases)
    text += test.name + ' ' + name_of(test.outcome) + ';';
  return text;
}

SuiteOutput after_printing(const std::string& text,
                           SuiteOutput::End end = SuiteOutput::End::failed) {
  SuiteOutput suite;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    suite.on_line(line, 1);
  suite.on_end(end);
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

TEST(SuiteOutput, NodesSpecBlamesAGroupOnlyIfNoTestInItFailed) {
  const TestCases cases = after_printing(R"(▶ store
  ▶ reads
    ✖ are fresh (1.5ms)
  ✖ reads (2ms)
  ✔ answers (fast)
  ⚠ planned (1ms) # TODO
✖ store (4ms)
▶ hooks
  ✔ runs (1ms)
✖ hooks (2ms)
ℹ pass 2

✖ failing tests:

test at a.js:3:5
✖ are fresh (1.5ms)
  Error: stale

test at a.js:9:1
✖ hooks (2ms)
npm error)")
                              .take_results();
  EXPECT_EQ(outcomes_of(cases),
            "store > answers (fast) passed;store > planned skipped;hooks > runs passed;"
            "store > reads > are fresh failed;hooks failed;");
  EXPECT_EQ(cases.at(3).output, "Error: stale\n");
  EXPECT_EQ(cases.at(3).took_us, 1500U);
}

TEST(SuiteOutput, NodesSignsAloneAreNoResults) {
  EXPECT_EQ(outcomes_of(after_printing("✔ connected\n✖ 3 problems (3 errors)").take_results()), "");
  EXPECT_EQ(outcomes_of(after_printing("✖ keeps (2ms)", SuiteOutput::End::cut_off).take_results()),
            "keeps failed;");
}

TEST(SuiteOutput, NodesEmptySuiteIsNoTestThatPassed) {
  for (const char* text :
       {"✔ store (1ms)\nℹ pass 0", "ok 1 - store\n  ---\n  type: 'suite'\n  ...\n1..1"}) {
    EXPECT_EQ(outcomes_of(after_printing(text, SuiteOutput::End::passed).take_results()),
              "store skipped;");
  }
}

std::string go_event(const std::string& action, const std::string& test = "") {
  return R"({"Package":"p","Action":")" + action + R"(","Test":")" + test + "\"}\n";
}

TEST(SuiteOutput, OnlyARerunOfTheFailedTestsIsARetryInGo) {
  const auto fails = [](const std::string& events) {
    return after_printing(events, SuiteOutput::End::passed).has_failure();
  };
  const std::string first = go_event("fail", "A") + go_event("pass", "B");
  const std::string again = go_event("fail") + go_event("pass", "A");
  EXPECT_FALSE(fails(first + again + go_event("pass")));
  EXPECT_TRUE(fails(first + again + go_event("pass", "B") + go_event("pass")));
  EXPECT_TRUE(fails(first + go_event("pass", "A") + go_event("fail")));
  EXPECT_TRUE(fails(go_event("run", "TimesOut") + go_event("fail")));
  EXPECT_TRUE(fails(go_event("pass", "A") + go_event("fail")));
}

TEST(SuiteOutput, TapNamesSubtestsAndLeavesThemToTheirParent) {
  const std::string subtest =
      "1..1\n# Subtest: s\n    not ok 1 - a\n      ---\n      duration_ms: 2\n      error: |-\n    "
      "    not ok at all\n      ...\n";
  const TestCases failed = after_printing(subtest + "not ok 1 - s").take_results();
  EXPECT_EQ(outcomes_of(failed), "s > a failed;");
  EXPECT_EQ(failed.at(0).output, "not ok at all\n");
  EXPECT_EQ(failed.at(0).took_us, 2000U);
  EXPECT_FALSE(after_printing(subtest + "not ok 1 - s # todo").has_failure());
  EXPECT_TRUE(after_printing(subtest, SuiteOutput::End::cut_off).has_failure());
  EXPECT_TRUE(after_printing("1..1\n# Subtest: s\n    ok 1\nnot ok 1 - s").has_failure());
}

TEST(SuiteOutput, TapOfProveAndBats) {
  EXPECT_FALSE(after_printing("a.t .. \n1..1\nok\nok\nb.t .. \nok\n1..1\nok").is_incomplete());
  EXPECT_TRUE(after_printing("1..1\nok\nok").is_incomplete());
  EXPECT_EQ(outcomes_of(after_printing("1..2\nok 1 a in 12ms\nok 2 - b in 5ms").take_results()),
            "a passed;b in 5ms passed;");
}

TEST(SuiteOutput, PlainTextFailsNoCommandThatExitsWithZero) {
  const std::string text =
      "FAILED a.py::t - no\n--- FAIL: T (0.1s)\nFAILED to connect\ntest m::t ... FAILED\n"
      "1/2 Test #1: c ....***Timeout   0.10 sec\n2/2 Test #2: d ....***Failed    0.01 sec\n"
      "    Test #2: d ....   Passed    0.01 sec\nFAIL ./a.test.js\n  ● Console\n  ● j";
  for (const auto end : {SuiteOutput::End::failed, SuiteOutput::End::cut_off}) {
    EXPECT_EQ(outcomes_of(after_printing(text, end).take_results()),
              "a.py::t failed;T failed;m::t failed;c failed;d passed;j failed;");
  }
  const SuiteOutput piped = after_printing(text, SuiteOutput::End::passed);
  EXPECT_FALSE(piped.has_failure());
  EXPECT_EQ(piped.doubtful_test(), "a.py::t");
}

JunitReport junit_report_of(const std::string& xml) {
  std::istringstream stream(xml);
  return read_junit_report(stream);
}

TEST(SuiteOutput, JunitThatIsCutOffSaysSoAndKeepsItsFailures) {
  const std::string xml = R"(<testsuites><testsuite name="x"><testcase classname="c" name="a">
<error message="1 &lt; 2"><![CDATA[<why>]]></error></testcase><testcase name="b"/>
<testcase name="s"><skipped/></testcase><error/></testsuite></testsuites>)";
  const TestCases cases = junit_report_of(xml).cases;
  EXPECT_EQ(outcomes_of(cases), "c.a failed;b passed;s skipped;suite x failed;");
  EXPECT_EQ(cases.at(0).output, "1 < 2\n<why>");
  for (std::size_t size = xml.find('>'); size < xml.size(); ++size) {
    const JunitReport part = junit_report_of(xml.substr(0, size));
    EXPECT_NE(part.problem, "");
    EXPECT_EQ(part.cases.empty(), size < xml.find("<![")) << size;
  }
  const JunitReport other = junit_report_of("<project><testcase/>");
  EXPECT_TRUE(other.cases.empty() && other.problem.empty());
}

TEST(SuiteOutput, JunitMayBeLargeAndColoured) {
  std::string xml = "<testsuite>";
  while (xml.size() < 2'500'000)
    xml += "<testcase name='p'>&#27;&#x1b;&#0;&#27;&#x1b;</testcase>";
  const JunitReport report = junit_report_of(
      xml + "<testcase><failure>\x1b[31mlost&#x1B;[0m</failure></testcase></testsuite>");
  EXPECT_EQ(report.problem, "");
  EXPECT_EQ(report.cases.back().output, "lost");
}

TEST(SuiteOutput, TwoTestsOfJestMayShareATitle) {
  EXPECT_EQ(
      outcomes_of(
          junit_report_of(
              "<testsuites name='jest tests'><testsuite><testcase name='a'><failure/></testcase>"
              "<testcase name='a'/></testsuite></testsuites>")
              .cases),
      "a failed;a (2) passed;");
}

TEST(SuiteOutput, ANamesakeInAnotherFileIsNoRetry) {
  const auto outcomes_with = [](const std::string& file) {
    return outcomes_of(
        junit_report_of("<testsuite><testcase name='a' file='x.js'><failure/></testcase>"
                        "<testcase name='a' file='" +
                        file + "'/></testsuite>")
            .cases);
  };
  EXPECT_EQ(outcomes_with("x.js"), "a passed;");
  EXPECT_EQ(outcomes_with("y.js"), "a failed;a (y.js) passed;");
}

TEST(SuiteOutput, TwoFailuresOfTapMayShareATitle) {
  EXPECT_EQ(outcomes_of(after_printing("not ok 1 - a\nnot ok 2 - a\n1..2\n").take_results()),
            "a failed;a (2) failed;");
}

TEST(SuiteOutput, WhatATestOfPytestPrintsIsNoResult) {
  SuiteOutput output;
  for (const char* line : {"1..1", "not ok 1 - a", R"({"Action":"fail","Package":"p","Test":"T"})"})
    output.on_text(line, 0);
  output.on_end(SuiteOutput::End::passed);
  EXPECT_FALSE(output.has_failure());
}

TEST(SuiteOutput, AQuietCargoNamesItsFailureWithItsOutput) {
  const TestCases cases = after_printing(
                              "a --- FAILED\n---- a stdout ----\nlost\n\nfailures:\n    a\n"
                              "test result: FAILED. 0 passed\n")
                              .take_results();
  ASSERT_EQ(outcomes_of(cases), "a failed;");
  EXPECT_EQ(cases[0].output, "lost\n");
}

TEST(SuiteOutput, ANamesakeInAnotherSuiteIsNoRetry) {
  const auto outcomes_with = [](const std::string& between) {
    return outcomes_of(
        junit_report_of("<testsuites><testsuite><testcase name='a'><failure/></testcase>" +
                        between + "<testcase name='a'/></testsuite></testsuites>")
            .cases);
  };
  EXPECT_EQ(outcomes_with(""), "a passed;");
  EXPECT_EQ(outcomes_with("</testsuite><testsuite>"), "a failed;a passed;");
}

}  // namespace
}  // namespace node
