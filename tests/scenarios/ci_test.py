# SPDX-License-Identifier: Apache-2.0
"""A soak in continuous integration: its reports, its options, and the workflow of the manual."""
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import tarfile
import unittest
import unittest.mock
from xml.etree import ElementTree

import yaml

from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, USAGE, Case, mark, needs_namespaces

SOAK = ["soak", "--simulate", "--jobs", "1", "--no-shrink"]
REPORTS = ["--junit", "soak.xml", "--markdown", "soak.md"]
WRONG = "{expect: {leader: two}}"


class SoakCase(Case):
    def grammar(self, *motifs, name="g", rest=""):
        steps = "".join(f"  m{i}: {{steps: [{motif}]}}\n" for i, motif in enumerate(motifs))
        return self.write("g.yaml", f"grammar: {json.dumps(name)}\nmotif_count: 1\n{rest}\n"
                                    f"motifs:\n{steps}")

    def cases(self):
        """The name of each test case, and the element that says why it did not pass."""
        return {case.get("name"): case[0].tag if len(case) else None
                for case in ElementTree.parse(self.folder / "soak.xml").iter("testcase")}

    def markdown(self):
        return (self.folder / "soak.md").read_text()

    def soaked(self, *arguments):
        done = subprocess.run([SQUALL, *map(str, arguments), "--json"], cwd=self.folder, text=True,
                              capture_output=True, check=False)
        return [line for line in map(json.loads, done.stdout.splitlines())
                if line["event"] == "soaked"]


class Reports(SoakCase):
    @mark(tier="all")
    def test_each_seed_is_a_case_and_earlier_ones_share_a_case(self):
        soak = [*SOAK, self.grammar("sleep: 1ms", rest="scenario: {workload: {}}"), *REPORTS]
        self.squall(PASS, *soak, "--seeds", 2, "--details", says="seeds by workload: register 2")
        self.assertEqual(self.cases(), {"soak, seed 1": None, "soak, seed 2": None})
        self.squall(PASS, *soak, "--seeds", 3, "--resume")
        self.assertEqual(self.cases(), {"soak, seed 3": None, "2 seeds passed": None})
        self.assertRegex(self.markdown(), r"(?s)^## squall soak: PASS\n.* 3 passed.*register 3")

    def test_merge_reports_failures_and_a_missing_shard(self):
        self.squall(FAIL, *SOAK, self.grammar(WRONG), "--keep-going", "--seeds", 4, "--shard=1/2")
        self.squall(FAIL, "merge", "runs", *REPORTS)
        self.assertEqual(list(self.cases().values()), ["failure", "skipped"])
        self.assertRegex(self.markdown(), r"(?s)FAIL\n.*unfinished: shard 2.*2 seeds.*seeds: 1 3")

    @mark(tier="all")
    def test_a_harness_error_is_an_error(self):
        self.squall(HARNESS_ERROR, *SOAK, *REPORTS, "--out", self.write("file", ""))
        self.assertEqual(self.cases(), {"the soak as a whole": "error"})
        self.assertIn("squall soak: HARNESS ERROR", self.markdown())

    @mark(tier="all", load="waits")
    def test_a_signal_leaves_both_reports(self):
        self.write("soak.md", "of an earlier soak")
        command = [SQUALL, *SOAK, self.grammar("sleep: 1ms"), *REPORTS, "--json"]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL) as soak:
            soak.stdout.readline()
            self.assertEqual(self.markdown(), "")
            soak.terminate()
            soak.stdout.read()
        self.assertEqual(soak.returncode, 128 + signal.SIGTERM)
        self.assertIsNone(self.cases()["soak, seed 1"])
        self.assertEqual(self.cases()["the soak as a whole"], "skipped")
        self.assertIn("squall soak: INTERRUPTED", self.markdown())

    def test_the_texts_of_users_stay_text(self):
        text = "<b>EVIL & ]]> [x](y) \x1b\n```\n# EVIL\n````"
        self.squall(FAIL, *SOAK, self.grammar(WRONG, name=text), *REPORTS, "--out", text)
        failure = ElementTree.parse(self.folder / "soak.xml").find(".//failure")
        self.assertIn("<b>EVIL & ]]>", failure.text)
        outside_blocks = re.sub(r"(?ms)^(`{3,})text$.*?^ {0,3}\1`*$", "", self.markdown())
        self.assertIn("EVIL", self.markdown())
        self.assertNotRegex(outside_blocks, "EVIL|`|\x1b")

    @mark(tier="all")
    def test_wrong_paths_show_before_the_first_seed(self):
        grammar = self.grammar("sleep: 1ms")
        self.squall(USAGE, *SOAK, "--markdown", grammar, says="it is a grammar")
        self.squall(HARNESS_ERROR, *SOAK, "--junit", "no/such.xml", says="^--junit: cannot write")
        self.squall(USAGE, *SOAK, "--junit", "x", "--markdown", "./x", says="the same file")

    def test_the_summary_of_a_step_keeps_its_earlier_text(self):
        self.write("soak.md", "steps: of another command\n")
        with unittest.mock.patch.dict(os.environ, GITHUB_STEP_SUMMARY=f"{self.folder}/soak.md"):
            self.squall(PASS, *SOAK, self.grammar("sleep: 1ms"), "--seeds", 1, *REPORTS)
        self.assertRegex(self.markdown(), "^steps: of another command\n+## squall soak: PASS")


class LeftOut(SoakCase):
    @mark(tier="all")
    def test_no_step_has_the_fault_and_the_printed_command_remembers_that(self):
        grammar = self.grammar(
            "{fault: {one_of: [kill, power_loss]}, target: n1}", "{fault: pause, target: n1}",
            "repeat: {times: 2, steps: [{fault: pause, target: n2}]}", "{fault: restart_all}",
            rest="first: [{fault: pause, id: nap, target: n3}, {heal: nap}]\n"
                 f"last: [{WRONG}]")
        output = self.squall(FAIL, *SOAK, grammar, "--without", "power_loss,terminate", "--without",
                             "pause", "--seeds", 6, "--keep-going", "--keep", "always",
                             says="--without pause,power_loss,terminate --seed 1 ")
        scenarios = [file.read_text() for file in self.folder.glob("runs/soak/*/scenario.yaml")]
        self.assertEqual(re.findall(r"fault: (\w+)", "".join(scenarios)), ["kill"] * 6, output)

    def test_mistakes_are_refused(self):
        for options, says in (("--without powerloss", "did you mean 'power_loss'"),
                              ("--without kill --faults kill", "both --faults and --without"),
                              ("--workload sets", "did you mean 'set'"),
                              ("--workload locks", "does not list 'locks'")):
            self.squall(USAGE, *SOAK, *options.split(), says=says)
        grammar = self.grammar("{fault: kill, target: n1}", "sleep: 1ms")
        self.squall(USAGE, *SOAK, grammar, "--without", "kill", says="leaves no fault")


class Signatures(SoakCase):
    def test_one_rule_is_one_group_whatever_the_faults(self):
        grammar = self.grammar(
            "{fault: power_loss, target: n1}", "{fault: kill, target: n1}",
            "{fault: slow, target: n2, per_event: 1ms}, {fault: power_loss, target: n1}",
            rest="last: [{wait_for: {leader: one}}, {expect: {leader: none}}]")
        soak = ["soak", "--simulate", grammar, "--seeds", 8, "--keep-going"]
        seeds = self.soaked(*soak, "--shrink-for", "1ms", "--confirm", 0)
        self.assertEqual({tuple(seed["faults_before"]) for seed in seeds},
                         {("power_loss",), ("power_loss", "slow"), ("kill",)})
        signature, = {seed["signatures"][0] for seed in seeds}
        self.assertRegex(signature, r"^expectations\.unmet: [^\[]*$")
        shrunk, = self.folder.glob("runs/soak/*/shrunk.yaml")
        self.assertIn(f"# Signature: {signature}\n", shrunk.read_text())


@mark(tier="all", load="waits")
class RealTime(SoakCase):
    SMALL = "scenario: {cluster: {nodes: 1}}"

    def test_every_failure_keeps_its_logs(self):
        self.squall(FAIL, "soak", self.grammar(WRONG, rest=self.SMALL), "--seeds", 5, "--jobs", 2,
                    "--keep-going", "--no-shrink")
        self.assertEqual(len(list(self.folder.glob("runs/soak/*/nodes/n1.jsonl"))), 5)

    def test_a_failure_stops_the_seeds_that_still_run(self):
        # Which motif a seed draws is learnt from the simulator.
        grammar = self.grammar(WRONG, "sleep: 1h", rest=self.SMALL)
        quick = self.write("quick.yaml", (self.folder / grammar).read_text().replace("1h", "1ms"))
        verdicts = "".join(seed["verdict"][0] for seed in self.soaked(
            *SOAK, quick, "--seeds", 12, "--keep-going", "--keep", "never"))
        self.squall(FAIL, "soak", grammar, "--seed", verdicts.index("fp") + 1, "--seeds", 2,
                    "--jobs", 2, "--no-shrink", says="1 seed in")
        self.assertEqual(len(list(self.folder.glob("runs/soak/*"))), 1)


@unittest.skipUnless(shutil.which("jq"), "needs the program jq")
class WorkflowCase(SoakCase):
    """Stand-ins take the place of sudo, cpack and the scripts that build squall."""

    def setUp(self):
        super().setUp()
        text, = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/ci.md").read_text())
        self.job = yaml.safe_load(text)["jobs"]["soak"]
        git = ["git", "-C", self.folder / "squall", "-c", "user.name=t", "-c", "user.email=t@t"]
        self.program("bin/sudo", 'echo "$*" >>sudo.log')
        self.program("bin/cpack", 'mkdir "$4" && touch "$4/squall.deb"')
        (self.folder / "squall").mkdir()
        self.program("squall/.ci/toolchain", "true")
        subprocess.run([*git, "init", "--quiet"], check=True)
        subprocess.run([*git, "commit", "--quiet", "--allow-empty", "-m", "t"], check=True)

    def program(self, name, script):
        (self.folder / name).parent.mkdir(exist_ok=True)
        self.write(name, f"#!/bin/sh\n{script}\n")
        (self.folder / name).chmod(0o755)

    def play(self, soak_options, **variables):
        """Returns the names of the steps that failed, and the files that would be uploaded."""
        self.program("squall/squall", '[ "$1" = --version ]')
        self.program("bin/squall", f'[ "$1" != soak ] || set -- "$@" {soak_options}\n'
                                   f'exec {shlex.quote(SQUALL)} "$@"')
        environment = {**os.environ, **self.job["env"], **variables, "GITHUB_ACTIONS": "true",
                       "PATH": f"{self.folder}/bin:{os.environ['PATH']}", "GITHUB_RUN_NUMBER": "7",
                       "GITHUB_OUTPUT": str(self.folder / self.write("output", "")),
                       "GITHUB_STEP_SUMMARY": str(self.folder / self.write("soak.md", ""))}
        failed, uploaded = [], []
        for step in self.job["steps"]:
            if not {"always()": True, "failure()": failed}.get(step.get("if"), not failed):
                continue
            if "upload-artifact" in step.get("uses", ""):
                uploaded.append(step["with"]["path"])
                self.assertTrue((self.folder / uploaded[-1]).stat().st_size)
            if "run" in step and subprocess.call(["bash", "-e", "-c", step["run"]], cwd=self.folder,
                                                 env=environment) != 0:
                failed.append(step["name"])
        return failed, uploaded


class Workflow(WorkflowCase):
    def simulate(self, steps, options="", kind="squall-node"):
        return self.play(f"--simulate --seeds 2 {self.grammar(steps)} {options}", KIND=kind)

    @mark(tier="all")
    def test_a_soak_that_passes(self):
        self.assertEqual(self.simulate("sleep: 1ms"), ([], ["soak.xml"]))
        self.assertIn("soak, seed 7000001", self.cases())
        self.assertIn("squall soak: PASS", self.markdown())
        self.assertRegex((self.folder / "output").read_text(), r"^commit=[0-9a-f]{40,}\n$")
        sysctl, _, install = (self.folder / "sudo.log").read_text().splitlines()
        self.assertIn(f"`sudo {sysctl}`", (ROOT / "docs/install.md").read_text())
        self.assertEqual(install, "apt-get install -y ./squall-package/squall.deb etcd-server")

    def test_a_soak_that_fails(self):
        self.assertEqual(self.simulate(WRONG), (["Soak"], ["soak.xml", "failed-runs.tar.gz"]))
        with tarfile.open(self.folder / "failed-runs.tar.gz") as runs:
            self.assertEqual(sum(name.endswith("/report.html") for name in runs.getnames()), 2)

    @mark(tier="all")
    def test_a_soak_that_judges_nothing_fails_the_job(self):
        kind = self.kind(speaks="log", library="builtin")
        self.assertEqual(self.simulate("sleep: 1ms", "--checks conformance", kind)[0], ["Soak"])
        self.assertIn("squall soak: UNKNOWN", self.markdown())


@needs_namespaces
class WorkflowWithEtcd(WorkflowCase):
    @mark(tier="all", load="busy")
    def test_the_soak_judges_a_seed(self):
        failed, _ = self.play("--jobs 1", SOAK_FOR="1s")
        self.assertLessEqual(set(failed), {"Soak"})  # etcd has bugs, and the machine may be busy
        self.assertIn("soak, seed 7000000", self.cases())
