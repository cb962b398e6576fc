# SPDX-License-Identifier: Apache-2.0
"""What a soak of servers reaches: refused connections, upgrades, and its account of them."""
import json
import re
import shutil

from kit import FAIL, PASS, USAGE, mark
from server_kit import ONLY_CRASHES, TOY, Operations, ToyCase

# n1 reports what happens to a connection to n2, and to its next attempt.
CALLER = """
def call():
    while True:
        try:
            connection = socket.create_connection(("10.77.0.2", 7000), 0.5)
            break
        except OSError:
            wait(0.02)
    connection.settimeout(None)
    while True:
        try:
            connection.recv(1)
        except OSError as error:
            print("open:", type(error).__name__, flush=True)
            break
    try:
        socket.create_connection(("10.77.0.2", 7000), 5)
    except OSError as error:
        print("new:", type(error).__name__, flush=True)
if sys.argv[1] == "n1":
    threading.Thread(target=call, daemon=True).start()
"""


class Refusals(ToyCase, Operations):
    def after(self, steps, *flags):
        command = ["/usr/bin/python3", "-SB", "{here}/server.py", "{name}"]
        kind = self.server(CALLER, command=command)
        self.squall(PASS, "run", *flags, self.scenario(kind, steps, ONLY_CRASHES, "nodes: 2"))
        return self.said()

    @mark(tier="all", load="waits")
    def test_only_a_machine_that_stays_up_answers(self):
        refused = {"open": "ConnectionResetError", "new": "ConnectionRefusedError"}
        kill = "sleep: 1s, {fault: kill, target: n2, machine: %s}, sleep: 1s"
        self.assertEqual(self.after(kill % "up", "--simulate"), refused)
        self.assertEqual(self.after(kill % "down", "--simulate"), {})
        plain = "sleep: 1s, {fault: %s, target: n2, may_not_match: true}, sleep: 1s"
        self.assertEqual(self.after(plain % "kill", "--simulate"), refused)
        self.assertEqual(self.after(plain % "wipe", "--simulate"), refused)
        self.assertEqual(self.after(plain % "power_loss", "--simulate"), {})
        self.assertEqual(
            self.after("sleep: 1s, {fault: partition, isolate: n2}, " + kill % "up", "--simulate"),
            {})
        self.assertEqual(self.after(
            "sleep: 1s, parallel: [{fault: kill, target: n2, machine: up}, "
            "wait_for: {event: {type: printed, text: 'new:'}, timeout: 30s}]"), refused)

    def test_a_kind_without_a_network_has_no_such_machine(self):
        scenario = self.scenario("squall-node", "{fault: kill, target: n2, machine: up}")
        self.squall(USAGE, "validate", scenario, says="has no network of its own")


class Summary(Operations):
    @mark(tier="all")
    def test_it_says_what_happened_and_what_the_kind_lacks(self):
        self.write("g.yaml", """grammar: g
extends: servers
scenario: {cluster: {nodes: 3}, workload: {rate: 10}}
motif_count: 1
last: []
""")
        self.squall(PASS, "soak", "g.yaml", "--simulate", "--kind", TOY, "--faults", "kill",
                    "--seeds", 1, "--markdown", "m.md", "--coverage", "c.json", "--details",
                    says="what happened.*membership changes none: needs `serves: .members.`")
        self.assertRegex((self.folder / "m.md").read_text(),
                         "snapshots installed +none: not visible without `wire`")
        self.assertEqual(json.loads((self.folder / "c.json").read_text())["events"]["learners"],
                         {"times": 0, "seeds": 0, "missing": "needs `serves: [members, learners]`"})


@mark(tier="all")
class Upgrades(Operations):
    def version(self, number, before="true"):
        """A binary that runs the toy after a shell command in the node's state folder."""
        path = self.folder / f"v{number}"
        path.write_text(f"""#!/bin/sh
test "$1" != --version || exec echo {number}.0
{before}
echo {number} >version; sync version
exec /usr/bin/python3 -SB '{TOY.with_name("server.py")}' "$@"
""")
        path.chmod(0o755)
        return str(path)

    def soak(self, verdict, older, newer, *flags, says=""):
        kind = self.kind(
            speaks="ip", time_scale=1, ignores=["all"], ready={"text": "the toy is up"},
            operations=["read", "put", "cas"], version_command=[newer, "--version"],
            command=[newer, "{name}", "{config}/../../ledger", "{peers:{address}}"],
            driver=["/usr/bin/python3", "-SB", str(TOY.with_name("driver.py"))])
        return self.squall(verdict, "soak", "--simulate", "--kind", kind, "--upgrade-from", older,
                           "--nodes", 3, "--rate", 10, "--faults", "pause", "--seeds", 1, *flags,
                           says=says)

    def test_each_node_ends_on_the_newer_binary(self):
        self.soak(PASS, self.version(1), self.version(2), "--keep", "always",
                  says="mine 1.0 and mine 2.0")
        files = list((self.folder / "runs/latest/nodes").glob("n?/**/version"))
        self.assertEqual([file.read_text() for file in files], ["2\n"] * 3)

    def test_a_failure_says_whether_each_version_has_it_alone(self):
        refusal = "! grep -qs 1 version || { echo cannot read the old format; exit 1; }"
        newer = self.version(2, refusal)
        output = self.soak(FAIL, self.version(1), newer, says="cannot read the old format")
        self.assertEqual(re.findall(r"With mine (\d).0 alone, it fails in (\d+) of", output),
                         [("1", "0"), ("2", "0")])
        report = (self.folder / "runs/latest/issue.md").read_text()
        self.assertRegex(report, r"(?s)next start, with mine 2.0.*With mine 2.0 alone")

    def test_an_upgrade_needs_a_server_and_two_binaries(self):
        self.squall(USAGE, "soak", "--upgrade-from", self.version(1), says="--kind of a server")
        self.soak(USAGE, "missing", self.version(2), says="missing")
        shutil.copy(self.version(2), self.folder / "copy")
        self.soak(USAGE, "copy", self.version(2), says="the binary that the kind has already")
