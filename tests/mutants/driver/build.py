# SPDX-License-Identifier: Apache-2.0
"""Builds a mutant from an existing build: compiles the patched files and links again.

The new objects precede the libraries on the linker's command line, so the linker never takes the
original object from its archive. In a unity build that object holds several sources. The others
are therefore compiled too, once for all mutants: alone if some mutant patches them, and else as
one unit.
"""
import concurrent.futures
import fcntl
import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
from pathlib import Path

from .mutant import ROOT, GalleryError, all_mutants


@functools.cache
def _content_digest(path):
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.exists() else ""


@functools.cache
def _patched_by_the_gallery():
    return {ROOT / file for mutant in all_mutants() for file in mutant.files}


class Build:
    """A CMake build directory, made by Ninja or Make. Mutants go into its folder mutants/."""

    def __init__(self, folder):
        self.folder = Path(folder).resolve()
        self.bin = self.folder / "bin"
        self.out = self.folder / "mutants"
        if not (self.bin / "squall").exists():
            raise GalleryError(f"{self.bin} has no squall: run './squall ls' first")
        self._units = {}  # source -> (its entry of compile_commands.json, all sources of the entry)
        for entry in json.loads((self.folder / "compile_commands.json").read_text()):
            sources = [Path(entry["file"])]
            if sources[0].parent.name == "Unity":
                sources = re.findall(r'#include "(.*)"', sources[0].read_text())
            sources = [Path(source).resolve() for source in sources]
            for source in sources:
                self._units.setdefault(source, (entry, sources))

    def mutate(self, mutant, programs=None):
        """Returns a folder like bin/ in which `programs` contain the patch."""
        home = self.out / mutant.name
        home.mkdir(parents=True, exist_ok=True)
        with open(home / ".lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # tests that run side by side need the same mutants
            return self._mutate(mutant, programs, home)

    def _mutate(self, mutant, programs, home):
        in_node = all(file.startswith(("raft/", "node/")) for file in mutant.patched_sources())
        programs = programs or (("squall", "squall-node") if in_node else ("squall",))
        objects = {}
        for file, text in mutant.patched_sources().items():
            if ROOT / file not in self._units:
                raise GalleryError(f"{mutant.name} changes {file}, which is no .cpp of the build")
            entry, sources = self._units[ROOT / file]
            (home / file).parent.mkdir(parents=True, exist_ok=True)
            (home / file).write_text(text)
            objects[ROOT / file] = self._compile(entry, home / file, home / f"{file}.o")
            alone = _patched_by_the_gallery() | {ROOT / name for name in mutant.files}
            for source in sources:
                if source in alone and source not in objects:
                    shared = self.out / "unpatched" / f"{source.relative_to(ROOT)}.o"
                    objects[source] = self._compile(entry, source, shared)
            if rest := [source for source in sources if source not in alone]:
                unit = self._unit_of(rest)
                objects[unit] = self._compile(entry, unit, unit.with_suffix(".o"))
        (home / "bin").mkdir(exist_ok=True)
        for program in programs:
            self._link(program, list(objects.values()), home / "bin" / program)
        # squall looks for other programs beside itself, and for node kinds in ../lib.
        if not (home / "lib").is_symlink():
            (home / "lib").symlink_to("../../lib")
        for other in self.bin.iterdir():
            link = home / "bin" / other.name
            if not link.exists() and not link.is_symlink():
                link.symlink_to(f"../../../bin/{other.name}")
        return home / "bin"

    def _unit_of(self, sources):
        text = "".join(f'#include "{source}"\n' for source in sources)
        unit = self.out / "unpatched" / f"{hashlib.sha256(text.encode()).hexdigest()[:16]}.cpp"
        unit.parent.mkdir(exist_ok=True)
        with open(unit, "a") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            if unit.stat().st_size == 0:
                file.write(text)
        return unit

    def links(self, program, file):
        """Whether `file` is a source of `program`, or of a library on its linker's command line."""
        if not (self.bin / program).exists():
            raise GalleryError(f"{self.bin} has no {program}: build it first")
        if ROOT / file not in self._units:
            return False
        command = self._units[ROOT / file][0]["command"]
        target = re.search(r" -o \S*CMakeFiles/([^/]+)\.dir/", command)[1]
        return target == program or f"lib{target}.a" in self._link_command(program)[0]

    def instrument(self, sources):
        """Returns a squall whose `sources` count their lines for gcov, and their objects."""
        home = self.out / "coverage"
        home.mkdir(parents=True, exist_ok=True)
        # Workers end with _exit, which writes no counts.
        (home / "exit.cpp").write_text(
            'extern "C" void __gcov_dump();\nextern "C" void __real__exit(int);\n'
            'extern "C" void __wrap__exit(int code) { __gcov_dump(); __real__exit(code); }\n')

        def compile_one(source):
            entry = self._units[source][0]
            counted = entry | {"command": entry["command"] + " --coverage -O0 -Wno-invalid-pch"}
            return self._compile(counted, source, home / f"{source.relative_to(ROOT)}.o")

        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            objects = list(pool.map(compile_one, sources))
        at_exit = self._compile(self._units[sources[0]][0], home / "exit.cpp", home / "exit.o")
        self._link("squall", objects + [at_exit], home / "squall",
                   ["--coverage", "-Wl,--wrap=_exit"])
        return home / "squall", objects

    def _compile(self, entry, source, output):
        """Compiles `source` with the flags of `entry`, unless it and its headers are as before."""
        command = [word for word in shlex.split(entry["command"]) if word != "-Werror"]
        command[command.index("-o") + 1] = str(output)
        command[command.index("-c") + 1] = str(source)
        headers = output.with_suffix(".d")
        command += ["-MD", "-MF", str(headers)]
        # The list of headers omits those in a precompiled one.
        precompiled = [Path(entry["directory"], word + ".gch") for word in command
                       if word.endswith("cmake_pch.hxx")]

        def fingerprint():
            files = shlex.split(headers.read_text().replace("\\\n", ""))[1:]
            built_at = [path.stat().st_mtime_ns for path in precompiled if path.exists()]
            return repr([command, built_at] +
                        [_content_digest(Path(entry["directory"], f)) for f in files])

        output.parent.mkdir(parents=True, exist_ok=True)
        with open(output.with_suffix(".stamp"), "a+") as stamp:
            fcntl.flock(stamp, fcntl.LOCK_EX)  # mutants that are built in parallel share objects
            stamp.seek(0)
            if not (output.exists() and headers.exists() and stamp.read() == fingerprint()):
                stamp.truncate(0)
                _call(command, entry["directory"])
                stamp.write(fingerprint())
        return output

    def _link(self, program, objects, output, flags=()):
        if not (self.bin / program).exists():
            raise GalleryError(f"{self.bin} has no {program}: build it first")
        newest = max(path.stat().st_mtime_ns for path in objects + [self.bin / program])
        if output.exists() and not output.is_symlink() and output.stat().st_mtime_ns > newest:
            return
        line, directory = self._link_command(program)
        command = [word for word in shlex.split(line) if "--dependency-file" not in word]
        unfinished = output.with_suffix(".new")
        command[command.index("-o") + 1] = unfinished
        _call(command[:1] + objects + command[1:] + ["-Wl,--strip-debug", *flags], directory)
        unfinished.replace(output)

    @functools.cache
    def _link_command(self, program):
        """The command that linked `program`, and the directory in which it ran."""
        if (self.folder / "build.ninja").exists():
            line = _call(["ninja", "-t", "commands", "-s", f"bin/{program}"], self.folder)
            return next(part for part in line.split("&&") if " -o " in part), self.folder
        script = next(self.folder.glob(f"**/CMakeFiles/{program}.dir/link.txt"))
        return script.read_text(), script.parents[2]


def _call(command, directory):
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True)
    if done.returncode != 0:
        raise GalleryError(f"{shlex.join(map(str, command))}\n{done.stderr.strip()}")
    return done.stdout
