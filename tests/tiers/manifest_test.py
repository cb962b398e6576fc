# SPDX-License-Identifier: Apache-2.0
"""The manifest covers the tests of this build, and its tools lose none."""
import pathlib
import platform
import subprocess
import unittest

import ctest_file
import discovery
import manifest
import recording
from kit import ROOT, SQUALL, Case

BUDGETS = {"quick": 10, "default": 20, "all": 100}


def row(name, seconds=1, tier="quick", load="computes", cases=1, area="raft"):
    return {name: manifest.Row(area, tier, load, cases, seconds, name)}


def gtest(case):
    return discovery.Test(f"p.{case}", "", ["p"], [], gtest_case=case)


class ThisBuild(unittest.TestCase):
    @unittest.skipUnless(platform.machine() == "x86_64", "the costs are those of x86-64")
    def test_each_test_has_a_recorded_cost(self):
        tests = list(discovery.tests_of(pathlib.Path(SQUALL).parents[1]))
        self.assertEqual(len({test.name for test in tests}), len(tests))
        self.assertEqual(list(recording.mismatches(tests, manifest.read())), [],
                         "run these tests, and then tests/tiers/record")


class Budgets(unittest.TestCase):
    def problems(self, rows):
        return len(list(manifest.problems(rows, BUDGETS, ROOT)))

    def test_a_tier_pays_for_the_smaller_ones(self):
        self.assertEqual(self.problems(row("a", 20) | row("b", 20, "default")), 0)
        self.assertEqual(self.problems(row("a", 20) | row("b", 21, "default")), 1)
        self.assertEqual(self.problems(row("a", 20) | row("b", 21, "all")), 0)

    def test_a_test_pays_for_the_cores_that_it_reserves(self):
        self.assertEqual(self.problems(row("a", 59, load="waits")), 0)
        self.assertEqual(self.problems(row("a", 11, load="alone")), 1)
        self.assertEqual(self.problems(row("a", 11, load="busy")), 1)

    def test_a_row_needs_a_folder_as_its_area_and_a_cost(self):
        self.assertEqual(self.problems(row("a", 0)), 1)
        self.assertEqual(self.problems(row("a", area="paxos")), 1)


class Recording(unittest.TestCase):
    def test_new_and_deleted_cases_are_noticed_and_recorded(self):
        rows = row("p.A") | row("p.A.long", 9, "all") | row("p.Gone")
        tests = [gtest(case) for case in ("A.old", "A.new", "A.long", "B.new")]
        self.assertEqual(len(list(recording.mismatches(tests, rows))), 3)
        self.assertEqual(recording.updated(tests, rows, {"p.A.old": 1, "p.A.new": 2, "p.B.new": 4}),
                         row("p.A", 3, cases=2) | row("p.A.long", 9, "all") | row("p.B", 4))

    def test_a_measured_cost_is_never_zero(self):
        self.assertEqual(recording.updated([gtest("A.a")], row("p.A", 0), {"p.A.a": 0.001}),
                         row("p.A", 0.01))
        skipped = recording.updated([gtest("B.a")], row("p.A"), {"p.B.a": None})
        self.assertEqual(skipped, row("p.B", 0))

    def test_noise_skips_and_partial_runs_change_no_cost(self):
        rows, tests = row("p.A", 10, cases=2), [gtest("A.a"), gtest("A.b")]
        for seconds in ({"p.A.a": 5, "p.A.b": 6}, {"p.A.a": 1, "p.A.b": None}, {"p.A.a": 1}):
            self.assertEqual(recording.updated(tests, rows, seconds), rows)


class Discovery(Case):
    def discover(self, kind, word):
        (self.folder / "tests/tiers").mkdir(parents=True, exist_ok=True)
        self.write("tests/tiers/declared.tsv", f"{kind}\tp\t{self.folder}\t{word}\tPROPERTIES\n")
        return list(discovery.tests_of(self.folder))

    def exit_codes(self, module):
        self.write("m_test.py", module)
        return {test.name: subprocess.run(test.command, cwd=test.folder, capture_output=True)
                .returncode for test in self.discover("python", "m_test")}

    def test_each_case_has_its_own_result_and_a_skipped_part_shows(self):
        self.assertEqual(self.exit_codes("""import unittest
class C(unittest.TestCase):
    def test_passes(self): pass
    def test_skips(self):
        with self.subTest(): self.skipTest("")
    def test_fails(self):
        self.test_skips()
        self.fail()
"""), {"p.m.C.passes": 0, "p.m.C.skips": 77, "p.m.C.fails": 1})

    def test_a_module_that_does_not_load_fails(self):
        self.assertEqual(self.exit_codes("import absent"), {"p": 1})

    def test_a_program_that_is_not_built_stays_in_its_smallest_tier(self):
        tests = self.discover("gtest", self.folder / "absent")
        rows = row("p.A", tier="all") | row("p.B", tier="default")
        self.assertEqual([ctest_file.row_for(test, rows).tier for test in tests], ["default"])
        self.assertEqual(recording.updated(tests, rows, {}), rows)

    def test_a_test_without_a_row_runs_by_default(self):
        self.assertEqual(ctest_file.row_for(gtest("B.a"), row("p.A", tier="all")).tier, "default")
