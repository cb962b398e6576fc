# SPDX-License-Identifier: Apache-2.0
"""A Raft is tested without a driver or a decoder: docs/your-raft.md, and the transports that
designs_test.py lacks."""
import itertools
import json
import os
import re
import shutil
import signal
import subprocess

from kit import FAIL, HERE, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark, needs_namespaces

EXAMPLE = ROOT / "node/adapters/example"
PROTO = str(EXAMPLE / "example.proto")
OLDER_LOG = "guide/longer_log_is_not_newer"
NETCAT = ["bash", "-c", 'exec 3<>/dev/tcp/127.0.0.1/7002; echo "$*" >&3; IFS= read -r reply <&3 '
          '&& echo "$reply"', "netcat"]
AS_LINE = {"value_encoding": "hex", "refused": {"$text": "not the leader"}, "ok": {"$text": "OK *"}}
CLIENTS = {
    "http": {"read": {"http": "GET /{key}"}, "write": {"http": "PUT /{key}", "body": "{value}"},
             "refused": {"error": "not the leader"}},
    "redis": {"read": {"redis": ["GET", "{key}"]}, "write": {"redis": ["SET", "{key}", "{value}"]},
              "refused": {"$text": "not the leader"}},
    "line": {"read": {"line": "Get {key}", "value": {"$text": "OK *"}},
             "write": {"line": "Put {key} {value}"}, **AS_LINE},
    "frame": {"read": {"frame": {"command": ["Get", "{key}"], "reply_to": "{reply_port}"}},
              "write": {"frame": {"command": ["Put", "{key}", "{value}"],
                                  "reply_to": "{reply_port}"}},
              "ok": {"error": None}, "refused": {"error": "not the leader"}},
    "command": {"read": {"command": [*NETCAT, "Get", "{key}"], "value": {"$text": "OK *"}},
                "write": {"command": [*NETCAT, "Put", "{key}", "{value}"]}, **AS_LINE},
}


@needs_namespaces
class OwnRaft(Case):
    def transport(self, framing="length_prefix", encoding="msgpack", clients="http", **keys):
        """A key that is None is left out."""
        usual = {
            "speaks": "ip", "ready": {"port": 7002}, "time_scale": 2, "inherits": [],
            "command": ["/usr/bin/python3", "-B", str(HERE.parent / "servers/transports/server.py"),
                        "{address}", "{peers:{address}}", framing, encoding,
                        clients.replace("command", "line")],
            "wire": {"port": 7001, **({"proto": PROTO} if encoding == "protobuf" else {})},
            "client": {"port": 7002, **CLIENTS[clients]}, "promises": {"clocks": ["rate"]}}
        return self.kind(**{key: value for key, value in (usual | keys).items()
                            if value is not None})

    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def rules(self):
        return {rule for check in self.result()["checks"] for rule in check.get("rules", [])}

    def recorded_mapping(self):
        lines = (self.folder / "runs/latest/nodes/n1.jsonl").read_text().splitlines()
        return next(line for line in map(json.loads, lines) if "mapping" in line)

    def passes_and_shows_its_bug(self, kind, framing, encoding):
        self.squall(PASS, "run", "--simulate", "--kind", kind, OLDER_LOG, "--keep", "always")
        self.assertLessEqual({"conformance", "commit_safety", "acknowledged_when_durable",
                              "election_safety"}, set(self.checks("pass")))
        recorded = self.recorded_mapping()
        self.assertEqual((recorded["framing"], recorded["encoding"]), (framing, encoding))
        self.squall(FAIL, "run", "--simulate", "--kind", f"{kind}:BUG=longer_log_wins", OLDER_LOG)
        self.assertIn("conformance.up_to_date", self.rules())
        self.assertRegex(self.checks("fail")["conformance"], "granted: true.*last_log_term")


class Transports(OwnRaft):
    def each(self, framing, encoding, clients):
        self.passes_and_shows_its_bug(self.transport(framing, encoding, clients), framing, encoding)

    def test_grpc_with_protobuf(self):
        self.passes_and_shows_its_bug("example", "grpc", "protobuf")

    @mark(tier="all")
    def test_the_example_reaches_figure_8(self):
        self.squall(PASS, "run", "--simulate", "--kind", "example", "guide/figure_8")

    def test_streams_of_grpc_with_json(self):
        self.each("grpc", "json", "http")

    def test_http_with_protobuf(self):
        self.each("http", "protobuf", "redis")

    @mark(tier="all")
    def test_http_with_msgpack(self):
        self.each("http", "msgpack", "frame")

    def test_a_length_prefix_with_msgpack(self):
        self.each("length_prefix", "msgpack", "line")

    @mark(tier="all")
    def test_numbered_protobuf_is_asked_for_and_answered(self):
        kind = self.transport("length_prefix", "protobuf")
        self.squall(USAGE, "run", "--simulate", "--kind", kind, OLDER_LOG,
                    says="VoteReply.*messages:")
        wire = {"port": 7001, "proto": PROTO, "messages": {"0": "VoteRequest", "1": "VoteReply"}}
        kind = self.transport("length_prefix", "protobuf", "command", wire=wire)
        self.passes_and_shows_its_bug(kind, "length_prefix", "protobuf")


class WithoutClient(OwnRaft):
    def test_a_wire_that_is_not_decoded_accuses_nobody(self):
        mute = ["sh", "-c", "while read -r piece; do echo; done"]
        kind = self.transport(client=None, wire={"port": 7001, "decoder": mute})
        scenario = self.scenario(kind, "wait_for: {leader: one, timeout: 100ms}", "")
        self.squall(UNKNOWN, "run", "--simulate", scenario)
        self.assertEqual(self.rules(), set())

    def test_a_single_voter_shows_none(self):
        scenario = self.scenario(self.transport(), "wait_for: {leader: one}", "", "nodes: 1")
        self.squall(USAGE, "validate", scenario, says="single voter")

    def test_only_steps_that_look_for_a_resignation_need_a_status(self):
        kind = self.transport(client=None, promises={"leader_resigns": True})
        for exit_code, steps in (PASS, "sleep: 1s"), (USAGE, "wait_for: {leader: none}"):
            self.squall(exit_code, "validate", self.scenario(kind, steps, "needs: [check_quorum]"))

    def test_a_thread_that_died_is_quoted(self):
        kind = self.transport(environment={"QUIRK": "thread_dies"})
        steps = "{fault: partition, isolate: all}, put: {key: k, value: v, timeout: 100ms}"
        self.squall(UNKNOWN, "run", "--simulate", "--junit", "j.xml",
                    self.scenario(kind, steps, ""),
                    says=r"thread died on n\d: \"KeyError: 'next_index'\", at \S+server.py:\d+")
        self.assertRegex((self.folder / "j.xml").read_text(), r"KeyError.*server.py:\d+")


class StaleReads(OwnRaft):
    def test_steps_demand_no_more_than_the_kind_promises(self):
        steps = """wait_for: {leader: one, as: old}, put: {key: x, value: one},
            {fault: partition, id: cut, isolate: old},
            wait_for: {leader: one, is_not: old, as: new},
            put: {key: x, value: two, at: new}, get: {key: x, at: old},
            expect: {acknowledged: {by: old, since: cut, at_most: 0}},
            get: {key: x, at: old, value: two}"""
        for promises, exit_code, met in ({"stale": ["read"]}, UNKNOWN, True), ({}, FAIL, False):
            kind = self.transport(environment={"QUIRK": "local_reads"}, promises=promises)
            self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, ""))
            lines = (self.folder / "runs/latest/faults.jsonl").read_text().splitlines()
            counted = [one["met"] for one in map(json.loads, lines)
                       if one["event"] == "expectation" and one["number"] == 7]
            self.assertEqual(counted, [met])


class BadInput(OwnRaft):
    def refuses(self, says, *transport, **keys):
        self.squall(USAGE, "run", "--simulate", "--kind", self.transport(*transport, **keys),
                    "lab/re_election", says=says)

    def test_a_broken_proto(self):
        self.write("raft.proto", 'syntax = "proto3";\nmessage Vote { uint64 term = 1 }\n')
        self.refuses(r"raft.proto:2:\d+", wire={"port": 7001, "proto": "raft.proto"})
        self.refuses("gone.proto", wire={"port": 7001, "proto": "gone.proto"})

    def test_a_wrong_method_or_field_of_the_client(self):
        for read, says in [({"grpc": "Fetch"}, "Fetch.*Store/Get"),
                           ({"grpc": "Get", "body": {"name": "{key}"}}, "name.*key, value"),
                           ({"grpc": "Get", "missing": {"found": False}}, "found")]:
            self.refuses(says, client={"port": 1, "proto": PROTO, "read": read,
                                       "write": {"grpc": "Put"}})

    def test_a_client_that_cannot_be_right(self):
        read = {"http": "GET /{key}"}
        for write, says in [({"line": "set {key}"}, "'ok' must"),
                            ({"http": "PUT /", "body": {"v": {"value": None}}}, "quotes"),
                            ({"http": "PUT /", "redis": ["SET"]}, "exactly one")]:
            self.refuses(says, client={"port": 1, "read": read, "write": write})

    @mark(tier="all")
    def test_traffic_that_cannot_be_read(self):
        self.refuses("7001", wire={"port": 7002})
        self.refuses("gzip", "length_prefix", "json", environment={"QUIRK": "gzip"})
        self.refuses("`proto:", "http", "protobuf", wire={"port": 7001})

    def test_tls_and_unknown_bytes(self):
        for greeting, says in [(r"\x16\x03\x01", "TLS"), (r"\xc1\xfehello", "hello")]:
            code = ("import socket, sys, time; s = socket.create_server(('', 7001)); "
                    "time.sleep(.3); "
                    f"socket.create_connection((sys.argv[1], 7001)).send(b'{greeting}'); "
                    "time.sleep(999)")
            self.refuses(says, client=None, ready={"port": 7001},
                         command=["/usr/bin/python3", "-Sc", code, "{first_address}"])

    def test_a_request_that_times_out_is_indeterminate(self):
        kind = self.transport(client={"port": 7002, "timeout": "50ms", **CLIENTS["http"]})
        steps = ("{mark: old, nodes: leader}, {fault: partition, isolate: old}, "
                 "put: {key: k, value: v, at: old, retry: false, may_fail: true}")
        self.squall(PASS, "run", "--simulate", self.scenario(kind, steps, ""))
        history = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
        writes = [line for line in map(json.loads, history) if line.get("key") == "k"][:2]
        self.assertEqual([line["event"] for line in writes], ["invoke", "info"])
        self.assertLess(writes[1]["mono_us"] - writes[0]["mono_us"], 200_000)


@mark(load="busy")
class Verify(OwnRaft):
    @mark(tier="all")
    def test_a_busy_thread_is_named_and_a_signal_ends_the_survey(self):
        kind = self.transport(wire=None, client=None, environment={"QUIRK": "spins"})
        with subprocess.Popen([SQUALL, "kinds", "--verify", kind], cwd=self.folder, text=True,
                              env={**os.environ, "TMPDIR": str(self.folder)},
                              stdout=subprocess.PIPE) as verify:
            # The last step would simulate the busy thread for a minute.
            first_step = " ".join(itertools.takewhile(lambda line: "step 2" not in line,
                                                      verify.stdout))
            verify.terminate()
        self.assertIn("Thread 2 (python3)", first_step)
        self.assertIn(verify.returncode, (128 + signal.SIGTERM, -signal.SIGTERM))

    @mark(load="computes")
    def test_the_chapter_and_the_readme_have_the_kind_file_of_the_example(self):
        for page in ("README.md", "docs/your-raft.md"):
            shown = re.search("(?s)```yaml\n(name: example\n.*?)```", (ROOT / page).read_text())[1]
            self.assertTrue((EXAMPLE / "example.yaml").read_text().startswith(shown), page)

    def test_debug_replays_a_run_whose_wire_and_replies_were_surveyed(self):
        self.squall(FAIL, "run", "--simulate", "--kind", "example:BUG=longer_log_wins", OLDER_LOG)
        self.squall(PASS, "debug", "--", "sh", "-c", "hostname; ls", says="n3 journal")

    @mark(tier="all")
    def test_the_server_is_blamed_for_its_own_bug(self):
        folder = shutil.copytree(EXAMPLE, self.folder / "mine")
        source = folder / "example_raft.py"
        source.write_text(source.read_text().replace("os.fsync(self.file.fileno())", "pass"))
        self.squall(FAIL, "kinds", "--verify", "mine/example.yaml",
                    says="ok step 1: .*mapping.*FAILED step .*Figure 2.*The server is at fault")
