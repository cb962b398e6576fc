# SPDX-License-Identifier: Apache-2.0
"""Makes the calls of clang-tidy that check some files of a CMake project, and no others."""
import json
import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path

import passed

Flags = tuple[str, ...]
CONFIG = Path(__file__).parents[2] / ".clang-tidy"
FOR_ARM64 = ("--target=aarch64-linux-gnu", "-isystem/usr/aarch64-linux-gnu/include")


def flags_by_source(root: Path, build: Path) -> tuple[dict[Path, Flags], dict[Path, str]]:
    """Also returns the unit of the build in which each source is compiled."""
    subprocess.run(["cmake", "-S", root, "-B", build, "-DCMAKE_UNITY_BUILD=ON", "-DSQUALL_PCH=OFF",
                    "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-Wno-unused-cli"],
                   check=True, stdout=subprocess.DEVNULL)
    found = {}
    units = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        # Warnings and optimizer passes are the compiler's business.
        flags = tuple(word for word in words[1:words.index("-o")]
                      if not word.startswith(("-W", "--param", "-fno-", "-m")))
        file = Path(entry["file"])
        is_unit = file.parent.name == "Unity" and build in file.parents
        for source in re.findall(r'#include "(.*)"', file.read_text()) if is_unit else [file]:
            found[Path(source)] = flags
            units[Path(source)] = str(file)
    return found, units


def standard_library() -> Flags:
    """clang would take the system's headers, which may be older than those of the compiler."""
    search = subprocess.run([*shlex.split(os.environ.get("CXX", "c++")), "-E", "-v", "-xc++", "-"],
                            input="", capture_output=True, text=True, check=True).stderr
    folders = re.findall(r"(?m)^ (/\S*/c\+\+(?:/\S*)?)$", search)
    return ("-nostdinc++", *(f"-isystem{folder}" for folder in folders))


def nearest(file: Path, flags: dict[Path, Flags]) -> Flags:
    """A header, or a source that only a test compiles, borrows the flags of a neighbour."""
    if file in flags:
        return flags[file]
    return flags[max(flags, key=lambda source: (len(os.path.commonpath([source, file])),
                                                len(os.path.commonprefix([source, file]))))]


def units_of(root: Path, build: Path, paths: list[str]) -> dict[tuple[Flags, str], list[str]]:
    flags, built_in = flags_by_source(root, build)
    library = standard_library()
    units: dict[tuple[Flags, str], list[str]] = {}
    key: tuple[Flags, str]
    for path in paths:
        if path.endswith(".c"):
            key = (("-x", "c", "-std=c23", f"-I{root}/node/kind"), path)
        else:
            # Headers take most of the time, so the files of a library form one unit, as in the
            # build. Tests may use one name twice, unless the build compiles them together.
            unit_of_test = built_in.get(root / path, path)
            key = (nearest(root / path, flags) + library,
                   unit_of_test if path.startswith("tests/") else "")
            if path.startswith("docs/"):  # a user's program, which has only the installed headers
                key = (("-std=c++23", f"-I{root}/node/kind", *library), path)
            # Each processor defines the same functions, and arm64 needs its own headers.
            if cpu := re.match(r"orchestrator/supervisor/cpu/(\w+)/", path):
                key = (key[0] + (FOR_ARM64 if cpu[1] == "arm64" else ()), cpu[1])
        units.setdefault(key, []).append(path)
    return units


def calls(root: Path, build: Path, paths: list[str]) -> Iterator[tuple[list[str], list[str]]]:
    """Each call, and the keys to remember if it passes. The largest comes first."""
    units = [((*flags, f"-I{root}"), members)
             for (flags, _), members in units_of(root, build, paths).items()]
    tool = (subprocess.check_output(["clang-tidy-22", "--version"]).partition(b"Host CPU")[0]
            + CONFIG.read_bytes() + Path(__file__).read_bytes())
    keys = passed.keys(root, build, {path: flags for flags, members in units for path in members},
                       tool)
    passed.forget_unused()
    for number, (flags, members) in enumerate(sorted(units, key=lambda unit: -len(unit[1]))):
        changed = [path for path in members if not passed.has_passed(keys.get(path))]
        if not changed:
            continue
        # The analyzer looks into included sources only if the including file has this name.
        unit = build / f"UnifiedSource{number}.cpp"
        unit.write_text("".join(f'#include "{path}"\n' for path in changed))
        # A changed source may instantiate a template of an unchanged header in a new way.
        only = "|".join(re.escape(path) for path in members)
        yield (["clang-tidy-22", "--quiet", f"--config-file={CONFIG}",
                f"--header-filter=/({only})$", str(unit), "--", *flags,
                "-Xclang", "-analyzer-config", "-Xclang", "mode=shallow"],
               [keys[path] for path in changed if path in keys])
