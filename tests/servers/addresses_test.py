# SPDX-License-Identifier: Apache-2.0
"""Nodes move, and names go wrong. Each fault passes on the toy, and fails on one of its plants."""
import json

from kit import FAIL, PASS, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import ONLY_CRASHES, TOY, ToyCase, needs_own_root

LOAD = "workload: {rate: 10}\nfinish: {timeout: 5s}\n"
MOVE = "{fault: kill, target: %s, address: %s, restart_after: 0ms}, sleep: 1s"
NAMES_LAG = "sleep: 1s, {fault: dns, target: all, record: stale, duration: 900ms}, "
REPORTER = """
def look():
    while True:
        try:
            print("n2 is", socket.gethostbyname("n2"), flush=True)
        except OSError as error:
            print("n2 is", error.errno, flush=True)
        wait(0.1)
threading.Thread(target=look, daemon=True).start()
"""


@mark(tier="all")
@needs_namespaces
@needs_own_root
class Addresses(ToyCase):
    def rules_of(self, exit_code, steps, plant="", rest=""):
        kind = f"{TOY}:PEERS=names" + (f" PLANT={plant}" if plant else "")
        scenario = self.scenario(str(TOY), steps, LOAD + rest)
        self.squall(exit_code, "run", "--simulate", "--seed", "1", "--kind", kind, scenario)
        checks = json.loads(self.text_of("result.json"))["checks"]
        return {check["name"] for check in checks if check["verdict"] == "fail"}

    def test_each_fault_finds_its_plant(self):
        lasting = "{fault: %s, target: all, %s, duration: 2s}, sleep: 3s"
        gap = 'thresholds: {availability_gap: ["max < 1s"]}'
        for plant, check, steps, rest in [
                ("caches_address", "convergence", NAMES_LAG + MOVE % ("all", "new"), ""),
                ("caches_missing_name", "convergence", lasting % ("dns", "record: missing"), ""),
                ("dies_of_lookup", "no_crash", lasting % ("resolver", "lookups: fail"), ""),
                ("blocks_on_lookup", "expectations", lasting % ("resolver", "lookups: hang"), gap)]:
            with self.subTest(plant):
                self.rules_of(PASS, steps, rest=rest)
                self.assertIn(check, self.rules_of(FAIL, steps, plant, rest))

    @mark(load="busy")
    def test_what_a_lookup_gives_in_either_time(self):
        def sees(answer):
            return f"wait_for: {{event: {{type: printed, by: n1, text: 'n2 is {answer}'}}}}"

        def move(target, how):
            return f"{{fault: kill, target: {target}, address: {how}}}, restart: all"

        steps = [sees("10.77.0.2"), move("n2", "new"), sees("10.77.1.2"),
                 "{fault: resolver, target: n1, lookups: stale}", sees("10.77.0.2"), "heal: all",
                 "{fault: dns, target: n2, record: missing_while_down}", sees("10.77.1.2"),
                 "{fault: kill, target: n2}", sees(-2), "restart: all", sees("10.77.1.2"),
                 move("[n2, n3]", "swapped"), sees("10.77.0.3")]
        scenario = self.scenario(self.server(REPORTER), ", ".join(steps), ONLY_CRASHES)
        for mode in (["--simulate"], []):
            self.squall(PASS, "run", *mode, scenario)

    @mark(tier="default")
    def test_a_fault_that_meets_no_lookup_is_no_pass(self):
        steps = "{fault: resolver, target: all, lookups: fail}, sleep: 1s"
        self.squall(UNKNOWN, "run", "--simulate", self.scenario(str(TOY), steps, LOAD))
        steps = steps.replace("}", ", may_not_match: true}")
        self.squall(PASS, "run", "--simulate", self.scenario(str(TOY), steps, LOAD))

    def test_only_a_server_has_an_address(self):
        self.squall(USAGE, "run", "--simulate",
                    self.scenario("squall-node", MOVE % ("n1", "new"), ONLY_CRASHES))
