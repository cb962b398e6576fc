# SPDX-License-Identifier: Apache-2.0
"""The script `squall` provides the packages that kind files name. apt, dpkg's database and the
build are played by scripts, so nothing is downloaded, installed or built."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from kit import mark

ROOT = pathlib.Path(__file__).resolve().parents[2]
CMAKE = '[ "$1" != --version ] || echo cmake version 4.4.0'
STAND_INS = {
    "apt-get": 'if [ "$1" = download ]; then cp "$HOME/debs/$2"_*.deb .; '
               'else echo "$@" >> "$HOME/apt"; fi',
    "dpkg-query": 'for word; do case $word in db-*) ;; [a-z]*) echo "installed $word";; esac; done',
    "sudo": 'exec "$@"',
    "cmake": CMAKE,
    "c++": "echo __clang__ 16",
    "node": "echo v26.0.0",
}


@unittest.skipUnless(shutil.which("dpkg-deb"), "this machine has no dpkg")
class Packages(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.home = pathlib.Path(folder.name)
        for name, text in STAND_INS.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")
        self.write("build/bin/squall", '#!/bin/sh\n[ "$1" != --packages ] || exec "$0.real" "$@"')
        shutil.copy(os.environ["SQUALL"], self.home / "build/bin/squall.real")
        for script in "squall", "orchestrator/build_size.sh", "orchestrator/toolchain.sh":
            self.write(f"checkout/{script}", (ROOT / script).read_text())
        self.write("build/lib/squall/kinds/db.yaml",
                   "speaks: ip\npackage: [db-server,  # its program\n  'db-tools']\n"
                   "command:\n  - squall-test-db\n  - --flag\n")
        self.write("checkout/scenarios/servers/db/loss.yaml", 'cluster: {kind: "db:A=b", nodes: 3}')
        self.write("checkout/scenarios/plain.yaml", "# kind: db\ncluster: {nodes: 3}")
        (self.home / "build/share").mkdir()
        (self.home / "build/share/squall").symlink_to(self.home / "checkout")
        self.write("debs/db-server/lib/systemd/system/db.service", "")
        self.write("debs/db-server/usr/bin/squall-test-db", "")
        (self.home / "debs/db-server/usr/bin/db-alias").symlink_to("db-tool")
        self.write("debs/db-tools/usr/bin/db-tool", "")
        for name in "db-server", "db-tools":
            self.write(f"debs/{name}/DEBIAN/control", f"Package: {name}\nVersion: 1\n"
                       "Architecture: all\nMaintainer: nobody\nDescription: none\n")
            subprocess.run(["dpkg-deb", "-Znone", "--nocheck", "-b", name, f"{name}_1_all.deb"],
                           cwd=self.home / "debs", check=True, capture_output=True)

    def write(self, name, text):
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)
        (self.home / name).chmod(0o755)

    def variables(self):
        return {"HOME": str(self.home), "SQUALL_BUILD": "build",
                "PATH": f"{self.home}/bin:{os.defpath}"}

    def provided(self, *arguments):
        """The packages that get installed, and the programs that get unpacked."""
        shutil.rmtree(self.home / "build/programs", ignore_errors=True)
        self.write("apt", "")
        subprocess.run(["checkout/squall", *arguments], cwd=self.home, check=True,
                       stdin=subprocess.DEVNULL, capture_output=True, env=self.variables())
        return ((self.home / "apt").read_text().partition(" install ")[2].split(),
                sorted(path.name for path in self.home.glob("build/programs/usr/bin/*")))

    @mark(tier="all")
    def test_a_service_is_unpacked_and_the_rest_is_installed(self):
        self.write("my kinds/mine.yaml", "speaks: ip\ncommand: [squall-test-db]\n"
                                         "package:\n  - db-server\n  - db-tools\nname: mine\n")
        self.write("flow.yaml", '\ufeff{"speaks": "ip",\r\n "package": [db-server, db-tools]}\r\n')
        self.write("my kinds/s.yaml", "cluster:\n  kind: mine.yaml\n")
        self.write("checkout/tests/kinds/of_the_default_tier.txt", "# a comment\ndb\n")
        for arguments in (["soak", "--kind", "db"], ["run", "--kind=db:A=b --flag", "plain"],
                          ["kinds", "--verify", "my kinds/mine.yaml"], ["run", "my kinds/s.yaml"],
                          ["run", "checkout/scenarios/servers"], ["run", "servers/db/loss"],
                          ["run", "loss"], ["test"], ["kinds", "--verify", "db"],
                          ["soak", "--kind", "flow.yaml"],
                          ["soak", "--kind", r"my\ kinds/mine.yaml:A=b\ c"]):
            with self.subTest(arguments):
                self.assertEqual(self.provided(*arguments),
                                 (["db-tools"], ["db-alias", "squall-test-db"]))
        self.assertEqual(os.readlink(self.home / "build/programs/usr/bin/db-alias"),
                         "/usr/bin/db-tool")

    def test_a_command_that_starts_no_such_kind_gets_nothing(self):
        for arguments in ([], ["run", "plain"], ["validate", "loss"], ["kinds", "db"],
                          ["run", "--kind", "other", "loss"], ["run", "plain", "--out", "db"]):
            with self.subTest(arguments):
                self.assertEqual(self.provided(*arguments), ([], []))

    def test_a_program_that_is_there_needs_no_package(self):
        self.write("bin/squall-test-db", "")
        self.assertEqual(self.provided("soak", "--kind", "db"), (["db-tools"], []))

    def test_an_older_tool_is_refused_before_anything_is_installed_or_built(self):
        shutil.rmtree(self.home / "build")
        self.write("bin/dpkg-query", "#!/bin/sh\n")
        for tool, script, needed in [("c++", "echo __clang__ 15", "GCC 16"),
                                     ("c++", "echo 1 4", "GCC 16"), ("c++", "exit 127", "GCC 16"),
                                     ("cmake", "echo cmake version 4.3.9", "CMake 4.4"),
                                     ("node", "echo v24.1.0", "Node.js 26")]:
            with self.subTest(tool=tool, script=script):
                self.write(f"bin/{tool}", f"#!/bin/sh\n{script}\n")
                done = subprocess.run(["checkout/squall", "test", "--all"], cwd=self.home,
                                      text=True, capture_output=True, env=self.variables())
                self.write(f"bin/{tool}", f"#!/bin/sh\n{STAND_INS[tool]}\n")
                (line,) = done.stderr.splitlines()
                self.assertEqual((done.returncode, needed in line), (3, True))
                self.assertFalse((self.home / "apt").exists() or (self.home / "build").exists())

    def test_only_a_build_with_older_tools_is_configured_afresh(self):
        for minor, compiler, is_kept in (10, 16, True), (4, 12, False), (3, 16, False):
            self.write("build/CMakeCache.txt", "".join(
                f"CMAKE_CACHE_{part}_VERSION:INTERNAL={number}\n"
                for part, number in (("MAJOR", 4), ("MINOR", minor), ("PATCH", 1))))
            self.write(f"build/CMakeFiles/4.{minor}.1/CMakeCXXCompiler.cmake",
                       f'set(CMAKE_CXX_COMPILER_VERSION "{compiler}.2.0")\n')
            self.provided("ls")
            self.assertEqual((self.home / "build/CMakeCache.txt").exists(), is_kept)

    @mark(load="waits")
    def test_a_signal_ends_the_build(self):
        os.mkfifo(self.home / "builds")
        self.write("bin/cmake", f'#!/bin/sh\n{CMAKE}\n[ "$1" != --build ] || sleep 1h >builds\n')
        with subprocess.Popen(["checkout/squall", "ls"], cwd=self.home,
                              env=self.variables()) as script:
            with open(self.home / "builds") as held_by_the_build:
                script.terminate()
                self.assertEqual((script.wait(), held_by_the_build.read()), (143, ""))

    def test_a_killed_compiler_is_told_from_an_error(self):
        killed = "c++: fatal error: Killed signal terminated program cc1plus"
        for said, is_killed in (killed, True), ("a.cpp:1:1: error: expected an id", False):
            self.write("bin/cmake",
                       f'#!/bin/sh\n{CMAKE}\n[ "$1" != --build ] || ! echo "{said}"\n')
            done = subprocess.run(["checkout/squall", "ls"], cwd=self.home, text=True,
                                  capture_output=True,
                                  env=self.variables() | {"CMAKE_BUILD_PARALLEL_LEVEL": "2"})
            self.assertEqual((done.returncode, "CMAKE_BUILD_PARALLEL_LEVEL=1" in done.stderr),
                             (3, is_killed))

    def test_only_names_of_packages_reach_apt(self):
        self.write("odd.yaml", "speaks: ip\npackage: [--purge, db-tools-, 'db-*', db-tools]\n")
        self.assertEqual(self.provided("soak", "--kind", "odd.yaml"), (["db-tools"], []))


if __name__ == "__main__":
    unittest.main()
