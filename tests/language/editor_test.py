# SPDX-License-Identifier: Apache-2.0
"""yaml-language-server completes and accepts scenarios, kinds and grammars by the schema."""
import json
import pathlib
import re
import subprocess
import unittest

from kit import mark

ROOT = pathlib.Path(__file__).resolve().parents[2]
PACKAGE = ROOT / "tests/language/editor"
FIRST_LINE = f"# yaml-language-server: $schema={ROOT}/docs/scenario.schema.json\n"
SCENARIO = "version: 1\nname: s\n"
SETTINGS = {"validate": True, "completion": True, "schemaStore": {"enable": False},
            "kubernetesCRDStore": {"enable": False}}


class Editor(unittest.TestCase):
    def setUp(self):
        program = PACKAGE / "node_modules/.bin/yaml-language-server"
        if not program.exists():
            subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit"], cwd=PACKAGE, check=True)
        self.server = self.enterContext(
            subprocess.Popen([program, "--stdio"], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(self.server.kill)
        self.calls = 0
        self.call("initialize", processId=None, rootUri=None, capabilities={},
                  initializationOptions={})
        self.send(method="initialized", params={})

    def send(self, **message):
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.server.stdin.flush()

    def call(self, method, **params):
        self.calls += 1
        self.send(id=self.calls, method=method, params=params)
        while True:
            size = int(self.server.stdout.readline().split()[1])
            self.server.stdout.readline()
            message = json.loads(self.server.stdout.read(size))
            if message.get("method") == "workspace/configuration":
                self.send(id=message["id"], result=[SETTINGS if item["section"] == "yaml" else {}
                                                    for item in message["params"]["items"]])
            elif "method" not in message and message["id"] == self.calls:
                return message["result"]

    def offered(self, text):
        """The completions at the | in the text."""
        before, after = (FIRST_LINE + text).split("|")
        document = {"uri": f"file:///{self.calls}.yaml"}
        self.send(method="textDocument/didOpen", params={"textDocument": {
            **document, "languageId": "yaml", "version": 1, "text": before + after}})
        lines = before.split("\n")
        result = self.call("textDocument/completion", textDocument=document,
                           position={"line": len(lines) - 1, "character": len(lines[-1])})
        return {item["label"] for item in result["items"]}

    @mark(tier="all")
    def test_it_offers_the_words_of_each_type_of_file(self):
        steps = (ROOT / "docs/reference/steps.md").read_text()
        row = re.search(r"\| `fault` \| one of (.*?) \|", steps)
        faults = set(row[1].split(", "))
        self.assertIn("kill", faults)
        for text, words in [
                (SCENARIO + "steps:\n  - fault: |\n", faults),
                (SCENARIO + "steps:\n  - {fault: |}\n", faults),
                (SCENARIO + "steps:\n  - fault: |\n    target: leader\n", faults),
                (SCENARIO + "steps:\n  - serial:\n      - fault: |\n", faults),
                (SCENARIO + "steps:\n  - fault: kill\n    |\n", {"target", "restart_after"}),
                (SCENARIO + "steps:\n  - |\n", {"fault", "sleep", "wait_for", "put", "repeat"}),
                (SCENARIO + "steps:\n  - wait_for:\n      leader: |\n", {"one", "stable"}),
                (SCENARIO + "cluster:\n  kind: |\n", {"etcd", "zookeeper", "squall-node"}),
                ("name: k\nspeaks: |\n", {"ip", "maelstrom"}),
                ("name: k\nspeaks: ip\n|\n", {"command", "ready", "client", "wire"}),
                ("name: k\nspeaks: ip\nclient:\n  read:\n    |\n", {"http", "grpc", "missing"}),
                ("name: k\nspeaks: ip\nprocesses:\n  a:\n    |\n", {"command"}),
                ("grammar: g\n|\n", {"motifs", "extends", "first"}),
                ("grammar: g\nscenario:\n  |\n", {"cluster", "workload"}),
                ("grammar: g\nmotifs:\n  a:\n    steps:\n      - fault: |\n", faults)]:
            with self.subTest(text):
                self.assertEqual(words - self.offered(text), set())
