# SPDX-License-Identifier: Apache-2.0
"""Failures by their rules: ids, groups, known failures, and the options of a soak around them."""
import json
import os
import pathlib
import re
import select
import shlex
import signal
import subprocess

from ci_test import REPORTS, SOAK, WRONG, SoakCase
from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, UNKNOWN, USAGE, mark, needs_namespaces

UNMET = "expectations.unmet"
STALE = ROOT / "tests/scenarios/must_fail/lease_on_a_late_clock.yaml"
ALONE = "scenario: {cluster: {nodes: 1}, workload: {clients: 1, rate: 20}}"

# A register on one node. CHOICE is a digit that its seed decides.
REGISTER = """
import json, os, sys
CHOICE, values = int(os.environ.get("SQUALL_SEED", 0)) % 10, {}
def act():
    ACT
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if count == 5:
        act()
    if body["type"] == "write":
        values[body["key"]] = body["value"]
    if body["type"] == "read":
        reply["value"] = values.get(body["key"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""


class RulesCase(SoakCase):
    def events(self, exit_code, *arguments):
        done = subprocess.run([SQUALL, *map(str, arguments), "--json"], cwd=self.folder, text=True,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, exit_code, done.stderr)
        return list(map(json.loads, done.stdout.splitlines()))

    def register(self, act):
        """The grammar and the kind for a program that does this at its fifth request."""
        self.write("node.py", REGISTER.replace("ACT", act))
        kind = self.kind(speaks="maelstrom", command=["/usr/bin/python3", "{here}/node.py"],
                         operations=["read", "put"], ignores=["all"], time_scale=1)
        return [self.grammar("sleep: 1s", rest=ALONE), "--kind", kind]


class Ids(RulesCase):
    @mark(tier="all")
    def test_the_reference_has_exactly_the_ids_of_the_checks(self):
        page = (ROOT / "docs/reference/rules.md").read_text()
        listed = re.findall(r"(?m)^\| `(.*?)` \| \S", page)
        self.assertGreater(len(listed), 100)
        self.assertEqual(re.findall(r"(?m)^  (\S+)$", self.lines("explain", "rules")), listed)

    def test_a_failure_names_its_rule_and_explain_knows_it(self):
        self.squall(FAIL, "run", "--simulate", STALE, says="fail no_stale_read.old_state, at")
        result = self.events(FAIL, "run", "--simulate", STALE)[-1]
        self.assertEqual((result["rule"], result["known"]), ("no_stale_read.old_state", False))
        self.squall(PASS, "explain", result["rule"], says="check no_stale_read .* sees every one")
        self.squall(USAGE, "explain", "no_crash.hang", says="did you mean 'no_crash.hung'")


@needs_namespaces
class Crashes(RulesCase):
    TWO = "raise [KeyError(f'slot {CHOICE}'), OSError(f'no owner of n{CHOICE}')][CHOICE % 2]"

    def test_two_panics_are_two_groups_and_a_known_one_hides_no_other(self):
        soak = [*SOAK, *self.register(self.TWO), "--seeds", 6, *REPORTS]
        self.squall(FAIL, *soak, "--keep-going", "--known-panic", "slot 3",
                    says=r"6 failed \(\d known\).* known no_crash .* KeyError: 'slot N', at "
                         r"node.py:5 .* fail no_crash .* OSError: no owner of N, at node.py:5")
        self.assertEqual(re.findall(r"### (\w+)", self.markdown()), ["FAIL", "KNOWN"])
        self.assertEqual(set(self.cases().values()), {"failure", "skipped"})
        self.write("known.txt", "panic: slot 3\npanic: no owner\n")
        self.squall(PASS, "merge", "runs", "--known-file", "known.txt", says=r"\(6 known\)")
        self.squall(FAIL, "merge", "runs")

    @mark(tier="all", load="waits")
    def test_a_crash_of_the_host_accuses_no_program(self):
        ready = self.folder / "ready"
        os.mkfifo(ready)
        reader = os.open(ready, os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        kind = self.register(f"open({str(ready)!r}, 'w').close()")[-1]
        command = [SQUALL, "run", self.scenario(kind, "sleep: 20s", cluster="nodes: 1")]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as run:
            self.assertTrue(select.select([reader], [], [], 30)[0])
            children = pathlib.Path(f"/proc/{run.pid}/task/{run.pid}/children").read_text().split()
            host, = (pid for pid in children
                     if pathlib.Path(f"/proc/{pid}/comm").read_text() == "squall-node\n")
            os.kill(int(host), signal.SIGSEGV)
        self.assertEqual(run.returncode, HARNESS_ERROR)
        folder, = (self.folder / "runs/s").iterdir()
        self.squall(2, "check", folder, says="own host ended with")


@mark(tier="all")
class Known(RulesCase):
    def test_it_is_counted_but_neither_stops_the_soak_nor_is_shrunk(self):
        soak = ["soak", "--simulate", "--jobs", 1, self.grammar(WRONG), "--seeds", 3]
        *seeds, summary = self.events(PASS, *soak, "--known", UNMET, *REPORTS)
        self.assertEqual([(s["verdict"], s["rule"], s["known"]) for s in seeds],
                         [("fail", UNMET, True)] * 3)
        self.assertEqual((summary["failed"], summary["known"]), (3, 3))
        self.assertEqual(list(self.cases().values()), ["skipped"] * 3)
        self.assertRegex(self.markdown(), "(?s)soak: PASS.*### KNOWN expectations in 3 seeds")
        self.assertFalse(list(self.folder.glob("runs/soak/*/shrunk.yaml")))
        self.squall(FAIL, *soak, "--resume", "--no-shrink")

    def test_a_run_is_known_only_with_all_of_its_rules(self):
        run = ["run", "--simulate", STALE]
        first, *others = self.events(FAIL, *run)[-1]["rules"]
        self.squall(FAIL, *run, "--known", first, says=f"not known: {others[0]}")
        known = [word for rule in (first, *others) for word in ("--known", rule.split(".")[0])]
        self.squall(USAGE, *run, *known, says="is a check; name one of its rules")

    def test_a_suite_shows_it_and_names_an_entry_without_a_match(self):
        scenario = self.scenario("squall-node", WRONG)
        known = ["--known", f"{UNMET},no_crash.hung"]
        self.squall(PASS, "run", "--simulate", scenario, *known, says="This failure is known")
        self.squall(PASS, "run", "--simulate", scenario, "--repeat", 2, *known, *REPORTS[:2],
                    says="0 of 2 passed, 2 known failures.*matched the known rule 'no_crash.hung'")
        self.assertEqual(list(self.cases().values()), ["skipped"] * 2)

    @mark(tier="default")
    def test_mistakes_are_refused(self):
        for option, value, says in (("--known", "no_crash.crashd", "mean 'no_crash.crashed'"),
                                    ("--known", "", "no rule has the id ''"),
                                    ("--known-panic", "", "needs a word"),
                                    ("--known-file", "none", "cannot read"),
                                    ("--known-file", self.write("k", "\nx\n"), "k, line 2")):
            self.squall(USAGE, *SOAK, "--seeds", 1, option, value, says=says)


class SlowSeeds(RulesCase):
    @mark(tier="all")
    def test_it_is_named_holds_nothing_back_and_ends_unfinished(self):
        rest = "scenario: {cluster: {nodes: 1}, workload: {}, time_limit: 24h}"
        # Which motif a seed draws is learnt from a quick grammar of the same form.
        verdicts = "".join(seed["verdict"][0] for seed in self.soaked(
            *SOAK, self.grammar(WRONG, "sleep: 1ms", rest=rest), "--seeds", 12, "--keep-going"))
        slow = verdicts.index("pf") + 1
        done = subprocess.run(
            [SQUALL, "soak", "--simulate", self.grammar(WRONG, "sleep: 10h", rest=rest), "--json",
             *f"--seed {slow} --seeds 2 --jobs 2 --for 2s --grace 1s --known {UNMET}".split()],
            cwd=self.folder, text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, UNKNOWN, done.stderr)
        *seeds, summary = map(json.loads, done.stdout.splitlines())
        self.assertEqual([(seed["seed"], seed["check"]) for seed in seeds],
                         [(slow + 1, "expectations"), (slow, "unfinished")])
        self.assertEqual((summary["seeds"], summary["unfinished"], summary["passed"]), (2, 1, 0))
        self.assertRegex(done.stderr, f"(?s)slow: seed {slow} .*--seed {slow} --seeds 1")


class Repetition(RulesCase):
    @mark(tier="all")
    @needs_namespaces
    def test_an_equal_history_without_the_failure_does_not_reproduce(self):
        once = self.folder / "crashed"
        act = (f"first = not os.path.exists({str(once)!r}); open({str(once)!r}, 'w').close(); "
               "sys.exit('a hole' if first else 'no owner')")
        self.squall(FAIL, "soak", "--simulate", "--jobs", 1, *self.register(act), "--seeds", 1,
                    "--confirm", 0, "--shrink-for", "20s",
                    says="does not reproduce: a second run had the same history")

    def test_confirm_tells_another_failure_from_the_old_one(self):
        scenario = self.folder / self.scenario("squall-node", WRONG)
        result = self.events(FAIL, "run", "--simulate", scenario)[-1]
        steps = scenario.read_text()
        for old, says in ((f"{UNMET}: {result['detail']}", "The failure is still there"),
                          ("no_crash.hung", "This is another failure: expectations.unmet")):
            scenario.write_text(f"# Signature: {old}\n{steps}")
            self.squall(FAIL, "confirm", "--simulate", "--failed", "1/1", scenario, says=says)

    @mark(tier="all")
    def test_the_printed_command_says_whether_disk_faults_are_drawn(self):
        grammar = self.grammar("{fault: slow_disk, target: n1, latency: 1ms}", "sleep: 1ms",
                               rest=f"scenario: {{cluster: {{nodes: 1}}}}\nlast: [{WRONG}]")
        output = self.squall(FAIL, *SOAK, grammar, "--seeds", 4, "--keep-going", "--keep", "always",
                             "--disk-faults", "no")
        again = re.search(r" (soak g.yaml .*?--seeds 1)", output)[1]
        self.assertIn("--disk-faults no", again)
        self.squall(FAIL, *shlex.split(again), "--no-shrink")
        for scenario in self.folder.glob("runs/soak/*/scenario.yaml"):
            self.assertNotIn("slow_disk", scenario.read_text())


@mark(tier="all")
class Flags(RulesCase):
    def test_an_option_is_not_the_value_of_another(self):
        for words in ("soak --markdown --keep-going", "soak --out --seeds=1", "soak --kind --json",
                      "run x --junit --quiet", "run x --filter --simulate", "run x --out -",
                      "merge x --coverage --jsn", "report --out --json"):
            self.squall(USAGE, *words.split(), says="its value is missing")
        self.assertEqual(os.listdir(self.folder), [])

    def test_a_dash_is_the_standard_output(self):
        self.squall(PASS, *SOAK, self.grammar("sleep: 1ms"), "--seeds", 1, "--markdown", "-",
                    says="## squall soak: PASS")
        self.assertFalse((self.folder / "-").exists())

    @mark(tier="default")
    def test_the_hint_for_a_time_is_in_seconds(self):
        for words in ("soak --for", "soak --shrink-for", "run x --time-limit"):
            self.squall(USAGE, *words.split(), 600, says="needs a unit: 600s")

    def test_a_report_may_go_into_the_folder_of_the_runs(self):
        reports = ["a/runs/soak/j.xml", "a/m.md", "a/runs/c.json", "b/j.xml"]
        self.squall(PASS, *SOAK, self.grammar("sleep: 1ms"), "--seeds", 1, "--out", "a/runs",
                    "--junit", reports[0], "--markdown", reports[1], "--coverage", reports[2])
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node"), "--out", "b/",
                    "--junit", reports[3])
        for report in reports:
            self.assertTrue((self.folder / report).read_text(), report)
