# SPDX-License-Identifier: Apache-2.0
"""Raft's rules from the packets and fsyncs of packaged servers, with the examples of the manual."""
import json
import os
import re
import shutil
import subprocess

from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, UNKNOWN, USAGE, mark
from server_kit import PYTHON, SERVERS, Operations, provide_consul

CHAPTER = (ROOT / "docs/wire.md").read_text()
AIMED_STEPS = re.search(r"(?s)```yaml\n(- .*?)```", CHAPTER)[1]
CHECKS = {"election_safety", "log_matching", "leader_completeness", "commit_safety", "conformance",
          "acknowledged_when_durable"}
LOAD = "workload: {rate: 20}\nseed: 1"


class WireCase(Operations):
    def aim(self, verdict, kind, *flags, steps=AIMED_STEPS, says=""):
        text = f"version: 1\nname: s\ncluster: {{kind: '{kind}'}}\n{LOAD}\nsteps:\n{steps}"
        return self.squall(verdict, "run", self.write("s.yaml", text), *flags, says=says)

    def passes_all(self, kind, *flags):
        self.aim(PASS, kind, *flags, says="100% of the bytes decoded")
        self.assertLessEqual(CHECKS, self.checks("pass").keys())

    def rewired(self, name, **wire):
        shutil.copytree(ROOT / "node/adapters" / name, self.folder, dirs_exist_ok=True)
        text = (self.folder / f"{name}.yaml").read_text()
        return self.write("kind.yaml",
                          re.sub(r"(?m)^wire:.*", lambda _: "wire: " + json.dumps(wire), text))


class EtcdWire(WireCase):
    def test_messages_are_judged_shown_and_aimed_at(self):
        self.passes_all("etcd", "--simulate")
        self.assertNotIn("append_entries (", self.lines("logs"))
        self.assertRegex(self.lines("logs", "--messages"),
                         r"sends to n\d: append_entries \(term \d+, 1 entry, .*commit \d+\)")
        page = json.loads(self.lines("report", "--json"))
        self.assertIn("append_entries", " ".join(page["types"]))
        self.assertGreater(max(page["messages"]["commit_index"]), 0)
        self.squall(PASS, "logs", "--why", "term=2", says=r"request_vote \(term 2, up to index 3")

    def test_a_server_without_fsync_fails_without_a_fault(self):
        self.simulate(FAIL, "etcd:--unsafe-no-fsync", "sleep: 200ms", LOAD,
                      says=r"voted for n\d in term \d+ at .* without an fsync.*early_ack")

    def test_tcp_cannot_repeat_one_message(self):
        self.aim(USAGE, "etcd", steps="- {fault: duplicate, percent: 9, messages: [request_vote]}",
                 says="'fault: hold' stalls the connection")


@mark(tier="all")
class MoreWire(WireCase):
    @mark(load="waits")
    def test_in_real_time(self):
        self.aim(PASS, "etcd", steps="- sleep: 500ms")
        self.assertIn("acknowledged_when_durable", self.checks("pass"))
        self.aim(FAIL, "etcd:--unsafe-no-fsync", steps="- sleep: 500ms", says="early_ack")

    def test_decoding_changes_no_schedule(self):
        runs = []
        for port in (2380, 1):
            # The messages save polls of the status, so this kind has none.
            kind = self.folder / self.rewired("etcd", protocol="etcd", port=port)
            kind.write_text(re.sub(r"(?m)^ *(evidence|serves|step_down):.*|, leader_resigns: true",
                                   "", kind.read_text()))
            self.simulate(UNKNOWN if port == 1 else PASS, kind.name,
                          "{fault: kill, target: n1}, sleep: 2s",
                          LOAD + "\nfinish: {converge: false}",
                          says="no Raft message passed the port" if port == 1 else "100%")
            runs.append(self.evidence("runs")[:2])
        self.assertEqual(*runs)

    def test_a_log_that_is_not_found_is_not_judged(self):
        self.simulate(UNKNOWN, self.rewired("etcd", protocol="etcd", port=2380, log_files=["*.x"]),
                      "sleep: 200ms", LOAD, says="no file in {state} matches `log_files`")
        self.assertIn("declared_evidence", self.checks("unknown"))
        self.assertIn("acknowledged_when_durable", self.checks("not_applicable"))

    def test_tls_passes_only_without_the_wire(self):
        self.simulate(PASS, "etcd:TLS=peers WIRE=off", "sleep: 200ms", LOAD)
        self.simulate(UNKNOWN, "etcd:TLS=peers", "sleep: 200ms", LOAD,
                      says="could not decode a connection: it is TLS")
        self.assertIn("commit_safety", self.checks("not_applicable"))

    def test_a_kind_may_depart_from_a_rule(self):
        def kind(*rules):
            return self.rewired("etcd", protocol="etcd", port=2380, departs_from=rules,
                                log_files=["*.wal"])

        scenario = SERVERS / "etcd/ack_from_page_cache.yaml"
        self.squall(USAGE, "validate", kind("linearizable.no_order"), says="checks on the wire")
        self.squall(FAIL, "run", "--simulate", scenario, "--kind",
                    kind("acknowledged_when_durable.early_ack"), says="fail no_stale_read")
        self.assertEqual(self.check("acknowledged_when_durable")["excused"][0]["excuse"],
                         "departure")

    def test_ovsdb(self):
        self.passes_all("ovsdb", "--simulate")


class RolesOnTheWire(WireCase):
    """The kind has no status, and the scenario no expectation, so a guess would be allowed."""

    def resolve_roles(self, verdict, **wire):
        kind = self.folder / self.rewired("etcd", protocol="etcd", **wire)
        text = re.sub(r"(?m)^ *(evidence|serves|step_down):.*|, leader_resigns: true", "",
                      kind.read_text())
        kind.write_text(text.replace("\nactions:\n", "\nactions:\n"
                                     "  lead: {command: ['true'], target: leader}\n"))
        steps = ("{mark: a, nodes: leader}, {mark: b, nodes: followers}, run: lead, "
                 "{fault: kill, target: leader}, {mark: c, nodes: leader}, restart: all")
        self.simulate(verdict, kind.name, steps, "seed: 1")
        return self.events_of("faults.jsonl", "target_resolved")[:5]

    def events_of(self, file, name):
        lines = map(json.loads, (self.folder / "runs/latest" / file).read_text().splitlines())
        return [line for line in lines if line["event"] == name]

    def test_each_word_follows_the_wire(self):
        targets = self.resolve_roles(PASS, port=2380)
        nodes = ["n1", "n2", "n3"]
        leaders = {line["message"]["term"]: node for node in nodes
                   for line in self.events_of(f"nodes/{node}.jsonl", "wire_message")
                   if "dst" in line and line["message"]["type"] == "append_entries"}
        first, second = (leaders[term] for term in sorted(leaders)[:2])
        followers = [node for node in nodes if node != first]
        self.assertEqual([(one["nodes"], one.get("guessed")) for one in targets],
                         [(one, None) for one in [[first], followers, [first], [first], [second]]])

    @mark(tier="all")
    def test_a_wire_that_shows_nothing_leaves_an_announced_guess(self):
        targets = self.resolve_roles(UNKNOWN, port=1)
        self.assertEqual([one.get("guessed") for one in targets], [True] * 5)


@mark(tier="all")
class ExternalDecoder(WireCase):
    def decoded_by(self, code, **wire):
        self.write("decoder.py", code)
        return self.rewired("ovsdb", port=6644, decoder=[*PYTHON, "{here}/decoder.py"], **wire)

    def test_the_decoder_of_the_manual(self):
        code = re.search(r"(?s)```python\n(.*?)```", CHAPTER)[1]
        self.passes_all(self.decoded_by(code), "--simulate")
        bug = ["run", "--simulate", SERVERS / "ovsdb/ack_after_truncation.yaml", "--kind"]
        self.squall(FAIL, *bug, "kind.yaml", says="early_ack")
        self.squall(PASS, *bug, self.decoded_by(code.replace('success=a["result"] == "OK",', "")))
        self.assertLessEqual({"acknowledged_when_durable", "commit_safety"},
                             self.checks("not_applicable").keys())

    def test_each_group_is_judged_on_its_own(self):
        def with_twin(group, salt):
            """Each message is repeated in `group`, with other entries at the same indexes."""
            code = re.search(r"(?s)```python\n(.*?)```", CHAPTER)[1]
            return self.decoded_by(f"""def emit(message):
    print(json.dumps(message | dict(group="main")))
    for entry in message.get("entries", []):
        entry["digest"] += str({salt})
    print(json.dumps(message | dict(group="{group}")))
""" + re.sub(r"print\(json.dumps(.*)\)", r"emit\1", code), main_group="ma*")

        self.passes_all(with_twin("other", "0"), "--simulate")
        # The entries conflict within the main group, and then only within the other one.
        for twin in ("main", "0"), ("other", "rpc['params'][0]['to']"):
            self.simulate(FAIL, with_twin(*twin), "sleep: 1s", LOAD)
            self.assertIn("log_matching", self.checks("fail"))

    @mark(load="busy")
    def test_a_broken_decoder_is_named(self):
        # Each full pipe wakes the host, which must not take these wake-ups for time.
        floods = "import os; input(); [os.write(2, b'.\\n' * 32768) for _ in range(2500)]; 1 / 0"
        for code, says in [("input(); 1 / 0", "decoder ended with exit code 1.*ZeroDivision"),
                           (floods, "decoder ended with exit code 1.*ZeroDivision"),
                           ('input(); print(\'{"trem": 1}\')', "the field 'trem' is not one of")]:
            for flags in (["--simulate"], []):
                self.aim(HARNESS_ERROR, self.decoded_by(code), *flags, says=says)

    @mark(load="waits")
    def test_a_signal_ends_a_run_whose_decoder_hangs(self):
        os.mkfifo(self.folder / "hangs")
        kind = self.decoded_by("import os, signal, sys\ninput()\n"
                               f"os.write(os.open('{self.folder}/hangs', os.O_WRONLY), b'x')\n"
                               "signal.pause()")
        scenario = self.scenario(kind, "sleep: 1s", LOAD)
        for flags in (["--simulate"], []):
            with subprocess.Popen([SQUALL, "run", scenario, *flags], cwd=self.folder,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
                with open(self.folder / "hangs", "rb", buffering=0) as hangs:
                    self.assertEqual(hangs.read(1), b"x")
                    run.terminate()
                    # Giving up on the decoder would be a harness error. The end of the FIFO shows
                    # that no decoder is left.
                    self.assertEqual(run.wait(), 143)
                    hangs.read()

    @mark(load="busy")
    def test_verify_demands_decoded_traffic(self):
        kind = self.decoded_by('while input(): print(\'{"error": "too new"}\\n\', flush=True)')
        self.squall(UNKNOWN, "kinds", "--verify", kind,
                    says=r"FAILED step \d+: .*too new")


@mark(tier="all")
class Consul(WireCase):
    def setUp(self):
        super().setUp()
        provide_consul(self)

    def test_messages_are_judged_and_aimed_at(self):
        self.passes_all("consul", "--simulate")

    def test_a_snapshot_breaks_halfway(self):
        steps = """{mark: late, nodes: follower}, {fault: kill, target: late, machine: down},
          sleep: 12s,
          {fault: hold, id: half, messages: [install_snapshot], after: 1}, restart: late,
          wait_for: {message: {messages: [install_snapshot], after: 1}, timeout: 30s}, sleep: 1s,
          {fault: reset, target: late}, heal: half, sleep: 15s"""
        self.simulate(PASS, "consul", steps, "scaled_by: 1\nseed: 1\ntime_limit: 5m\n"
                      "workload: {rate: 30, keys: 100, value_size: 1000, mix: {put: 100}}")
        self.assertRegex(self.lines("logs", "--messages"),
                         r"(?s)failed to copy snapshot.*install_snapshot_reply \(term \d+, up to")
