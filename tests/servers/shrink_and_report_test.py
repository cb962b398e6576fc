# SPDX-License-Identifier: Apache-2.0
"""What follows the failure of a server: shrinking, its report, the fix, and a replay elsewhere."""
import json
import re
import shutil
import subprocess

from kit import FAIL, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark, needs_mounts, needs_namespaces
from server_kit import needs_debians_etcd

TOY = ROOT / "tests/servers/toy"
# It cannot start a second time if BUG is set, and its output has its path.
SERVER = """#!/bin/sh
[ "$1" = --version ] && {{ echo {version}; exit; }}
echo "started as $0"; cat "$(dirname "$0")/../motto"
[ {has_bug} = True -a -n "$BUG" -a -e used ] && {{ echo 'panic: *used* ```'; exit 2; }}
touch used; exec /usr/bin/python3 -SB "$@"
"""
STEPS = ("sleep: 10ms, {name: a, fault: pause, target: n2, duration: 10ms}, "
         "{name: b, fault: kill, target: n1, restart_after: 0ms}, sleep: 300ms, "
         "{name: c, fault: loss, percent: 7}, sleep: 1s")
# For each command of the chapter: what both its output and the chapter say.
CHAPTER = [["fail watch.early_progress"],
           ["It reproduces", r"to \d steps?, 0 faults", "Signature: watch.early_progress",
            "it fails in [3-6] of 6 simulated", "tracker: .*issue.md", "point of no return is"],
           [],
           ["fail watch.early_progress"],
           ["still there: watch.early_progress Not confirmed: .* with etcd 3.4.23"]]


@needs_namespaces
class Installed(Case):
    def install(self, place, has_bug=True, version="1.0"):
        """Returns the kind."""
        home = self.folder / place
        shutil.copytree(TOY, home / "kind")
        (home / "bin").mkdir()
        (home / "motto").write_text("the motto\n")
        (home / "bin/db").write_text(SERVER.format(has_bug=has_bug, version=version))
        (home / "bin/db").chmod(0o755)
        (home / "kind/db.yaml").write_text(json.dumps({
            "name": "db", "speaks": "ip", "time_scale": 1, "ready": {"text": "the toy is up"},
            "command": ["db", "{here}/server.py", "{name}", "{config}/../../ledger",
                        "{peers:{address}}"],
            "version_command": ["db", "--version"], "inherits": [], "evidence": ["leader"],
            "environment": {"CONFIG": "{config}"}, "ignores": ["all"],
            "driver": ["/usr/bin/python3", "-SB", "{here}/driver.py"]}))
        return f"{home}/kind/db.yaml:{home}/bin/db BUG=1"

    def fail_once(self, kind, *flags):
        scenario = self.scenario(json.dumps(kind), STEPS, "", "nodes: 3")
        self.squall(FAIL, "run", "--simulate", scenario, *flags)
        return (self.folder / "runs/latest").resolve()


class RandomOffsets(Case):
    def last_choices(self, steps):
        scenario = self.scenario("squall-node", steps, "", "nodes: 7")
        self.squall(PASS, "run", "--simulate", "--keep", "always", scenario)
        log = self.folder / "runs/latest/faults.jsonl"
        events = map(json.loads, log.read_text().splitlines())
        return [event["nodes"] for event in events if event["event"] == "target_resolved"][-1]

    def test_a_step_keeps_its_choices_without_the_steps_before_it(self):
        coin, last = "{chance: 50, sleep: 1ms}", "mark: m, nodes: some"
        chosen = self.last_choices(f"{coin}, {coin}, {{{last}}}")
        self.assertNotEqual(self.last_choices(f"{coin}, {{{last}}}"), chosen)
        for before in ("", f"{coin}, ", f"{coin}, " * 5):
            self.assertEqual(self.last_choices(f"{before}{{{last}, random_offset: 2}}"), chosen)


@mark(tier="all")
@needs_mounts
class MovedRun(Installed):
    def evidence(self, run):
        return [log.read_text() for log in sorted(run.glob("nodes/n*.*"))]

    def test_a_run_repeats_after_its_kind_and_binary_have_moved(self):
        kept = self.fail_once(self.install("ci/job"), "--set", "log_syscalls=true")
        self.assertIn("ci/job/bin/db\nthe motto", (kept / "nodes/n1.stderr").read_text())
        for place in ("a/much/deeper/laptop", "third"):
            shutil.rmtree(self.folder / "ci", ignore_errors=True)
            kind = self.install(place)
            self.squall(PASS, "debug", kept, "--kind", kind, "--", "true", says="equals the rec")
            said = self.squall(FAIL, "run", "--simulate", kept / "scenario.yaml", "--kind", kind,
                               says="files have moved")
            self.assertNotIn("may not repeat", said)
            replay = (self.folder / "runs/latest").resolve()
            self.assertEqual(self.evidence(replay), self.evidence(kept))
            self.assertFalse((self.folder / "ci").exists())
            kept = replay

    def test_another_binary_is_never_hidden_behind_the_kept_path(self):
        kept = self.fail_once(self.install("ci"))
        said = self.squall(PASS, "run", "--simulate", kept / "scenario.yaml",
                           "--kind", self.install("fixed", False), says="may not repeat")
        self.assertNotIn("files have moved", said)


@mark(tier="all")
class ShrinkAndConfirm(Installed):
    @mark(load="busy")
    def test_from_the_failure_to_its_fix(self):
        said = self.squall(FAIL, "shrink", "--confirm", 0, self.fail_once(self.install("old")),
                           says="to 1 step, 1 fault, 3 nodes.* point of no return is the start")
        self.assertIn("With other seeds it fails in 6 of 6", said)
        report = (self.folder / re.search(r"tracker: (\S+)", said)[1]).read_text()
        for part in ("# db 1.0: panic: \\*used\\*", "bin/db ./server.py n1", "BUG=1",
                     "2. Kill n1 with SIGKILL", "No node crashes", "````text\nstarted as"):
            self.assertIn(part, " ".join(report.split(" \\\n  ")))
        # The reader has none of the reporter's paths, only the attached files.
        self.assertNotIn(str(self.folder), report)
        self.assertIn("It needs the kind file db.yaml in the same folder", report)
        shutil.copytree(self.folder / "old/kind", self.folder, dirs_exist_ok=True)
        self.write("pasted.yaml", re.search(r"```text\n(version: 1.*?)```", report, re.S)[1])
        self.squall(FAIL, "run", "--simulate", "pasted.yaml", says="panic")

        shrunk = re.search(r"confirm (\S+)", said)[1]
        self.install("new", False, "1.1")
        self.install("newer", True, "1.2")
        self.squall(PASS, "confirm", shrunk, "--binary", "new/bin/db", says="Confirmed.* db 1.1")
        # The bug needs its variable, so the other binary must get that too.
        said = self.squall(FAIL, "confirm", shrunk, "--binary", "newer/bin/db", says="still there")
        self.assertRegex(said, "run --simulate --set .*newer/bin/db BUG=1")

    def test_only_a_server_has_a_binary(self):
        scenario = self.scenario("squall-node")
        self.squall(USAGE, "confirm", "--failed", "1/1", scenario, "--binary", "/bin/sh",
                    says="squall-node is none")
        self.squall(USAGE, "confirm", scenario, "--binary", "missing", says="missing")


@needs_namespaces
class Amplified(Case):
    @mark(tier="all")
    def test_a_correct_server_stays_live_under_all_that_the_shrinker_adds(self):
        steps = ("{fault: delay, latency: 4ms, jitter: 3ms}, "
                 "{fault: slow_disk, target: all, calls: sync, latency: 8ms}, "
                 "wait_for: {leader: stable}, {fault: kill, target: leader, restart_after: 500ms}, "
                 "sleep: 3s, heal: all")
        scenario = self.scenario("etcd", steps, "workload: {clients: 32, rate: 1000}\n"
                                                "checks: [liveness, convergence]")
        self.squall(PASS, "run", "--simulate", scenario, "--seed", 1)
        self.assertLessEqual({"liveness", "convergence"}, set(self.checks("pass")))


@needs_namespaces
@needs_debians_etcd
class Chapter(Case):
    """The commands of docs/failures.md, except the one for etcd 3.5.30, which no package has."""

    def shell(self, command):
        done = subprocess.run(["sh", "-c", command], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return " ".join(done.stdout.split())

    @mark(tier="all", load="busy")
    def test_each_command_says_what_the_chapter_shows(self):
        (self.folder / "squall").symlink_to(SQUALL)
        (self.folder / "docs").symlink_to(ROOT / "docs")
        page = (ROOT / "docs/failures.md").read_text()
        commands = re.findall(r"^\$ (.*)", page, re.M)
        commands = [command for command in commands if "--binary" not in command]
        self.assertEqual(len(commands), len(CHAPTER))
        for command, phrases in zip(commands, CHAPTER):
            said = self.shell(command)
            for phrase in phrases:
                self.assertRegex(" ".join(page.split()), phrase)
                self.assertRegex(said, phrase, command)
        report = (self.folder / "issue.md").read_text()
        self.assertEqual(re.findall(r"^(#+ (?!n1).*)", report, re.M),
                         re.findall(r"^    (#+ .*)", page, re.M))


@mark(load="waits")
@needs_namespaces
class TwoBugs(Case):
    def shrink(self, exit_code, other_starts, named="runs/latest"):
        """Returns the details of the failures that were shrunk."""
        self.write("starts", "")
        self.write("server.sh", f"""echo >>"$1/starts"; echo listening; sleep 0.3
            case $(wc -l <"$1/starts") in {other_starts}) echo 'panic: other';; *) echo 'panic: own'
            esac; exit 2""")
        kind = self.kind(speaks="ip", command=["sh", "{here}/server.sh", "{here}"], time_scale=1,
                         ready={"text": "listening"}, formed=["true"])
        self.squall(FAIL, "run", self.scenario(kind, "sleep: 5s", "", "nodes: 1"))
        self.squall(exit_code, "shrink", named, "--shrink-for", "1s", "--jobs", "1")
        return [check["detail"] for file in self.folder.glob("runs/s/*/shrunk.yaml")
                for check in json.loads((file.parent / "result.json").read_text())["checks"]
                if "detail" in check]

    def test_the_recorded_failure_is_shrunk(self):
        self.assertEqual(self.shrink(FAIL, "2"), ["panic: own"])

    @mark(tier="all")
    def test_no_other_failure_takes_its_place(self):
        self.assertEqual(self.shrink(UNKNOWN, "[2-9]", "runs/latest/scenario.yaml"), [])
