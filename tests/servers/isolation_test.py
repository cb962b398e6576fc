# SPDX-License-Identifier: Apache-2.0
"""A run depends on nothing of the user's shell and machine that its folder does not record."""
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import unittest
from unittest import mock

from kit import FAIL, HARNESS_ERROR, PASS, SQUALL, USAGE, Case, mark, needs_namespaces
from server_kit import DRIVER

PYTHON = ["/usr/bin/python3", "-SB"]
MODES = [[], ["--simulate"]]
ONLY_CRASHES = "checks: [no_crash]\nfinish: {converge: false}"
SERVES = "echo up; exec sleep 600"
SECRET = "hunter2"
# A program on stdin and stdout, which first runs the script in its argument.
PROGRAM = """
import json, os, sys
line = json.loads(input())
print(json.dumps({"src": line["dest"], "dest": line["src"],
                  "body": {"type": "init_ok", "in_reply_to": 1}}), flush=True)
os.execv("/bin/sh", ["sh", "-c", "exec 3>&1 >&2; " + sys.argv[1]])
"""


def shell(script):
    return ["sh", "-c", script]


def exported(**variables):
    return mock.patch.dict(os.environ, variables)


class Server(Case):
    def server(self, script=SERVES, **keys):
        self.write("driver.py", DRIVER)
        usual = {"speaks": "ip", "command": shell(script), "ready": {"text": "up"}, "time_scale": 1,
                 "driver": [*PYTHON, "{here}/driver.py", "{here}"], "operations": ["read", "put"],
                 "ignores": ["all"]}
        return self.kind(**usual | keys)

    def program(self, script, **keys):
        return self.kind(speaks="maelstrom", command=[*PYTHON, "-c", PROGRAM, script], **keys)

    def play(self, kind, *flags, exit_code=PASS, nodes=1, steps="sleep: 300ms"):
        scenario = self.scenario(json.dumps(kind), steps, ONLY_CRASHES, f"nodes: {nodes}")
        return self.squall(exit_code, "run", scenario, *flags)

    def kept(self, name):
        return (self.folder / "runs/latest" / name).read_text()

    def names_in(self, file):
        lines = (self.folder / file).read_text().splitlines()
        return {line.split("=")[0] for line in lines} - {"PWD", "SHLVL", "_", "TMPDIR"}


@mark(tier="all")
@needs_namespaces
class Variables(Server):
    FIXED = {"PATH", "HOME", "LANG", "TZ"}

    @mark(load="waits")
    def test_each_command_gets_only_the_fixed_and_the_listed_variables(self):
        driver = "env >{here}/driver; exec /usr/bin/python3 -SB {here}/driver.py {here}"
        kind = self.server("env >{here}/server; " + SERVES, driver=shell(driver),
                           setup=[shell("env >{here}/setup")], formed=shell("env >{here}/formed"),
                           initiate=[shell("env >{here}/initiate")],
                           inherits=["LISTED", "DB_*", "SPDLOG_LEVEL"], environment={"OWN": "1"})
        for mode in MODES:
            with exported(LISTED="1", DB_A="1", LISTED_NOT="1", PATH=os.defpath + ":/mine"):
                self.play(kind + ":PASSED=1", "--log-level", "info", *mode)
            for command in ("server", "driver", "setup", "formed", "initiate"):
                self.assertEqual(self.names_in(command),
                                 self.FIXED | {"LISTED", "DB_A", "OWN", "PASSED"}, (command, mode))
                self.assertNotIn("/mine", (self.folder / command).read_text())
                self.assertRegex((self.folder / command).read_text(), "HOME=.*/nodes/n1\n")
                (self.folder / command).unlink()

    @mark(load="waits")
    def test_so_does_a_program(self):
        kind = self.program("env >{here}/node; exec sleep 600", inherits=["LISTED"])
        for mode in MODES:
            with exported(LISTED="1", OTHER="1"):
                self.play(kind, *mode)
            self.assertEqual(self.names_in("node") - {"SQUALL_SEED"}, self.FIXED | {"LISTED"})
            (self.folder / "node").unlink()

    @mark(tier="default")
    def test_a_kind_without_a_list_inherits_nothing(self):
        self.write("db.sh", 'env >"$1"; : "${IN_SCRIPT-}"; ' + SERVES + "\n" + "#" * 128)
        kind = self.server(command=["sh", "{here}/db.sh", "{here}/server"])
        for mode in MODES:
            with exported(OTHER="1", MINE_DIR="1", IN_SCRIPT="1", IN="1"):
                said = self.play(kind, "--log-level", "info", *mode)
            self.assertEqual(self.names_in("server"), self.FIXED)
            self.assertRegex((self.folder / "server").read_text(), "HOME=.*/nodes/n1\n")
            self.assertIn("ignores the exported variables IN_SCRIPT, MINE_DIR.", said)

    def test_the_shell_does_not_change_a_simulated_run(self):
        kind = self.server("grep stack /proc/self/maps; wc -c /proc/self/environ; " + SERVES,
                           inherits=[])
        self.play(kind, "--simulate")
        first = self.kept("nodes/n1.jsonl"), self.kept("provenance.json")
        with exported(OTHER="x" * 5000, HOME="/elsewhere", PATH=os.environ["PATH"] + ":/mine"):
            self.play(kind, "--simulate", "--log-level", "debug")
        self.assertEqual((self.kept("nodes/n1.jsonl"), self.kept("provenance.json")), first)

    @mark(tier="default")
    def test_an_ignored_variable_is_named_once_without_its_value(self):
        kind = self.server(inherits=["DB_OK"], warns_about=["DB_*"],
                           options={"READS=local": {"description": "stale"}})
        with exported(DB_FILE=SECRET, DB_OK="1", READS="local", OTHER="1"):
            said = self.play(kind, "--simulate", "--repeat", "2")
            self.assertEqual(re.findall(r"ignores the exported (.*?)\.", said),
                             ["variables DB_FILE, READS"])
            self.assertIn("kind.yaml:DB_FILE=VALUE", said)
            self.assertNotIn(SECRET, said)
            self.assertNotIn("exported", self.play(kind + ":DB_FILE=a READS=local", "--simulate"))

    def test_an_inherited_option_is_named(self):
        kind = self.server(inherits=["READS"],
                           options={"READS=local": {"promises": {"stale": ["read"]}}})
        with exported(READS="local"):
            self.assertRegex(self.play(kind, "--simulate"),
                             r"does not select its option.* --kind \S+:READS=local")
            self.assertNotIn("exported", self.play(kind + ":READS=local", "--simulate"))

    def test_bad_lists_are_refused(self):
        for keys, says in [({"inherits": "PATH"}, "expected a list of names"),
                           ({"inherits": ["A=b"]}, "expected the name of a variable")]:
            self.squall(USAGE, "validate", self.server(**keys), says=says)


@mark(tier="all")
@needs_namespaces
class KeptRuns(Server):
    def setUp(self):
        super().setUp()
        self.install("1.2.3")
        self.keys = {"command": ["{here}/db"], "version_command": ["{here}/db", "--version"],
                     "inherits": ["DB_*"]}

    def install(self, version, name="db"):
        self.write(name, f'#!/bin/sh\n[ "$1" ] || {{ {SERVES}; }}\n'
                         f"echo asked >>{self.folder}/asked; echo db2 v{version}, built today\n")
        (self.folder / name).chmod(0o755)

    def again(self):
        return self.squall(PASS, "run", "--simulate", "moved/scenario.yaml")

    def keep(self):
        said = self.play(self.server(**self.keys), "--simulate")
        (self.folder / "runs/latest").resolve().rename(self.folder / "moved")
        return said

    def test_the_folder_has_versions_and_names_but_no_value(self):
        with exported(DB_PASSWORD=SECRET, OTHER="1"):
            self.assertIn("seed 1, simulated, mine 1.2.3", self.keep())
            self.assertNotIn("may not repeat", self.again())
        kept = json.loads((self.folder / "moved/provenance.json").read_text())
        self.assertIn(os.uname().release, kept["kernel"])
        self.assertEqual([(kind["version"], kind["text"]) for kind in kept["kinds"]],
                         [("1.2.3", (self.folder / "kind.yaml").read_text())])
        self.assertEqual({pathlib.Path(file["path"]).name for file in kept["files"]},
                         {"db", "driver.py", "python3"})
        self.assertEqual(kept["variables"], ["DB_PASSWORD"])
        self.assertIn('"system":"mine 1.2.3"', (self.folder / "moved/faults.jsonl").read_text())
        for file in filter(pathlib.Path.is_file, (self.folder / "moved").rglob("*")):
            self.assertNotIn(SECRET.encode(), file.read_bytes(), file)

    def test_a_replay_names_each_difference(self):
        with exported(DB_GONE="1", DB_SAME="1"):
            self.keep()
        self.install("1.3.0")
        self.server(**self.keys, description="edited")
        self.write("driver.py", DRIVER + "# edited\n")
        record = self.folder / "moved/provenance.json"
        record.write_text(record.read_text().replace(os.uname().release, "2.6"))
        with exported(DB_NEW="1", DB_SAME="1"):
            said = self.again()
        for difference in ("version of mine was 1.2.3, and is 1.3.0", "db has changed",
                           "driver.py has changed", "kind.yaml has changed",
                           "kernel was Linux 2.6", "only the kept run had: DB_GONE",
                           "only this run has: DB_NEW"):
            self.assertIn(difference, said)
        self.assertNotIn("DB_SAME", said)

    @mark(tier="default")
    def test_a_kind_that_inherits_all_notices_any_new_variable(self):
        self.keys["inherits"] = ["*"]
        self.keep()
        with exported(OTHER="1"):
            self.assertIn("only this run has: OTHER", self.again())
        self.squall(PASS, "run", "moved/scenario.yaml", says="was simulated, and this one lacks")

    @mark(tier="default")
    def test_a_damaged_record_is_not_taken_for_equal(self):
        self.keep()
        (self.folder / "moved/provenance.json").write_text('{"kinds": 1')
        self.assertIn("provenance.json is damaged", self.again())

    def test_a_soak_names_the_version_of_its_binary_and_asks_once(self):
        self.install("2.0-rc.1", "other")
        grammar = self.write("g.yaml", "grammar: g\nextends: servers\nmotif_count: 1\n")
        done = subprocess.run(
            [SQUALL, "soak", grammar, "--simulate", "--kind", self.server(**self.keys) + ":./other",
             "--seeds", "3", "--nodes", "1", "--rate", "5", "--faults", "kill", "--jobs", "1",
             "--keep-going", "--no-shrink", "--log-level", "info"],
            cwd=self.folder, text=True, capture_output=True)
        self.assertRegex(done.stdout, "(?s)simulated, mine 2.0-rc.1\n.*3 seeds")
        self.assertEqual((self.folder / "asked").read_text(), "asked\n")
        self.assertEqual(len(re.findall('hashes ".*/other"', done.stderr)), 1)

    def test_the_version_command_has_no_network_and_may_fail(self):
        script = "echo 1.$(readlink /proc/self/ns/net | tr -dc 0-9)"
        kind = self.server(version_command=shell(script))
        namespace = re.search(r"mine 1\.(\d+)", self.play(kind, "--simulate"))[1]
        self.assertNotEqual(f"net:[{namespace}]", os.readlink("/proc/self/ns/net"))
        for command in (shell("echo error 1.2; exit 1"), ["no-such-program"], ["yes", "1.2"]):
            self.play(self.server(version_command=command), "--simulate")
            self.assertIn('"system":"mine"', self.kept("faults.jsonl"))


@mark(tier="all", load="waits")
@needs_namespaces
class SharedMemory(Server):
    def setUp(self):
        super().setUp()
        self.name = pathlib.Path("/dev/shm", self.folder.name)
        self.addCleanup(self.name.unlink, missing_ok=True)
        self.script = (f"set -eC; echo >{self.name}; "
                       "readlink /proc/self/ns/ipc >>{here}/namespaces; " + SERVES)

    def assert_isolated(self):
        self.assertFalse(self.name.exists())
        namespaces = set((self.folder / "namespaces").read_text().split())
        self.assertEqual(len(namespaces - {os.readlink("/proc/self/ns/ipc")}), 3)

    def test_servers_use_one_name_and_leave_nothing(self):
        self.play(self.server(self.script), nodes=3)
        self.assert_isolated()

    @unittest.skipIf(os.getuid(), "a program gets namespaces only from root")
    def test_so_do_programs(self):
        self.play(self.program(self.script), nodes=3)
        self.assert_isolated()

    def test_the_run_and_the_kind_may_lie_in_dev_shm(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(dir="/dev/shm"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.play(self.server("echo data >file; sync file .; " + self.script), nodes=3,
                  steps="sleep: 1ms")
        self.assert_isolated()
        self.assertEqual(self.kept("nodes/n2/work/file"), "data\n")

    def test_a_file_in_dev_shm_that_the_kind_names_stays_visible(self):
        given = pathlib.Path(f"{self.name}.conf")
        given.write_text("")
        self.addCleanup(given.unlink)
        self.play(self.server(f"cat {given} || exit; " + self.script,
                              environment={"CONF": str(given)}), nodes=3)
        self.assert_isolated()


@mark(tier="all", load="waits")
@needs_namespaces
class Crashes(Server):
    def assert_crash(self, kind, mode, how, exit_code, signal):
        said = self.play(kind, *mode, exit_code=FAIL, steps="sleep: 1m")
        self.assertIn(f"with {how}: fatal: no luck", said)
        self.assertLessEqual(set(re.findall(r"exit code \d+|SIG[A-Z]+|signal \d+", said)), {how})
        (exited,) = [line for line in map(json.loads, self.kept("faults.jsonl").splitlines())
                     if line["event"] == "node_exited"]
        self.assertEqual((exited["exit_code"], exited["signal"]), (exit_code, signal))
        self.squall(FAIL, "check", "runs/latest")

    def test_a_crash_has_only_the_code_of_the_server(self):
        # From squall's own node, the first two would blame the environment.
        for end, *expected in [("exit 0", "exit code 0", 0, 0), ("exit 3", "exit code 3", 3, 0),
                               ("kill -SEGV $$", "SIGSEGV", -1, 11)]:
            script = ("ulimit -c 0; echo up; until [ -e {here}/key_squall_formed ]; do sleep 0.05; "
                      f"done; echo fatal: no luck; {end}")
            for mode in MODES:
                with self.subTest(end=end, mode=mode):
                    (self.folder / "key_squall_formed").unlink(missing_ok=True)
                    self.assert_crash(self.server(script), mode, *expected)

    def test_so_has_that_of_a_program(self):
        for mode in MODES:
            self.assert_crash(self.program("sleep 0.2; echo fatal: no luck; exit 4"), mode,
                              "exit code 4", 4, 0)

    def test_so_has_the_error_about_a_server_that_cannot_start(self):
        for mode in MODES:
            said = self.play(self.server("exit 7"), *mode, exit_code=HARNESS_ERROR)
            self.assertIn("n1: the server ended with exit code 7 before it was ready", said)


@needs_namespaces
class Verify(Server):
    CAUSE = "fatal: the certificate of this server is not valid before the year 2020"

    def kept_runs(self, said):
        folders = re.findall(r"squall logs (\S+)", said)
        for folder in folders:
            self.assertTrue(pathlib.Path(folder, "result.json").exists())
        return len(folders)

    @mark(tier="all", load="waits")
    def test_it_goes_on_after_a_failure_and_keeps_its_run(self):
        # Its peers need traffic for the partition. It ends at a restart, and in the simulator.
        self.write("server.py", f"""
import os, socket, sys, time
print("up", flush=True)
for _ in range(10 if os.path.exists("ran") or time.gmtime().tm_year < 2020 else 10**6):
    open("ran", "w")
    for peer in sys.argv[1].split(","):
        socket.socket(type=socket.SOCK_DGRAM).sendto(b".", (peer, 9))
    time.sleep(0.005)
sys.exit("{self.CAUSE}")
""")
        kind = self.server(command=[*PYTHON, "{here}/server.py", "{peers:{address}}"],
                           operations=["read", "put", "cas"])
        said = self.squall(FAIL, "kinds", "--verify", kind)
        self.assertRegex(said, "ok step 2.* FAILED step 3: cas .* ok step 4: the cluster.* "
                               f"FAILED step 5: all nodes restart.*{self.CAUSE}.* "
                               r"skip step 7: the data is gone [a-z ]* It depends on step 5\. "
                               "ok step 8: long values[a-z ]* "
                               f"mine was not verified in the simulator: .*{self.CAUSE}")
        self.assertNotIn("outside {state}", said)
        self.assertEqual(self.kept_runs(said), said.count("FAILED") + 1)

    def test_nothing_follows_a_server_that_does_not_start(self):
        said = self.squall(HARNESS_ERROR, "kinds", "--verify", self.server("echo no; exit 2"))
        self.assertEqual((said.count("It depends on step 1."), self.kept_runs(said)), (6, 1))
        self.assertNotIn("simulator", said)


@needs_namespaces
class EscapedSpaces(Server):
    def test_they_work_in_each_part_of_a_kind_and_in_the_printed_command(self):
        self.server(inherits=[])
        (self.folder / "my dir").mkdir()
        for name in ("kind.yaml", "driver.py"):
            shutil.move(self.folder / name, self.folder / "my dir")
        self.write("my dir/my db",
                   '#!/bin/sh\necho up; sleep 1; echo "fatal: [$A|$B|$3]"; exit 9\n')
        (self.folder / "my dir/my db").chmod(0o755)
        kind = r"my\ dir/kind.yaml:my\ dir/my\ db A=a\ b B=c-d --name=e\ f"
        scenario = self.scenario("squall-node", "sleep: 1m", ONLY_CRASHES, "nodes: 1")
        done = subprocess.run([SQUALL, "run", "--simulate", "--kind", kind, scenario],
                              cwd=self.folder, text=True, capture_output=True)
        again = shlex.split(re.search("run it again: (.*)", done.stdout)[1])[1:]
        for arguments in (again, ["run", "--simulate", "runs/latest/scenario.yaml"]):
            self.squall(FAIL, *arguments, says=re.escape("[a b|c-d|--name=e f]"))


@needs_namespaces
class ShippedKinds(Case):
    def test_etcd_leaves_the_database_of_the_user_alone(self):
        if "not here" in self.lines("kinds", "etcd"):
            self.skipTest("etcd is not installed")
        config = self.folder / self.write("my.yml", f"data-dir: {self.folder}/mine\n")
        scenario = self.scenario("etcd", "put: {key: x, value: a}", "", "nodes: 1")
        with exported(ETCD_CONFIG_FILE=str(config), READS="nonsense"):
            self.squall(PASS, "run", "--simulate", scenario,
                        says=r"ignores the exported variables ETCD_CONFIG_FILE, READS.* "
                             r"--kind etcd:ETCD_CONFIG_FILE=VALUE .*simulated, etcd 3\.\d")
        self.assertFalse((self.folder / "mine").exists())
