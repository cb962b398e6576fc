# SPDX-License-Identifier: Apache-2.0
"""A newcomer's first files and command lines work, or get an answer that says what to write."""
import json
import os
from unittest import mock

from kit import FAIL, PASS, ROOT, UNKNOWN, USAGE, Case, mark, needs_namespaces

OWN = "squall-node"
TOY = ROOT / "tests/servers/toy"


@mark(tier="all")
class Hints(Case):
    @mark(tier="default")
    def test_an_unknown_flag_names_the_one_that_was_meant(self):
        for words, hint in {"soak --duration 1h": "--for or --length",
                            "run x --duration=1s": "mean --time-limit",
                            "logs --since 1s --until 2s": "mean --from.* mean --to",
                            "logs --colums": "mean --columns",
                            "run x -j4": "mean --jobs",
                            "run x --nodes 5": "--set cluster.nodes=",
                            "--simulate run x": "write 'squall run --simulate'",
                            "run x --shard 1/2": "belongs to soak",
                            "run x --zzz": "lists the options"}.items():
            self.squall(USAGE, *words.split(), says=hint)

    def test_an_unknown_key_names_the_one_that_was_meant(self):
        for step, hint in {"{fault: pause, target: n1, for: 1s}": "mean 'duration'",
                           "{fault: kill, target: n1, duration: 1s}": "mean 'restart_after'",
                           "{fault: kill, target: random}": "mean 'one'",
                           "{fault: kill, target: n1, at: 2s}": "put 'sleep: 2s' before",
                           "{fault: clock, target: n1, jump: +5s}": "write 5s",
                           "{wait_for: {leader: one}, timeout: 1s}": "inside 'wait_for'",
                           "get: {key: x, expect: 1}": "mean 'value'",
                           "get: {key: x, zzz: 1}": "the keys are key, value"}.items():
            self.squall(USAGE, "validate", self.scenario(OWN, step), says=hint)

    def test_the_example_for_a_wrong_shape_is_valid(self):
        for step, example in {"wait_for: leader": "wait_for: {leader: stable}",
                              "wait_for: converged": "wait_for: {converged: true}",
                              "repeat: 3": "repeat: {times: 3, steps: [{sleep: 1s}]}",
                              "sleep: 1s-3s": "sleep: {min: 1s, max: 3s}",
                              "kill: leader": "{fault: kill, target: leader}",
                              "heal": "heal: all"}.items():
            self.assertIn(example, self.squall(USAGE, "validate", self.scenario(OWN, step)))
            self.squall(PASS, "validate", self.scenario(OWN, example))
        kind = self.kind(speaks="ip", command=["db"], driver=["driver"], ready=2379)
        self.squall(USAGE, "validate", kind, says="ready: {port: 2379}")

    def test_the_kept_scenario_has_a_rare_loss_as_it_was_given(self):
        steps = "{fault: loss, percent: 0.1%, may_not_match: true}, sleep: 500ms"
        rest = "workload: {}\nthresholds: {latency: ['p(0.5%) < 1s']}"
        for file in (self.scenario(OWN, steps, rest), "runs/latest/scenario.yaml"):
            self.squall(PASS, "run", "--simulate", file, says=r" 0\.1% lost")

    def test_a_surprising_meaning_gets_a_warning(self):
        pause = "{fault: pause, id: a, target: n1}, "
        kill = "{fault: kill, target: n1}, "
        limit = "workload: {}\nthresholds: {availability_gap: [max < 3s]}\n"
        for parts, warning in {(OWN, pause + "heal: [a]"): "'heal: a'",
                               (OWN, pause + "heal: {nodes: [a]}"): "",
                               (OWN, pause + "restart: all"): "fault: kill, target: all",
                               (OWN, kill + "restart: all"): "",
                               (OWN, kill + "restart: all, restart: all"): "fault: kill",
                               (OWN, f"repeat: {{times: 2, steps: [restart: all, {kill}]}}"): "",
                               ("etcd", "sleep: 1s", limit): ""}.items():
            self.squall(PASS, "validate", self.scenario(*parts),
                        says=f"warning: .*{warning}" if warning else "^ok(?!.*warning)")
        self.squall(PASS, "run", "--simulate", self.scenario(OWN, "restart: all"), says="warning")
        self.assertNotIn("warning:", self.squall(PASS, "validate", ROOT / "scenarios/disk"))

    def test_a_long_line_is_read_with_its_columns(self):
        # Counting each column from the start of the line would outlast the timeout of the test.
        text = json.dumps({"version": 1, "name": "é", "tags": ["a"] * 100_000, "steps": 7},
                          ensure_ascii=False)
        self.squall(USAGE, "validate", self.write("s.yaml", text), says=f":1:{len(text) - 1}: ")

    def test_a_list_of_known_failures_is_not_cut(self):
        known = self.write("known.txt", "panic: word\n" * 100_000)
        self.squall(USAGE, "run", "x", "--known-file", known, says="larger than 1 MiB")


@needs_namespaces
class Servers(Case):
    def toy(self, more):
        text = (TOY / "toy.yaml").read_text().replace("{here}", str(TOY))
        return self.write("kind.yaml", f"{text}{more}\n")

    @mark(tier="all")
    def test_a_note_is_only_about_a_fault_that_has_begun(self):
        kind = self.toy("caveats: {partition: Early., pause: Late., one_way_partition: Late.}")
        steps = ("{fault: partition, isolate: follower}, heal: all, get: {key: x, value: no}, "
                 "{fault: pause, target: n1}, {fault: partition, isolate: n1, direction: to}")
        output = self.squall(FAIL, "run", "--simulate", self.scenario(kind, steps, ""),
                             says="Early")
        self.assertNotIn("Late.", output)
        self.assertFalse(output.endswith("..."), output)
        self.assertNotIn("log_matching", self.squall(FAIL, "check", says=r"n/a \d+ checks"))

    def test_a_tool_comes_from_the_users_path_or_its_scenario_does_not_pass(self):
        steps = "run: {command: [my-tool]}, run: {command: [sh, -c, 'exec my-tool']}"
        scenario = self.scenario(self.toy("inherits: []"), steps, "")
        self.squall(UNKNOWN, "run", "--simulate", scenario, ROOT / "scenarios/first_light.yaml",
                    says="my-tool")
        (self.folder / self.write("my-tool", "#!/bin/sh\n")).chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{os.environ['PATH']}:{self.folder}"):
            self.squall(PASS, "run", "--simulate", scenario)
