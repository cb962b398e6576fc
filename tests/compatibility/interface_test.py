# SPDX-License-Identifier: Apache-2.0
"""What was written against a release works with today's squall."""
import json
import os
import re
import subprocess

import interface
from interface import FAIL, PASS
from kit import mark, needs_namespaces
from stored import (EIGHTH, FIFTH, FOURTH, RELEASES, ROOT, SECOND, SEVENTH, SIXTH, SQUALL, THIRD,
                    Case)

COMPILE_C = [os.environ.get("CXX", "c++"), "-x", "c"]
CRASH = """version: 1
name: crash
workload: {rate: 100}
steps: [sleep: 200ms, {fault: kill, target: n1}, restart: n1, sleep: 200ms]
"""


def with_its_bases(grammar):
    text = grammar.read_text()
    bases = re.findall(r"(?m)^extends: (\w+)", text)
    return text + "".join(with_its_bases(grammar.with_stem(base)) for base in bases)


def layout_program(header):
    """A C program that prints the constants of the header, and the layout of its structs."""
    code = re.sub("//.*", "", header)
    values = sorted(set(re.findall(r"\bSQUALL_[A-Z_]+", code)) - {"SQUALL_KIND_H"})
    for struct, body in re.findall(r"struct (\w+) \{(.*?)\}", code, re.DOTALL):
        members = re.sub(r"\(\*(\w+)\)\(.*?\)", r"\1", body, flags=re.DOTALL)
        values.append(f"sizeof({struct})")
        values += [f"offsetof({struct}, {name})" for name in re.findall(r"(\w+)[,;]", members)]
    prints = "".join(f'printf("{value} %d\\n", (int){value});\n' for value in values)
    return f'#include <stdio.h>\n#include <squall_kind.h>\nint main(void) {{\n{prints}}}\n'


@mark(tier="all")
class CommandLine(Case):
    def test_the_shipped_scenarios_and_grammars_are_valid(self):
        seen = set()
        for release in RELEASES:
            # A grammar takes a second to validate, and most releases repeat those of the last.
            folder = self.folder / release / "scenarios"
            grammars = {with_its_bases(file): file for file in folder.glob("soak/*.yaml")}
            paths = [path for path in folder.iterdir()
                     if path.name != "soak" and path.suffix in ("", ".yaml")]
            paths += [grammars[text] for text in grammars.keys() - seen]
            seen.update(grammars)
            self.squall(PASS, "validate " + " ".join(str(self.name_of(path)) for path in paths))
        for grammar in (f"{SECOND}/scenarios/soak/default", f"{THIRD}/scenarios/soak/default",
                        f"{THIRD}/scenarios/soak/blackbox", f"{FOURTH}/scenarios/soak/default"):
            self.squall(PASS, f"soak --simulate --seeds 1 --length 2s {grammar}.yaml")

    def test_a_campaign_is_merged(self):
        for release in RELEASES[1:]:
            lines = self.squall(PASS, f"merge --json {release}/campaign").splitlines()
            self.assertEqual(json.loads(lines[-1])["seeds"], 4)

    def test_a_campaign_keeps_its_failures(self):
        (file,) = (self.folder / FOURTH / "failed_campaign").iterdir()
        (group,) = json.loads(file.read_text())["groups"]
        self.assertRegex(group["signature"], r"^set: Lost write .*\[after partition\]$")
        said = self.complaint(FAIL, f"merge {FOURTH}/failed_campaign")
        for part in ("0 passed, 3 failed", "1 2 3", "Lost write", group["run_again"]):
            self.assertIn(part, said)

    def test_every_rule_can_still_be_listed_as_known(self):
        for release in RELEASES[4:]:
            self.assertIn("set.lost_write", (self.folder / release / "known.txt").read_text())
            self.assertIn("3 failed (3 known)", self.complaint(
                PASS, f"merge --known-file {release}/known.txt {release}/failed_campaign"))


class Kinds(Case):
    releases = RELEASES[1:7]

    def test_a_kind_that_was_compiled_against_the_old_header_runs(self):
        kind = self.folder / SECOND / "kind"
        subprocess.run([*COMPILE_C, "-shared", "-fPIC", "single.c", "-o", "single.so"], cwd=kind,
                       check=True)
        (self.folder / "crash.yaml").write_text(CRASH)
        self.squall(PASS, f"run --simulate --kind {SECOND}/kind/single.yaml crash.yaml")

    @mark(tier="all")
    def test_the_kind_file_of_a_program_is_valid(self):
        (self.folder / "crash.yaml").write_text(
            f"{CRASH}cluster: {{nodes: 3, kind: {SECOND}/kind/raft.yaml}}\n")
        self.squall(PASS, "validate crash.yaml")

    @mark(tier="all")
    def test_the_kind_files_of_servers_are_valid(self):
        for kind in ("server/toy", "adapters/etcd", "adapters/nats", "adapters/ovsdb"):
            (self.folder / "crash.yaml").write_text(
                f"{CRASH}cluster: {{nodes: 3, kind: {THIRD}/{kind}.yaml}}\n")
            self.squall(PASS, "validate crash.yaml")

    def test_kind_files_keep_their_promises_and_options(self):
        shipped = [f"adapters/{name}/{name}.yaml" for name in
                   ("dqlite", "etcd", "nats", "ovsdb", "redis-sentinel", "zookeeper")]
        for kind in ("toy/toy.yaml", *shipped):
            self.squall(PASS, f"validate {FOURTH}/{kind} {FIFTH}/{kind} {SIXTH}/{kind}")
        seventh = [file for file in self.folder.glob(f"{SEVENTH}/adapters/*/*.yaml")
                   if file.parent.name != "traces"]  # which holds no kind
        self.assertEqual(len(seventh), 11)
        for file in (self.folder / SEVENTH / "toy/toy.yaml", *seventh):
            self.squall(PASS, f"validate {self.name_of(file)}")
        for kind, promise in [("toy/toy.yaml:PROMISE=snapshot_isolation", "snapshot_isolation"),
                              ("adapters/etcd/etcd.yaml:READS=serializable", "read_set"),
                              ("adapters/zookeeper/zookeeper.yaml", "at_most_once")]:
            self.assertRegex(self.squall(PASS, f"kinds {FOURTH}/{kind}"), f"promises .*{promise}")
        for kind in ("toy/toy.yaml:BROKER=yes", "adapters/nats/nats.yaml"):
            self.assertRegex(self.squall(PASS, f"kinds {SEVENTH}/{kind}"), "workloads .*queue")
        self.squall(PASS, f"validate --kind {SEVENTH}/toy/toy.yaml "
                          f"{SEVENTH}/queues/administration.yaml")

    @mark(tier="all")
    def test_the_header_keeps_its_constants_and_its_layout(self):
        old = self.folder / SECOND / "kind"
        (self.folder / "layout.c").write_text(layout_program((old / "squall_kind.h").read_text()))
        layouts = []
        for include in (old, ROOT / "node/kind"):
            subprocess.run([*COMPILE_C, "-I", include, "layout.c", "-o", "layout"],
                           cwd=self.folder, check=True)
            layouts.append(subprocess.check_output(self.folder / "layout", text=True))
        self.assertIn("offsetof(squall_host, allow_read)", layouts[0])
        self.assertEqual(*layouts)


@needs_namespaces
class Servers(Case):
    releases = [THIRD, SIXTH]

    @mark(tier="all", load="busy")
    def test_the_kind_file_and_the_driver_pass_each_step(self):
        steps = self.squall(PASS, f"kinds --verify {THIRD}/server/toy.yaml")
        self.assertIn("joins it again", steps)

    @mark(load="busy")
    def test_the_scenarios_keep_their_verdicts(self):
        self.squall(PASS, f"run {THIRD}/server/faults.yaml")
        self.assertIn("With SYNC=no", self.squall(FAIL, f"run {THIRD}/server/lost_write.yaml"))

    def run_again(self, name):
        """Returns the checks that pass."""
        words, exit_code = interface.SIXTH_RUNS[name]
        interface.output_of(SQUALL, self.folder / SIXTH, f"run --simulate {words}", exit_code)
        result = json.loads((self.folder / SIXTH / "runs/latest/result.json").read_text())
        return {check["name"] for check in result["checks"] if check["verdict"] == "pass"}

    def test_the_external_decoder_is_understood(self):
        self.assertIn("commit_safety", self.run_again("wire_external"))

    def test_the_test_template_keeps_its_verdicts(self):
        self.assertIn("tests", self.run_again("tests_passing"))
        self.assertNotIn("tests", self.run_again("tests_failing"))


@needs_namespaces
class OwnRafts(Case):
    """A kind file that rightly passed still passes, unedited, and still shows its server's bug."""

    releases = [EIGHTH]

    def keeps_its_verdict(self, name):
        """No check that passed may have stopped judging."""
        words, exit_code = interface.EIGHTH_RUNS[name]
        interface.output_of(SQUALL, self.folder / EIGHTH, f"run --simulate {words}", exit_code)
        stored, now = (json.loads((run / "result.json").read_text())["checks"] for run in
                       (self.run_of(EIGHTH, name), self.folder / EIGHTH / "runs/latest"))
        verdict = "pass" if exit_code == PASS else "fail"
        self.assertLessEqual(*({check["name"] for check in checks if check["verdict"] == verdict}
                               for checks in (stored, now)))

    @mark(tier="all")
    def test_the_example(self):
        self.keeps_its_verdict("surveyed_passing")

    def test_a_mapping(self):
        self.keeps_its_verdict("mapped_passing")
        self.keeps_its_verdict("mapped_failing")

    def test_clients_without_ok(self):
        self.keeps_its_verdict("client_http")
        self.keeps_its_verdict("client_redis")

    @mark(tier="all")
    def test_the_shipped_kinds_and_the_faults_of_addresses_are_valid(self):
        kinds = [str(self.name_of(file)) for file in self.folder.glob(f"{EIGHTH}/adapters/*/*.yaml")
                 if file.parent.name != "traces"]  # which holds no kind
        self.assertEqual(len(kinds), 12)
        self.squall(PASS, f"validate {' '.join(kinds)}")
        self.squall(PASS, f"validate --kind {EIGHTH}/toy/toy.yaml:PEERS=names {EIGHTH}/addresses")
