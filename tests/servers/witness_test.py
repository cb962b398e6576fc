# SPDX-License-Identifier: Apache-2.0
"""A fault has taken effect if its victim saw it. Each one hits n1 of two witnesses, in each state
of that node, and a table says what the two must report."""
import json
import os
import signal
import subprocess
import unittest

from kit import PASS, ROOT, UNKNOWN, WITH_OWN_MOUNTS, Case, mark, needs_mounts, needs_namespaces
from server_kit import HERE, ONLY_CRASHES, PYTHON, needs_own_root

WITNESS = HERE / "witness.py"
PERIOD = 0.01  # of its ticks, in seconds


class Seen:
    """The reports of both nodes during some time."""

    def __init__(self, reports):
        self.reports = reports

    def of(self, node, what, field):
        return [one[field] for one in self.reports if (one["node"], one["what"]) == (node, what)]

    @property
    def numbers(self):
        return self.of("n2", "datagram", "number")

    @property
    def lateness(self):
        return self.of("n2", "datagram", "late")

    @property
    def ends(self):
        return dict(zip(self.of("n2", "closed", "is_read"), self.of("n2", "closed", "result")))


def all_of(values, holds):
    return bool(values) and all(map(holds, values))


def silence(seen):
    return not seen.numbers


def gaps(seen):
    return bool(seen.numbers) and len(seen.numbers) <= max(seen.numbers) - min(seen.numbers)


def bursts(seen):
    return any(late > 0.16 for late in seen.lateness)


def few_ticks(seen):
    return 3 * len(seen.of("n1", "tick", "took")) < len(seen.of("n2", "tick", "took"))


def slow_ticks(seen):
    """A slow node's host is slow too, and may report the ticks of a long time at once."""
    took = seen.of("n1", "tick", "took")
    return few_ticks(seen) or sum(took) > 3 * PERIOD * len(took)


def disk_says(error):
    return lambda seen: all_of(seen.of("n1", "disk", "result"), error.__eq__)


def no_address_at(node):
    return lambda seen: "no_address" in seen.of(node, "lookup", "result")


# Each lasting fault: its keys, and its symptom. That must show exactly while the fault lasts.
LASTING = {
    "partition": ("isolate: n1", silence),
    "swizzle": ("target: n1, interval: 1h", silence),
    "delay": ("src: n1, latency: 60ms", lambda seen: all_of(seen.lateness, lambda by: by >= 0.06)),
    "loss": ("src: n1, percent: 100", silence),
    "duplicate": ("src: n1, percent: 100", lambda seen: len(seen.numbers) > len({*seen.numbers})),
    "reorder": ("src: n1, percent: 100, gap: 2, latency: 60ms",
                lambda seen: seen.numbers != sorted(seen.numbers)),
    "corrupt": ("src: n1, percent: 100", silence),
    "bandwidth": ("src: n1, port: 7001, bytes_per_second: 3000, queue_bytes: 1", gaps),
    "limit_data": ("src: n1, bytes: 1", silence),
    "clog": ("src: n1, stall: 200ms", bursts),
    "hold": ("src: n1", silence),
    "unreliable": ("src: n1", lambda seen: seen.numbers != sorted(seen.numbers) or gaps(seen)),
    "pause": ("target: n1", lambda seen: not seen.of("n1", "tick", "took")),
    "slow": ("target: n1, cpu_percent: 10", slow_ticks),
    "clock": ("target: n1, jump: 1h", lambda seen: all_of(seen.lateness, lambda by: by < -3000)),
    "freeze_timers": ("target: n1", few_ticks),
    "resolver": ("target: n1, lookups: fail", no_address_at("n1")),
    "dns": ("target: n1, record: missing", no_address_at("n2")),
    "slow_disk": ("target: n1, calls: sync, file: log, latency: 60ms",
                  lambda seen: all_of(seen.of("n1", "disk", "took"), lambda took: took >= 0.06)),
    "disk_error": ("target: n1, calls: sync, file: log", disk_says("EIO")),
    "disk_full": ("target: n1, file: log", disk_says("ENOSPC")),
}
# A busy machine can cause these symptoms too, so only the simulator shows that they are absent.
OF_A_BUSY_MACHINE = {"delay", "clog", "slow", "freeze_timers", "slow_disk"}
STALLING = {"pause", "slow", "freeze_timers"}
WITH_NAMES = {"resolver", "dns"}
KEYS_OF_THE_KIND = {
    **{fault: {"environment": {"LOOKUPS": "yes"}} for fault in WITH_NAMES},
    # The witness speaks no Raft, so that run lacks evidence.
    "freeze_timers": {"wire": {"protocol": "ovsdb", "port": 7004}, "verdict": UNKNOWN}}

# How a connection to n1 ends if n1 has read all its data, and if it has not.
AS_LINUX_CLOSES = {True: "EOF", False: "ECONNRESET"}
RESET = {True: "ECONNRESET", False: "ECONNRESET"}
# Each other fault: its keys, n1's signal, the end of n2's connections, and n1's files afterwards.
SUDDEN = {
    "reset": ("target: n1", None, RESET, None),
    "kill": ("target: n1", None, AS_LINUX_CLOSES, "kept"),
    "terminate": ("target: n1", "SIGTERM", AS_LINUX_CLOSES, "kept"),
    "wipe": ("target: n1", None, AS_LINUX_CLOSES, "empty"),
    "power_loss": ("target: n1, loses: all", None, {}, "synced"),
    "corrupt_file": ("target: n1, file: durable", None, AS_LINUX_CLOSES, "damaged"),
    "blackout": ("", None, None, "kept"),
    "restart_all": ("", "SIGTERM", None, "kept"),
    "rolling_restart": ("target: n1", "SIGTERM", AS_LINUX_CLOSES, "kept"),
}
# It delays replies, and squall finds none among packets that it cannot decode.
WITHOUT_EFFECT = {"long_reordering"}

# What n1 does with a connection between its last write and the end of its process, and what n2 then
# reads. An EOF counts only after all data.
FAREWELLS = {"close": "EOF", "shutdown": "EOF", "nothing": "EOF",
             "linger": "ECONNRESET", "linger close": "ECONNRESET",
             "unread": "ECONNRESET", "unread close": "ECONNRESET"}
WITH_FAREWELLS = {"FAREWELLS": ",".join(FAREWELLS)}
SAY_FAREWELL = ("run: {target: n1, command: [sh, -c, 'cd {state}; touch go; "
                "until [ -e said ]; do sleep 0.001; done']}")
# The keys of each link fault, and whether the last words get through while it lasts.
ON_LINKS = {
    **{fault: (LASTING[fault][0], True) for fault in ("delay", "duplicate", "reorder", "clog")},
    **{fault: (keys, False) for fault, (keys, symptom) in LASTING.items() if symptom is silence},
    "bandwidth": ("src: n1, bytes_per_second: 1000000", True),
    "unreliable": ("src: n1", True)}


def ticks(node, count):
    return f"wait_for: {{event: {{type: printed, text: tick, by: {node}, nth: {count}}}}}"


def watch(name, victim_runs=True):
    """Steps that mark a window of time. What was on its way has arrived by then."""
    return [ticks("n2", 25 if name == "healed" else 10), f"mark: {name}",
            *[ticks("n1", 15)] * victim_runs, ticks("n2", 10 if victim_runs else 25),
            f"mark: after_{name}"]


class Table(unittest.TestCase):
    def test_every_fault_has_a_row(self):
        def faults(schema):
            if isinstance(schema, dict) and "enum" in schema.get("fault", {}):
                yield from schema["fault"]["enum"]
            inner = schema.values() if isinstance(schema, dict) else schema
            for one in inner if isinstance(schema, (dict, list)) else ():
                yield from faults(one)

        schema = json.loads((ROOT / "docs/scenario.schema.json").read_text())
        self.assertCountEqual({*faults(schema)}, [*LASTING, *SUDDEN, *WITHOUT_EFFECT])


@needs_namespaces
class WitnessCase(Case):
    flags = ["--simulate"]

    def play(self, steps, verdict=PASS, **keys):
        # The waits measure time. Without a sleep they would count the lines of the step before.
        steps = [one for step in steps for one in ["sleep: 1ms"] * ("wait_for" in step) + [step]]
        self.steps = steps
        kind = self.kind(
            speaks="ip", time_scale=1, ready={"port": 7000}, formed=["true"],
            promises={"clocks": ["rate", "jump"]}, **keys,
            command=[*PYTHON, str(WITNESS), "{host}", "{address}", "{members:{name}={address}}"])
        self.squall(verdict, "run", *self.flags,
                    self.scenario(kind, ", ".join(steps), ONLY_CRASHES, "nodes: 2"))
        self.events = self.read("faults.jsonl")
        self.reports = [{**line, **json.loads(line["text"])} for node in ("n1", "n2")
                        for line in self.read(f"nodes/{node}.jsonl")
                        if line["event"] == "printed" and line["text"].startswith("{")]

    def read(self, name):
        return [*map(json.loads, (self.folder / "runs/latest" / name).read_text().splitlines())]

    def time_of(self, event, **fields):
        return next(line["mono_us"] for line in self.events
                    if line["event"] == event and fields.items() <= line.items())

    def time_of_mark(self, name):
        return self.time_of("step", number=1 + self.steps.index(f"mark: {name}"))

    def between(self, first, last):
        return Seen([one for one in self.reports if first <= one["mono_us"] < last])

    def while_starting(self, incarnation):
        """What n1 has done before it was ready counts however late a stalled host logs it."""
        began, ready = (self.time_of(event, node="n1", inc=incarnation)
                        for event in ("node_started", "node_ready"))
        later = self.between(ready, self.time_of_mark("after_restarted")).reports
        return Seen(self.between(began, ready).reports + [
            one for one in later
            if (one["starts"] if one["node"] == "n1" else one.get("is_ready") is False)])

    def during(self, name):
        return self.between(self.time_of_mark(name), self.time_of_mark(f"after_{name}"))

    def signals_of(self, incarnation):
        """Like systemd, squall may send a SIGCONT with its SIGTERM."""
        seen = Seen([one for one in self.reports if one["inc"] == incarnation])
        return [name for name in seen.of("n1", "signal", "name") if name != "SIGCONT"]

    def lasting(self, fault):
        keys, symptom = LASTING[fault]
        runs = fault not in STALLING
        down = ["{fault: kill, target: n1}", ticks("n2", 25)]
        self.play([*watch("before"), f"{{fault: {fault}, id: early, {keys}}}",
                   *watch("running", runs), *down, "restart: n1", *watch("restarted", runs),
                   "heal: early", *watch("healed"),
                   "{fault: kill, target: n1, restart_after: 0ms}", ticks("n2", 3),
                   f"{{fault: {fault}, id: late, {keys}}}", *watch("hit_while_starting", runs),
                   "heal: late"], **KEYS_OF_THE_KIND.get(fault, {}))
        seen = {name: self.during(name)
                for name in ("before", "running", "restarted", "healed", "hit_while_starting")}
        seen["starting"] = self.while_starting(2)
        if self.flags and runs:  # in real time, the node may be ready before the fault begins
            seen["hit_while_starting"] = self.between(self.time_of_mark("hit_while_starting"),
                                                      self.time_of("node_ready", node="n1", inc=3))
        outlasts_process = fault != "pause"
        wanted = {"before": False, "running": True, "starting": outlasts_process,
                  "restarted": outlasts_process, "healed": False, "hit_while_starting": True}
        if not self.flags and fault in OF_A_BUSY_MACHINE:
            wanted = {state: shows for state, shows in wanted.items() if shows}
        self.assertEqual({state: symptom(seen[state]) for state in wanted}, wanted,
                         {state: [one for one in seen[state].reports if one["what"] != "tick"]
                          for state in wanted if symptom(seen[state]) != wanted[state]})

    def sudden(self, fault):
        keys, name_of_signal, ends, files = SUDDEN[fault]
        step = f"{{fault: {fault}, {keys}}}"
        back = [ticks("n2", 10) if ends is not None else "sleep: 1ms", "restart: all"]
        self.play([*watch("before"), "mark: running", step, back[0], "mark: after_running", back[1],
                   *watch("restarted"), "{fault: kill, target: n1, restart_after: 0ms}",
                   # A connection has unread data only once n2's greeting has arrived.
                   """wait_for: {event: {type: printed, by: n2, text: '"is_greeted": true', """
                   "nth: 10}}",
                   "mark: starting", step, back[0], "mark: after_starting", back[1],
                   *watch("end")])
        whole = Seen(self.reports)
        self.assertEqual(self.during("before").of("n2", "closed", "result"), [])
        self.assertEqual(self.signals_of(1), [name_of_signal] if name_of_signal else [])
        if self.flags and files:  # one that is still starting is killed
            self.assertEqual(self.signals_of(3), [])
        self.assertEqual(whole.of("n1", "start", "files"),
                         ["empty", files, "kept", files] if files else ["empty", "kept"])
        for state in ("running", "starting") if ends is not None else ():
            self.assertEqual(self.during(state).ends, ends, state)

    def farewell(self, fault):
        keys, gets_through = ON_LINKS[fault]
        for end in "kill", "terminate", "kill, restart_after: 0ms":
            with self.subTest(end):
                heal = [] if gets_through else [ticks("n2", 25), "mark: healed", "heal: link"]
                self.play([ticks("n2", 5), f"{{fault: {fault}, id: link, {keys}}}", SAY_FAREWELL,
                           f"{{target: n1, fault: {end}}}", *heal,
                           "wait_for: {event: {type: printed, by: n2, text: all_heard}}"],
                          environment=WITH_FAREWELLS)
                heard = [one for one in self.reports if one["what"] == "heard"]
                self.assertEqual({one["way"]: one["result"] for one in heard}, FAREWELLS)
                for one in heard if heal else ():
                    if one["result"] == "EOF":
                        self.assertGreaterEqual(one["mono_us"], self.time_of_mark("healed"))


def with_a_test_for_each_row(case):
    def add(name, test, load=None):
        tier = "default" if name in case.IN_DEFAULT_TIER else None
        setattr(case, f"test_{name}", mark(tier, load)(test))

    for fault in ON_LINKS:
        add(f"farewell_under_{fault}", lambda self, one=fault: self.farewell(one),
            case.LOAD_OF_FAREWELLS)
    for table, check in (LASTING, case.lasting), (SUDDEN, case.sudden):
        for fault in table:
            def test(self, fault=fault, check=check):
                check(self, fault)
            add(fault, needs_own_root(test) if fault in WITH_NAMES else test)
    return case


@mark(tier="all")
@with_a_test_for_each_row
class Simulated(WitnessCase):
    IN_DEFAULT_TIER = ("clock", "disk_full", "farewell_under_delay", "kill", "power_loss")
    LOAD_OF_FAREWELLS = "computes"

    @mark(tier="default")
    def test_a_fault_without_effect_is_no_pass(self):
        for fault in WITHOUT_EFFECT:
            self.play([f"{{fault: {fault}}}", *watch("running")], verdict=UNKNOWN)
            self.assertIn("faults_took_effect", self.checks("unknown"))

    def test_the_peers_of_a_paused_node_see_its_connections_end(self):
        for fault in "reset", "kill":
            keys, _, ends, _ = SUDDEN[fault]
            self.play([*watch("before"), "{fault: pause, target: n1}", "mark: paused",
                       f"{{fault: {fault}, {keys}}}", ticks("n2", 25), "mark: after_paused",
                       "heal: all", "restart: all", *watch("end")])
            self.assertEqual(self.during("paused").ends, ends)

    def test_a_close_arrives_when_its_partition_is_healed(self):
        for restart in [], ["restart: n1"]:
            self.play([*watch("before"), "{fault: partition, id: cut, isolate: n1}", "mark: apart",
                       ticks("n1", 10), "{fault: kill, target: n1}", *restart, ticks("n2", 10),
                       "mark: after_apart", "mark: healed", "heal: cut", ticks("n2", 25),
                       "mark: after_healed"])
            self.assertEqual(self.during("apart").ends, {})
            self.assertEqual(self.during("healed").ends[True], "EOF")

    def test_the_last_words_of_a_server_are_lost_with_its_machine(self):
        for end in "power_loss", "kill, machine: down":
            with self.subTest(end):
                self.play([ticks("n2", 5), "{fault: partition, id: cut, isolate: n1}", SAY_FAREWELL,
                           f"{{target: n1, fault: {end}}}", "restart: n1", "heal: cut",
                           "wait_for: {event: {type: printed, by: n2, text: all_heard}}"],
                          environment=WITH_FAREWELLS)
                self.assertEqual({one["result"] for one in self.reports if one["what"] == "heard"},
                                 {"ECONNRESET"})

    @mark(tier="default")
    def test_a_wrong_clock_is_there_from_the_first_instruction(self):
        self.play(["{fault: clock, target: n1, jump: -1h}", "{fault: kill, target: n1}",
                   "restart: n1", ticks("n1", 10)])
        first, second = Seen(self.reports).of("n1", "start", "date")
        self.assertLess(second, first - 3000)


@mark(tier="all", load="waits")
@with_a_test_for_each_row
class OnProcesses(Simulated):
    IN_DEFAULT_TIER = ("kill",)
    LOAD_OF_FAREWELLS = "busy"
    flags = []


@mark(load="waits")
class OnLinux(Case):
    """The same witnesses without squall, on loopback: the table asks for what Linux does."""

    def start(self, name, *before):
        subnet = "127.{}.{}".format(*divmod(os.getpid() % 65536, 256))
        (self.folder / name).mkdir(exist_ok=True)
        node = subprocess.Popen(
            [*before, *PYTHON, WITNESS, name, f"{subnet}.{name[1]}",
             f"n1={subnet}.1,n2={subnet}.2"], cwd=self.folder / name, stdout=subprocess.PIPE)
        self.addCleanup(node.communicate)
        self.addCleanup(node.kill)
        return node

    def reports(self, node, what, count=1):
        lines = (one for one in map(json.loads, node.stdout) if one["what"] == what)
        return [next(lines) for _ in range(count)]

    def test_the_end_of_a_process(self):
        for fault, number in ("kill", signal.SIGKILL), ("terminate", signal.SIGTERM):
            _, name_of_signal, ends, files = SUDDEN[fault]
            victim, peer = self.start("n1"), self.start("n2")
            self.reports(victim, "greeted", 2)
            self.reports(victim, "disk")
            victim.send_signal(number)
            closed = self.reports(peer, "closed", 2)
            self.assertEqual({one["is_read"]: one["result"] for one in closed}, ends)
            signals = [one["name"] for one in map(json.loads, victim.stdout) if "name" in one]
            self.assertEqual(signals, [name_of_signal] if name_of_signal else [])
            self.assertEqual(self.reports(self.start("n1"), "start")[0]["files"], files)
            self.doCleanups()
            self.setUp()

    def test_each_way_to_end_a_connection(self):
        for number in signal.SIGKILL, signal.SIGTERM:
            environment = ["env", f"FAREWELLS={WITH_FAREWELLS['FAREWELLS']}"]
            victim, peer = self.start("n1", *environment), self.start("n2", *environment)
            (self.folder / "n1/go").touch()
            self.reports(victim, "said")
            victim.send_signal(number)
            heard = self.reports(peer, "heard", len(FAREWELLS))
            self.assertEqual({one["way"]: one["result"] for one in heard}, FAREWELLS)
            self.doCleanups()
            self.setUp()

    @needs_mounts
    def test_a_full_disk(self):
        full = 'mount -t tmpfs -o size=4k none . && cd "$PWD" && exec "$@"'
        victim = self.start("n1", *WITH_OWN_MOUNTS, "sh", "-c", full, "sh")
        seen = Seen([{"node": "n1", **one} for one in self.reports(victim, "disk", 3)])
        self.assertTrue(LASTING["disk_full"][1](seen))
