# SPDX-License-Identifier: Apache-2.0
"""Each test that is declared runs, in the tier and the part that its declaration names."""
import pathlib
import subprocess
import unittest
from xml.etree import ElementTree

import discovery
import parts
import results
import yaml
from kit import ROOT, SQUALL, Case


class ThisBuild(unittest.TestCase):
    def test_each_test_has_its_own_name_and_each_part_has_tests(self):
        tests = list(discovery.tests_of(pathlib.Path(SQUALL).parents[1]))
        self.assertEqual(len({test.name for test in tests}), len(tests))
        self.assertEqual({parts.part_of(test) for test in tests}, set(parts.PARTS))
        tier_of = {test.name: test.tier for test in tests}
        self.assertEqual(tier_of["random_runs_test.RareRuns.find_no_fault_in_a_correct_node"],
                         "quick")
        self.assertEqual(
            tier_of["random_runs_test.Seeds/RandomRuns.find_no_fault_in_a_correct_node/0"], "all")

    def test_each_python_module_of_tests_is_declared(self):
        tests = discovery.tests_of(pathlib.Path(SQUALL).parents[1])
        declared = {ROOT / test.folder / f"{test.command[-1].partition('.')[0]}.py"
                    for test in tests}
        # .ci/run runs this one, since it needs the linters.
        self.assertEqual(set(ROOT.glob("tests/*/*_test.py")) - declared,
                         {ROOT / "tests/lint/planted_test.py"})

    def test_a_googletest_program_exits_with_0_only_after_a_pass(self):
        program = pathlib.Path(SQUALL).with_name("outcomes")
        self.assertEqual({case: subprocess.run([program, f"--gtest_filter=Case.{case}"],
                                               capture_output=True).returncode
                          for case in ("passes", "skips", "fails", "exits", "DISABLED_off")},
                         {"passes": 0, "skips": 77, "fails": 1, "exits": 1, "DISABLED_off": 1})

    def test_a_release_needs_each_part(self):
        def jobs(name):
            return yaml.safe_load((ROOT / ".github/workflows" / name).read_text())["jobs"]

        self.assertEqual(jobs("parts.yml")["part"]["strategy"]["matrix"]["part"], list(parts.PARTS))
        self.assertIn("parts", jobs("release.yml")["publish"]["needs"])


class Slices(unittest.TestCase):
    def test_submissions_of_any_size_take_the_slices_in_turn(self):
        times, seen = [], []
        for day, commits in zip(range(len(parts.SLICES)), [7, 1, 50, 14, 2, 21, 70, 3, 9]):
            times += [day * 86400 + 60 * commit for commit in range(commits)]
            seen += parts.slice_after(times)
        self.assertCountEqual(seen, [part for part in parts.PARTS
                                     if not part.startswith(("default", "asan"))])


class Report(unittest.TestCase):
    def test_a_stop_time_excuses_neither_a_hang_nor_a_missing_program(self):
        read = results.read(ElementTree.fromstring("""<testsuite>
  <testcase name="stopped" time="5" status="fail"><failure message="Timeout"/></testcase>
  <testcase name="hung" time="600.1" status="fail"><failure message="Timeout"/></testcase>
  <testcase name="failed" time="5" status="fail"><failure message="Failed"/></testcase>
  <testcase name="absent" time="0" status="notrun">
    <skipped message="Unable to find executable"/></testcase>
</testsuite>"""), dict.fromkeys(["stopped", "hung", "failed", "absent", "late"], 600))
        self.assertEqual((list(read.failed), read.left_out),
                         (["hung", "failed", "absent"], ["late", "stopped"]))


class Discovery(Case):
    def discover(self, kind, word, tier=""):
        (self.folder / "tests/tiers").mkdir(parents=True, exist_ok=True)
        self.write("tests/tiers/declared.tsv",
                   f"{kind}\tp\t{self.folder}\ttests\t{tier}\t\t\t\t{word}\n")
        return list(discovery.tests_of(self.folder))

    def cases_of(self, module):
        self.write("m_test.py", "import unittest\nfrom kit import mark\n" + module)
        return self.discover("python", "m_test")

    def exit_codes(self, module):
        return {test.name: subprocess.run(test.command, cwd=test.working_directory,
                                          capture_output=True).returncode
                for test in self.cases_of(module)}

    def test_each_case_has_its_own_result_and_a_skipped_part_shows(self):
        self.assertEqual(self.exit_codes("""
class C(unittest.TestCase):
    def test_passes(self): pass
    def test_skips(self):
        with self.subTest(): self.skipTest("")
    def test_fails(self):
        self.test_skips()
        self.fail()
"""), {"p.m.C.passes": 0, "p.m.C.skips": 77, "p.m.C.fails": 1})

    def test_a_module_that_is_declared_after_a_listing_is_found(self):
        self.write("n_test.py", "import unittest\nclass N(unittest.TestCase):\n def test_n(_): 0")
        self.cases_of("class M(unittest.TestCase):\n def test_m(_): 0")
        self.assertEqual([test.name for test in self.discover("python", "m_test\tn_test")],
                         ["p.m.M.m", "p.n.N.n"])

    def test_a_case_that_does_not_come_to_its_end_fails(self):
        self.assertEqual(self.exit_codes("""import os
class C(unittest.TestCase):
    def test_exits(self): os._exit(0)
    async def test_waits(self): pass
    def test_yields(self): yield
"""), {"p.m.C.exits": 1, "p.m.C.waits": 1, "p.m.C.yields": 1})

    def test_a_module_that_does_not_load_fails(self):
        self.assertEqual(self.exit_codes("import absent"), {"p": 1})

    def test_a_program_that_is_not_built_stays_in_its_tier(self):
        for tier in "quick", "all":
            tests = self.discover("gtest", self.folder / "absent", tier)
            self.assertEqual([test.tier for test in tests], [tier])

    def test_the_nearest_mark_of_a_python_case_counts(self):
        tests = self.cases_of("""
class A(unittest.TestCase):
    def test_plain(self): pass
    @mark(tier="all")
    def test_slow(self): pass
@mark(tier="quick", load="waits")
class B(A):
    @mark(load="busy")
    def test_own(self): pass
""")
        self.assertEqual({test.name: (test.tier, test.load) for test in tests}, {
            "p.m.A.plain": ("default", "computes"), "p.m.A.slow": ("all", "computes"),
            "p.m.B.plain": ("quick", "waits"), "p.m.B.slow": ("quick", "waits"),
            "p.m.B.own": ("quick", "busy")})

    def test_a_mark_with_a_mistake_is_refused(self):
        with self.assertRaises(SystemExit):
            self.cases_of("@mark(tier='al')\nclass A(unittest.TestCase):\n  def test_a(_): pass")
        for number, text in enumerate(["// Tier: all\nTEST(A, b)", "// Tier: all.\n\nTEST(A, b)",
                                       "// Load: busy. Tier: all.\nTEST(A, b)"]):
            with self.subTest(text), self.assertRaises(SystemExit):
                discovery.marks_in(self.folder / self.write(f"{number}.cpp", text))

    def test_a_mark_stands_above_a_case_or_an_instantiation(self):
        source = self.write("a.cpp", "// Tier: all. Load: waits.\nTEST_F(A,\n  b) {}\nTEST(A, c) {}"
                                     "\n// Load: busy.\nINSTANTIATE_TEST_SUITE_P(Few, D, values);")
        self.assertEqual(discovery.marks_in(self.folder / source),
                         {"A.b": ("all", "waits"), "Few/D": ("", "busy")})
