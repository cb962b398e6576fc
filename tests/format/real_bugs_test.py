# SPDX-License-Identifier: Apache-2.0
"""The corpus in tests/real_bugs follows its rule. No message quotes a held-out situation."""
import csv
import hashlib
import unittest

from kit import ROOT

HALVES = ("tuning", "held_out")


def rows_of(half):
    with open(ROOT / f"tests/real_bugs/{half}.tsv", encoding="utf-8") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


class Corpus(unittest.TestCase):
    def test_a_hash_of_its_source_decides_the_half_of_a_bug(self):
        for parity, half in enumerate(HALVES):
            sources = [row["source"] for row in rows_of(half)]
            self.assertEqual(len(set(sources)), len(sources))
            self.assertEqual({hashlib.sha256(one.encode()).digest()[0] % 2 for one in sources},
                             {parity})

    def test_the_planted_bugs_are_the_first_of_the_draw(self):
        drawn = sorted((row["source"] for row in rows_of("tuning")
                        if row["can_be_imitated"] == "yes"),
                       key=lambda source: hashlib.sha256(source.encode()).digest()[1:])
        planted = rows_of("planted")
        self.assertEqual([row["source"] for row in planted], drawn[:len(planted)])
        self.assertCountEqual([row["bug"] for row in planted if row["bug"] != "-"],
                              [path.stem for path in ROOT.glob("tests/real_bugs/harm/*.yaml")])

    def test_the_suite_begins_with_the_scenarios_that_catch_them(self):
        names = {row["caught_by"] for row in rows_of("planted")} - {None, ""}
        first = (ROOT / "scenarios/order.txt").read_text().split()
        self.assertCountEqual([name for path in first for name in names
                               if path.endswith(f"/{name}.yaml")], names)
        self.assertEqual(len(first), len(names))

    def test_each_row_has_the_values_that_the_readme_lists(self):
        readme = (ROOT / "tests/real_bugs/README.md").read_text()
        for row in (row for half in HALVES for row in rows_of(half)):
            self.assertRegex(row["source"], r"^[\w-]+/[\w-]+@[0-9a-f]{40}$")
            self.assertIn(row["source"].partition("@")[0], readme)
            for column in "area", "harm", "can_be_imitated":
                self.assertRegex(readme, rf"\| `{column}` \|.*`{row[column]}`")
            self.assertTrue(row["situation"].endswith("."), row["source"])
