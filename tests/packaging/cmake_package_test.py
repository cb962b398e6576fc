# SPDX-License-Identifier: Apache-2.0
"""The example project builds against an installed squall, and ctest runs its tests."""
import json
import pathlib
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

from kit import ROOT, SQUALL, Case, mark, needs_namespaces

FAILOVER = "Store.KeepsAWriteAcrossAFailover"
NOT_JUDGED = """version: 1
name: not_judged
steps: [{fault: kill, target: n1}, {fault: kill, target: n1}]
"""
ODD_TESTS = """
TEST(Odd, IsSkipped) { GTEST_SKIP(); }
TEST(Odd, ExitsEarly) { squall::step("sleep: 1ms"); std::exit(0); }
struct Typo : testing::Test { static void SetUpTestSuite() { squall::step("slep: 1ms"); } };
TEST_F(Typo, IsNoSkip) {}
"""


@needs_namespaces
class Package(Case):
    def call(self, *words):
        done = subprocess.run(words, cwd=self.folder, text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def build(self, *options):
        self.call("cmake", "-S", "my project", "-B", "my build", *options,
                  f"-DCMAKE_PREFIX_PATH={self.folder}/prefix", "-DCMAKE_CXX_FLAGS=-Wall -Werror")
        self.call("cmake", "--build", "my build")

    def outcomes(self, pattern="."):
        subprocess.run(["ctest", "--test-dir", "my build", "--output-junit", "r.xml",
                        "-R", pattern],
                       cwd=self.folder, capture_output=True, check=False)
        report = ElementTree.parse(self.folder / "my build/r.xml")
        return {case.get("name"): case.get("status") for case in report.iter("testcase")}

    def run_all_tests(self):
        subprocess.run(["../prefix/bin/squall", "run", "--simulate",
                        "--test", "./store_test --gtest_filter=Store.*",
                        "--kind", "../my project/store.yaml:./server"],
                       cwd=self.folder / "my build", capture_output=True, check=False)
        run = self.folder / "my build/runs/latest"
        result = json.loads((run / "result.json").read_text())
        return ({test["name"]: test["outcome"] for test in result["tests"]},
                (run / "history.jsonl").read_bytes() + (run / "network.jsonl").read_bytes())

    @mark(load="busy")
    def test_the_example_passes_and_fails_on_a_server_that_loses_writes(self):
        self.call("cmake", "--install", pathlib.Path(SQUALL).parents[1], "--prefix", "prefix")
        shutil.copytree(ROOT / "docs/example", self.folder / "my project")
        self.write("my project/scenarios/not_judged.yaml", NOT_JUDGED)
        tests = self.folder / "my project/store_test.cpp"
        tests.write_text(tests.read_text() + ODD_TESTS)
        self.build()
        outcomes = self.outcomes("^[^p]|processes.Store")
        self.assertEqual(outcomes.pop("scenario.not_judged"), "fail")
        self.assertEqual(outcomes.pop("simulated.Odd.IsSkipped"), "notrun")
        self.assertEqual(outcomes.pop("simulated.Odd.ExitsEarly"), "fail")
        self.assertEqual(outcomes.pop("simulated.Typo.IsNoSkip"), "fail")
        self.assertEqual(set(outcomes.values()), {"run"}, outcomes)
        self.assertLessEqual({"simulated." + FAILOVER, "processes." + FAILOVER,
                              "scenario.power_loss",
                              "suite.availability/goes_on_after_a_crash"}, outcomes.keys())
        self.assertEqual(self.run_all_tests(), self.run_all_tests())

        self.build("-DLOSE_WRITES=ON")
        self.assertEqual(list(self.outcomes(FAILOVER).values()), ["fail", "fail"])
        self.assertEqual(self.run_all_tests()[0][FAILOVER], "failed")
