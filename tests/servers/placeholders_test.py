# SPDX-License-Identifier: Apache-2.0
"""A placeholder works in each text of a kind file."""
from kit import FAIL, PASS
from server_kit import ONLY_CRASHES, Operations


class Placeholders(Operations):
    def test_in_files_setup_and_the_texts_that_squall_waits_for(self):
        keys = {"speaks": "ip", "time_scale": 1, "ready": {"text": "{name} is up in {state}"},
                "environment": {"SIZE": "7"}, "thresholds": {"SIZE": [1]},
                "setup": [["test", "{SIZE}", "=", "7"]], "command": ["sh", "{config}/run"],
                "files": {"run": "cd {shared} && echo {name} is up in {state}; exec sleep 99"}}
        self.squall(PASS, "run", "--simulate",
                    self.scenario(self.kind(**keys), "sleep: 10ms", ONLY_CRASHES, "nodes: 1"))
        self.simulate(FAIL, self.kind(**keys, forbidden=[{"text": "{name} is"}]), "sleep: 10ms",
                      ONLY_CRASHES)
        self.assertEqual(list(self.checks("fail")), ["forbidden_output"])
