#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""An independent validator accepts the shipped scenarios by the schema, and rejects mistakes."""
import json
import pathlib
import unittest

import jsonschema
import yaml

from kit import mark

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCHEMA = json.loads((ROOT / "docs/scenario.schema.json").read_text())
VALIDATOR = jsonschema.Draft7Validator(SCHEMA)


def is_valid(step):
    return VALIDATOR.is_valid({"version": 1, "name": "x", "steps": [yaml.safe_load(step)]})


class Schema(unittest.TestCase):
    def test_is_a_schema(self):
        jsonschema.Draft7Validator.check_schema(SCHEMA)

    @mark(tier="all")
    def test_accepts_the_shipped_scenarios(self):
        files = {path: yaml.safe_load(path.read_text())
                 for folder in ["scenarios", "node/adapters", "docs/example"]
                 for path in ROOT.glob(folder + "/**/*.yaml") if path.parent.name != "traces"}
        self.assertGreater(len(files), 100)
        refused = [path.name for path, content in files.items() if not VALIDATOR.is_valid(content)]
        self.assertEqual(refused, [])

    def test_rejects_mistakes(self):
        self.assertTrue(is_valid("sleep: 1s"))
        for step in ["slep: 1s", "sleep: 1", "{sleep: 1s, heal: all}", "fault: loss",
                     "{fault: loss, percent: 101}", "expect: {leader: three}",
                     "serial: [{fault: kill, target: n1, percent: 5}]"]:
            self.assertFalse(is_valid(step), step)
        for file in ["{name: k, speaks: ip, comand: [a]}",
                     "{name: k, speaks: ip, ready: {prot: 1}}",
                     "{name: k, speaks: pi}", "{grammar: g, motives: {}}"]:
            self.assertFalse(VALIDATOR.is_valid(yaml.safe_load(file)), file)


if __name__ == "__main__":
    unittest.main()
