# SPDX-License-Identifier: Apache-2.0
"""What a killed squall leaves behind, and its advice when the machine or a kind lacks something."""
import os
import pathlib
import select
import subprocess
import tempfile

from kit import (FAIL, HARNESS_ERROR, HERE, PASS, SQUALL, USAGE, WITH_OWN_MOUNTS, Case, mark,
                 needs_mounts)

# The last process is an orphan in a session of its own, and deaf to SIGTERM.
BUILD = """sleep 600 &
(setsid sh -c 'trap "" TERM; echo started >&2; exec sleep 600' &)
wait
"""


@mark(tier="all", load="waits")
class Killed(Case):
    def start(self, *arguments, **environment):
        squall = subprocess.Popen([SQUALL, *arguments], cwd=self.folder, stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, env={**os.environ, **environment})
        self.enterContext(squall)
        self.addCleanup(squall.kill)
        return squall

    def test_every_process_of_a_build_ends(self):
        kind = self.kind(speaks="maelstrom", command=["false"], build=["sh", "-c", BUILD])
        squall = self.start("run", self.scenario(kind))
        self.assertEqual(squall.stdout.readline(), b"started\n")
        squall.kill()
        # They all have this pipe as their stderr.
        self.assertTrue(select.select([squall.stdout], [], [], 60)[0], "the build still runs")
        self.assertEqual(squall.stdout.read(), b"")

    def test_a_build_that_cannot_start_or_fails_is_named(self):
        for program, says in [("no-such-compiler", "cannot run no-such-compiler: No such file"),
                              ("false", "could not be built")]:
            kind = self.kind(speaks="maelstrom", command=["false"], build=[program])
            self.squall(USAGE, "run", self.scenario(kind), says=says)

    def test_the_next_run_removes_the_sockets_of_a_killed_run_and_no_others(self):
        runtime = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        own = runtime / "squall-ipc-notes"
        own.mkdir()
        (own / "file").touch()

        def folders_after_a_run():
            short = self.start("run", self.scenario("squall-node", "sleep: 1ms", "", "nodes: 1"),
                               XDG_RUNTIME_DIR=str(runtime))
            short.communicate()
            self.assertEqual(short.returncode, PASS)
            return sorted(runtime.iterdir())

        long = self.start("run", self.scenario("squall-node", "sleep: 1m", "", "nodes: 1"),
                          XDG_RUNTIME_DIR=str(runtime))
        self.assertTrue(any(b"n1 leads" in line for line in long.stdout))
        self.assertEqual(len(folders_after_a_run()), 2)
        long.kill()
        long.wait()
        self.assertEqual(folders_after_a_run(), [own])
        self.assertTrue((own / "file").exists())


@mark(tier="all", load="waits")
class Advice(Case):
    @needs_mounts
    def test_a_lack_of_space_is_stated_in_a_unit_that_shows_it(self):
        (self.folder / "small").mkdir()
        script = 'mount -t tmpfs -o size=100k none small && exec "$0" run --out small first_light'
        done = subprocess.run([*WITH_OWN_MOUNTS, "sh", "-c", script, SQUALL],
                              cwd=self.folder, text=True, capture_output=True)
        self.assertEqual(done.returncode, HARNESS_ERROR)
        self.assertRegex(" ".join(done.stderr.split()), r"about [1-9][\d.]* [kM]B .* 102.4 kB left")

    def test_only_a_node_without_files_is_told_of_persists(self):
        steps = "sleep: 300ms, {fault: blackout, restart_after: 0ms}"
        node = (HERE / "single.py").read_text()
        forgets = "for file in pathlib.Path().iterdir():\n    file.unlink()\n\n\ndef execute"
        elsewhere = "import os, tempfile\nos.chdir(tempfile.mkdtemp())\n"
        for text, is_told in [(elsewhere + node, True),
                              (node.replace("def execute", forgets), False)]:
            kind = self.kind(speaks="maelstrom", time_scale=1, ignores=["all"],
                             command=["/usr/bin/python3", "{here}/" + self.write("node.py", text)])
            output = self.squall(FAIL, "run", self.scenario(
                kind, steps, "workload: {type: register, keys: 20, mix: {put: 100}}", "nodes: 1"))
            self.assertEqual("persists: false" in output, is_told, output)
