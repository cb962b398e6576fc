# SPDX-License-Identifier: Apache-2.0
"""What the commands do with their users' files and texts."""
import json
import os
import re
import resource
import shutil
import signal
import stat
import subprocess
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

from kit import SQUALL, mark

PASS, FAIL, UNKNOWN, HARNESS_ERROR, USAGE, NO_MATCH = range(6)
PASSING = "version: 1\nname: s\nsteps: [{agree: {nodes: 3}}]\n"
FAILING = "version: 1\nname: t\nsteps: [{expect: {leader: two}}]\n"
GRAMMAR = "grammar: g\nextends: default\n"
KIND = "name: k\nspeaks: log\nlibrary: builtin\n"
RUN = "run", "--simulate"


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        Path("s.yaml").write_text(PASSING)
        Path("t.yaml").write_text(FAILING)

    def squall(self, code, *words, says="", **how):
        how.setdefault("stdout", subprocess.PIPE)
        done = subprocess.run([SQUALL, *words], stderr=subprocess.STDOUT, text=True, timeout=120,
                              check=False, **how)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(says, done.stdout or "")
        return done.stdout


class KeptRuns(InFolder):
    def test_a_folder_does_not_stand_for_the_runs_in_it(self):
        for out in "runs", "deep/down", ".":
            self.squall(FAIL, *RUN, "t.yaml", "--out", out)
        os.remove("t.yaml")
        self.squall(PASS, *RUN, ".")
        self.assertNotIn("scenario.yaml", self.squall(PASS, "validate", "."))
        with open("deep/down/latest/shrunk.yaml", "w"):
            pass
        for named in "deep/down/latest", "deep/down/latest/scenario.yaml":
            self.squall(FAIL, *RUN, named)

    def test_a_users_scenario_may_have_the_name_of_a_copy(self):
        os.makedirs("runs/mine")
        os.rename("t.yaml", "runs/mine/scenario.yaml")
        with open("runs/mine/result.json", "w"):
            pass
        self.squall(FAIL, *RUN, ".")


class DamagedCache(InFolder):
    def test_a_flipped_bit_costs_no_memory(self):
        def peak_megabytes():
            suite = subprocess.Popen([SQUALL, *RUN, "s.yaml", "t.yaml", "--keep", "never"],
                                     env={**os.environ, "XDG_CACHE_HOME": os.getcwd()},
                                     stdout=subprocess.DEVNULL)
            _, status, usage = os.wait4(suite.pid, 0)
            suite.returncode = os.waitstatus_to_exitcode(status)
            self.assertEqual(suite.returncode, FAIL)
            return usage.ru_maxrss // 1024

        sound = peak_megabytes()
        (cache,) = Path("squall/suites").iterdir()
        damaged = bytearray(cache.read_bytes())
        damaged[3] ^= 0x20
        cache.write_bytes(damaged)
        self.assertLess(peak_megabytes(), sound + 250)


@mark(tier="all")
class Outputs(InFolder):
    def setUp(self):
        super().setUp()
        self.squall(PASS, *RUN, "s.yaml")
        self.squall(PASS, "soak", "--simulate", "--seeds", "2", "--shard", "1/1", "--out", "soak")

    def commands(self):
        """Each option that names an output, with the beginning of that output."""
        return [((*RUN, "s.yaml", "--out", "other", "--junit"), "<?xml"),
                (("report", "--out"), "<!doctype"),
                (("merge", "soak", "--coverage"), '{"seeds"'),
                (("soak", "--simulate", "--seeds", "1", "--coverage"), '{"seeds"')]

    def test_links_stay_and_their_target_keeps_its_mode(self):
        os.mkdir("in")
        os.symlink("../target", "in/link")
        for words, start in self.commands():
            self.squall(PASS, *words, "in/link")  # dangling
            size = os.path.getsize("target")
            Path("target").write_text("old" * size)
            os.chmod("target", 0o600)
            os.link("target", "second")
            self.squall(PASS, *words, "in/link")
            self.assertTrue(Path("second").read_text().startswith(start))
            self.assertNotIn("oldold", Path("second").read_text())
            self.assertEqual(stat.S_IMODE(os.stat("in/link").st_mode), 0o600)
            self.assertTrue(os.path.islink("in/link"))
            os.remove("target")
            os.remove("second")

    def test_a_fifo_gets_the_output_once(self):
        os.mkfifo("fifo")
        for words, start in self.commands():
            with open("copy", "wb") as copy, subprocess.Popen(["cat", "fifo"], stdout=copy) as cat:
                try:
                    self.squall(PASS, *words, "fifo")
                    cat.wait(60)
                finally:
                    cat.kill()
            self.assertTrue(Path("copy").read_text().startswith(start))
            self.assertTrue(Path("fifo").is_fifo())

    def test_a_device_stays_and_a_lost_output_is_an_error_but_hides_no_failure(self):
        os.symlink("/dev/null", "null")
        os.symlink("/dev/full", "full")
        for words, _ in self.commands():
            self.squall(PASS, *words, "null")
            self.squall(HARNESS_ERROR, *words, "full", says="No space left")
        self.squall(FAIL, *RUN, "t.yaml", "--junit", "full", says="No space left")

    def test_the_output_may_go_to_a_redirected_stdout(self):
        os.symlink("/proc/self/fd/1", "stdout")
        with open("log", "w", encoding="utf-8") as log:
            self.squall(PASS, *RUN, "s.yaml", "--junit", "stdout", stdout=log)
        self.assertRegex(Path("log").read_text(), r"(?s)^s: 3 nodes.*PASS.*</testsuites>\n$")
        self.assertTrue(self.squall(PASS, "report", "--out", "stdout").rstrip().endswith("</html>"))

    @mark(tier="default")
    def test_a_folder_is_refused_before_the_work(self):
        os.mkdir("empty")
        for words, _ in self.commands():
            self.assertEqual(self.squall(HARNESS_ERROR, *words, "empty").count("\n"), 1)
            self.assertTrue(os.path.isdir("empty"))

    def test_inputs_are_never_overwritten(self):
        texts = {"scenario": PASSING, "grammar": GRAMMAR, "kind": KIND, "broken.yml": "steps: [",
                 "history.edn": "{:type :invoke}", "node": "#!/bin/sh\n", "node.py": "import sys"}
        for name, text in texts.items():
            Path(name).write_text(text)
        os.symlink("s.yaml", "link.xml")
        evidence = [f"runs/latest/{x}" for x in ("result.json", "faults.jsonl", "nodes/n1.jsonl")]
        for name in *texts, *evidence, "link.xml", *Path("soak").glob("campaign-*"):
            before = Path(name).read_bytes()
            for words, _ in self.commands():
                self.squall(USAGE, *words, name, says=f"will not overwrite {name}")
            self.assertEqual(Path(name).read_bytes(), before)

    def test_without_room_the_old_file_stays(self):
        def limit():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))

        Path("old").write_text("old")
        for name in "old", "new":
            self.squall(HARNESS_ERROR, "report", "--out", name, preexec_fn=limit)
        self.assertEqual(Path("old").read_text(), "old")
        self.assertFalse(os.path.exists("new"))

    def test_the_folder_of_the_runs_keeps_what_the_user_put_there(self):
        os.makedirs("mine/elsewhere")
        Path("mine/latest").write_text("notes")
        os.symlink("elsewhere", "mine/s")
        for keep in "always", "never":
            shutil.rmtree("mine/elsewhere")
            os.mkdir("mine/elsewhere")
            self.squall(PASS, *RUN, "s.yaml", "--out", "mine", "--keep", keep)
        self.assertEqual(Path("mine/latest").read_text(), "notes")
        self.assertTrue(os.path.islink("mine/s"))


class Junit(InFolder):
    def test_a_scenario_that_the_kind_cannot_run_is_skipped_with_its_reason(self):
        Path("kind.yml").write_text(KIND)
        os.mkdir("v1.2")
        for name in "a.b", "c":
            Path(f"v1.2/{name}.yaml").write_text(PASSING + "cluster: {reads: lease}\n")
        for code, more in (PASS, ["s.yaml"]), (NO_MATCH, []):
            self.squall(code, *RUN, "--kind", "kind.yml", "./v1.2", *more, "--junit", "j.xml")
            suite = ElementTree.parse("j.xml").find("testsuite")
            self.assertEqual((suite.get("tests"), suite.get("skipped")), (str(2 + len(more)), "2"))
            case = suite.find("testcase[@file='./v1.2/a.b.yaml']")
            self.assertEqual(case.get("classname"), "v1_2.a_b")
            self.assertIn("reads", case.find("skipped").get("message"))

    def test_the_message_of_an_undecided_run_has_the_reason(self):
        Path("u.yaml").write_text("version: 1\nname: u\nsteps: [{restart: n1}]\n")
        self.squall(UNKNOWN, *RUN, "u.yaml", "--junit", "j.xml")
        skipped = ElementTree.parse("j.xml").find(".//skipped")
        self.assertRegex(skipped.get("message"), r"^UNKNOWN \w+: \w")


class Workflow(InFolder):
    def test_no_text_of_a_user_becomes_a_command_of_github_actions(self):
        env = {**os.environ, "GITHUB_ACTIONS": "true"}
        text = "::notice::a ##[notice]b"
        head = {"version": 1, "name": text, "description": "x" * 79 + " \u2003" + text}
        steps = [{"name": text, "expect": {"leader": "two"}}]
        file = text + ".yaml"
        Path(file).write_text(json.dumps({**head, "steps": steps}))
        Path(text + ".yml").write_text("[")
        for code, *words in [(FAIL, *RUN, file), (FAIL, *RUN, file, "s.yaml", "--repeat", "2"),
                             (FAIL, *RUN, file, "--json", "--log-level", "debug"),
                             (FAIL, "check"), (PASS, "logs"), (PASS, "logs", "--format", "sqlite"),
                             (PASS, "ls", "runs"), (PASS, "ls", "."), (PASS, "validate", file),
                             (USAGE, "validate", text + ".yml"), (USAGE, "kinds", text + ".yml"),
                             (USAGE, "check-history", text), (USAGE, "explain", text),
                             (USAGE, "logs", text), (USAGE, text)]:
            printed = self.squall(code, *words, env=env)
            self.assertIn("notice", printed, words)
            for line in printed.splitlines():
                if not line.startswith("::error file=%3A%3Anotice"):
                    self.assertNotRegex(line, r"^\s*::|##\[", words)
        listed = json.loads(self.squall(PASS, "validate", "--json", file, env=env))
        self.assertEqual(listed["file"], file)

    @mark(tier="all")
    def test_the_printed_command_repeats_the_run(self):
        env = {"GITHUB_ACTIONS": "true", "PATH": os.path.dirname(SQUALL) + ":" + os.defpath}
        os.rename("t.yaml", "##[t].yaml")
        command = "squall run --simulate *t*.yaml"
        for _ in range(2):
            done = subprocess.run(command, shell=True, env=env, capture_output=True, text=True,
                                  timeout=120, check=False)
            self.assertEqual(done.returncode, FAIL, done.stderr)
            command = re.search(r"^reproduce it: (squall .*)", done.stdout, re.MULTILINE)[1]


class Inputs(InFolder):
    @mark(tier="all")
    def test_files_are_read_as_editors_save_them(self):
        for text, command, says in [(PASSING, "validate", "1 step"), (KIND, "kinds", "speaks"),
                                    (GRAMMAR, "validate", "a grammar")]:
            text = "\ufeff# Gr\u00fc\u00dfe \U0001F600\n" + text
            for encoding in "utf-8", "utf-16-le", "utf-16-be":
                for end in "\n", "\r\n", "\r":
                    Path("f.yaml").write_bytes(text.replace("\n", end).encode(encoding))
                    self.squall(PASS, command, "f.yaml", says=says)

    @mark(tier="all")
    def test_a_grammar_is_known_in_any_spelling(self):
        os.remove("t.yaml")
        for text in ("\ufeff" + GRAMMAR, '{"grammar": "g", "extends": "default"}',
                     "  grammar : g\n  extends: default\n"):
            Path("g.yaml").write_text(text, encoding="utf-8")
            self.squall(PASS, "validate", "g.yaml", says="a grammar")
            self.squall(PASS, *RUN, ".")

    def test_a_refusal_names_what_was_pasted(self):
        Path("f.yaml").write_text(f"```yaml\n{PASSING}```\n")
        self.squall(USAGE, "validate", "f.yaml", says="code fence")
        Path("f.yaml").write_text(PASSING.replace(" ", "\u00a0", 1), encoding="utf-8")
        self.squall(USAGE, "validate", "f.yaml", says="U+00A0")


def zstd_frame(byte, mebibytes):
    """A frame of RFC 8878 whose blocks each repeat one byte 128 Ki times."""
    def block(last):
        return ((128 << 10) << 3 | 2 | last).to_bytes(3, "little") + byte
    return b"\x28\xb5\x2f\xfd\x00\x38" + block(0) * (8 * mebibytes - 1) + block(1)


class Limits(InFolder):
    def refused(self, says, first, level, levels, **more):
        let = [f"  v0: {first}"] + [f"  v{i + 1}: {level}".replace("@", f"$v{i}")
                                    for i in range(levels)]
        lines = ["grammar: g", "let:", *let, f"motifs: {{m: {{steps: [$v{levels}]}}}}"]
        Path("g.yaml").write_text("\n".join(lines + [f"{k}: {v}" for k, v in more.items()]))
        self.squall(USAGE, "validate", "g.yaml", says=says)

    def test_the_variables_of_a_grammar_have_limits(self):
        ten = "[" + ", ".join("@" * 10) + "]"
        self.refused("200,000 values", "[{sleep: 1ms}]", ten, 8)
        self.refused("200,000 values", "x" * 100_000, ten, 4)
        self.refused("levels deep", "x", "[[[[@]]]]", 20)
        self.refused("400,000 values", "[{sleep: 1ms}]", ten, 3, motif_count=1000)

    @mark(tier="all")
    def test_a_compressed_part_has_limits(self):
        self.squall(PASS, *RUN, "s.yaml")
        Path("runs/latest/nodes/n1.jsonl.0001.zst").write_bytes(zstd_frame(b"x", 4000))
        says = "n1.jsonl.0001.zst has a line of more than 64 MiB"
        for code, command in (UNKNOWN, "check"), (PASS, "logs"), (PASS, "report"):
            self.squall(code, command, "--json", says=says)
        Path("runs/latest/history.jsonl.0001.zst").write_bytes(
            (zstd_frame(b"x", 50) + zstd_frame(b"\n", 1)) * 6)
        self.squall(USAGE, "check-history", "runs/latest", says="MiB")


class Kinds(InFolder):
    def test_shrink_and_confirm_print_the_command_before_they_start_it(self):
        Path("kind.yml").write_text(
            'name: k\nspeaks: maelstrom\ncommand: [cp, "{here}/log", "{here}/seen"]\n')
        os.mkdir("run")
        Path("run/scenario.yaml").write_text(
            "version: 1\nname: s\ncluster: {nodes: 1, kind: ../kind.yml}\nsteps: [{sleep: 1ms}]\n")
        for words in ["shrink", "run"], ["confirm", "run/scenario.yaml", "--failed", "1/1"]:
            with open("log", "w", encoding="utf-8") as log:
                subprocess.run([SQUALL, *words, "--keep", "never"], stdout=log, stderr=log,
                               timeout=120, check=False)
            self.assertIn("kind.yml executes: cp '{here}/log'", Path("seen").read_text())
            os.remove("seen")

    def test_the_help_says_which_commands_execute_a_kind(self):
        for command in "run", "soak", "shrink", "confirm", "kinds":
            self.squall(PASS, command, "--help", says="execute")
