# SPDX-License-Identifier: Apache-2.0
"""Each checker objects to a mistake in a new file, and to none in an old one."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import includes
import layout

RUN = Path(__file__).resolve().parent / "run"
BAD_NAME = "int BadName() { return 1; }\n"
UNTYPED_PYTHON = "def twice(x):\n    return 2 * x\n"
UNTYPED_JAVASCRIPT = "export const twice = (x) => 2 * x;\n"
MISTAKES = [
    ("clang-tidy-22", "node/new.cpp", BAD_NAME),
    ("clang-tidy-22", "node/new.h", BAD_NAME),
    ("clang-tidy-22", "tests/new_test.cpp", BAD_NAME),
    ("clang-tidy-22", "tests/new.c", BAD_NAME),
    ("flake8", "tests/new_test.py", "import os\n"),
    ("mypy", "node/new.py", UNTYPED_PYTHON),
    ("shellcheck", "tests/script", "#!/bin/sh\nrm $1\n"),
    ("eslint", "tests/new.test.js", "const unused = 1;\n"),
    ("tsc", "node/new.js", UNTYPED_JAVASCRIPT),
    ("gofmt", "node/shim/new.go", "package shim\nvar  X = 1\n"),
    ("go", "node/shim/new.go",
     'package shim\n\nimport "fmt"\n\nfunc F() { fmt.Printf("%d", "text") }\n'),
]


class Planted(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cache = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.git("init")
        self.write(".gitignore", "/build\n")
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 4.4)\nproject(planted CXX)\n"
                   "add_library(old node/old.cpp)\n")
        self.write("node/old.cpp", BAD_NAME)
        self.write("node/old.h", BAD_NAME)
        self.write("node/old.js", UNTYPED_JAVASCRIPT)
        self.write("node/old.py", "import os\n")
        self.commit()
        self.git("tag", "release")

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words],
                       cwd=self.root, check=True, capture_output=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--message", "Change")

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def lint(self):
        return subprocess.run([RUN, "--root", self.root, "--since", "release"], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={**os.environ, "SQUALL_BUILD": str(self.root / "build"),
                                   "XDG_CACHE_HOME": str(self.cache)})

    def test_a_mistake_in_each_language_fails(self):
        for checker, path, text in MISTAKES:
            with self.subTest(checker=checker, path=path):
                self.write(path, text)
                done = self.lint()
                (self.root / path).unlink()
                self.assertEqual(done.returncode, 1, done.stdout)
                self.assertIn(f"{checker} objects:", done.stdout)
                self.assertIn(Path(path).name, done.stdout)

    def test_old_files_are_exempt_when_moved_rewritten_or_imported(self):
        self.git("mv", "node/old.py", "node/moved.py")
        self.commit()
        self.write("node/moved.py", "import sys\nx=1\n")
        self.commit()
        self.write("node/new.cpp", '#include "node/old.h"\n')
        self.write("node/new.js", 'export {twice} from "./old.js";\n')
        done = self.lint()
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("to 2 new files", done.stdout)

    def test_a_file_is_linted_again_only_if_an_input_has_changed(self):
        self.write("node/old.h", "using Text = int;\n")
        self.write("node/new.cpp", '#include "node/old.h"\nint one(Text text) { return text; }\n')
        self.assertIn("0 of 1 checks", self.lint().stdout)
        self.root = self.root.rename(self.cache / "clone")
        shutil.rmtree(self.root / "build")
        self.assertIn("0 of 0 checks", self.lint().stdout)
        self.write("node/old.h", "struct Text { Text(const Text&); operator int() const; };\n")
        for _ in range(2):  # an objection is not remembered as a pass
            self.assertIn("performance-unnecessary-value-param", self.lint().stdout)

    def test_tests_need_no_types(self):
        self.write("tests/kit.py", UNTYPED_PYTHON)
        self.write("node/test/kit.js", UNTYPED_JAVASCRIPT)
        done = self.lint()
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("to 2 new files", done.stdout)


class Layout(unittest.TestCase):
    def problems(self, path, code, impure=()):
        text = f"// {layout.LICENCE}\n#pragma once\n{code}\n"
        return [line for line, _ in layout.file_problems(path, text, impure)]

    def test_only_listed_files_have_side_effects(self):
        for code in ("steady_clock::now()", "std::random_device d;", "#include <thread>",
                     "zmq::socket_t s;", 'std::getenv("A")', '#include "proxy/edge/sockets.h"',
                     "std::ifstream in(path);", "#include <sys/stat.h>", "::open(name, 0);",
                     "namespace fs = std::filesystem;", 'say("ipc://a"); std::rand();',
                     "if (c == '\"') ::fork();"):
            self.assertEqual(self.problems("node/a.cpp", code), [3], code)
            self.assertEqual(self.problems("node/a.cpp", code, ("node/a.",)), [], code)
            self.assertEqual(self.problems("tests/a.cpp", code), [], code)

    def test_values_literals_and_comments_are_pure(self):
        for code in ("std::filesystem::path file;", "File Memory::open(Name name) {", "// a thread",
                     'say("\\"fork()");'):
            self.assertEqual(self.problems("node/a.cpp", code), [], code)

    def test_a_file_includes_what_it_uses(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "a.h").write_text("#include <algorithm>\n#include <fmt/format.h>\n")
        (root / "a.cpp").write_text('#include "a.h"\n// std::map\nsay("std::set");\n'
                                    "std::ranges::sort(all);\nfmt::join(all, comma);\n")
        self.assertEqual(list(includes.missing(root, "a.cpp")), [("fmt/ranges.h", "fmt::join")])

    def test_includes(self):
        self.assertEqual(self.problems("raft/a.cpp", "#include <fmt/format.h>"), [3])
        self.assertEqual(self.problems("node/a.h", "#include <nlohmann/json.hpp>"), [3])
        self.assertEqual(self.problems("node/a.h", "#include <nlohmann/json_fwd.hpp>"), [])

    def test_names_licences_and_guards(self):
        self.assertEqual(self.problems("node/WriteAhead.cpp", ""), [1])
        self.assertEqual(len(list(layout.file_problems("node/a.h", "int a;", ()))), 2)
        self.assertEqual([line for line, _ in layout.file_problems("a.sh", "#!/bin/sh\n", ())], [2])


if __name__ == "__main__":
    unittest.main()
