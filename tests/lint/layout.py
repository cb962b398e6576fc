# SPDX-License-Identifier: Apache-2.0
"""The rules of layout that no formatter knows: licence lines, file names, includes, and purity."""
import re
from collections.abc import Iterator
from pathlib import Path

import includes

LICENCE = "SPDX-License-Identifier: Apache-2.0"
CPP_SUFFIXES = (".h", ".cpp", ".hpp", ".hh", ".cc", ".cxx")
SCRIPT_ENDINGS = ("CMakeLists.txt", ".cmake", ".sh", ".py")
SCRIPTS = ("squall", ".ci/run", ".ci/toolchain")
IMPURE_FILES = "tests/lint/impure.txt"

SLOW_HEADER = re.compile(
    r"zmq\.hpp|cereal/|nlohmann/(?!json_fwd)|yaml-cpp/|spdlog/|CLI/|fmt/chrono\.h")
# Only the codecs include the first, and only the event loops the second.
MAY_INCLUDE_SLOW_HEADERS = {"node/encoding/cereal_bytes.h", "proxy/edge/sockets.h"}

SIDE_EFFECTS = {
    "reads a clock": r"\b((steady|system|high_resolution)_clock|clock_gettime|gettimeofday)\b"
                     r"|\bstd::time\(",
    "draws unseeded random numbers": r"\brandom_device\b|\brand\(",
    "uses threads": r"\b(j?thread|thread_local|mutex|condition_variable)\b",
    "uses a socket or descriptor": r"\bzmq\b|proxy/edge/(descriptor|sockets)\.h",
    "uses a file": r"\b[io]?fstream\b|\bfopen\(|<(cstdio|iostream)>|std::filesystem(?!::path\b)"
                   r"|(?<!\w)::(open|read|write|close)\(",
    "makes a syscall": r"<(unistd\.h|fcntl\.h|poll\.h|dirent\.h|sys/)|\bfork\(",
    "reads the environment": r"\bgetenv\b",
}
LITERAL_OR_COMMENT = re.compile(r"""'\\?"'|"(\\.|[^"\\])*("|$)|//.*""")


def include_problems(path: str, header: str) -> Iterator[str]:
    if path.startswith("raft/") and (re.search("[./]", header) or header in
                                     ("atomic", "filesystem")):
        yield "raft/ includes only raft/ and the standard library's values"
    if path.endswith(".h") and SLOW_HEADER.match(header) and path not in MAY_INCLUDE_SLOW_HEADERS:
        yield f"<{header}> is slow to compile: include it in a .cpp"


def cpp_problems(path: str, lines: list[str], is_pure: bool) -> Iterator[tuple[int, str]]:
    if not re.fullmatch(r"[a-z0-9_/]+\.(h|cpp)", path):
        yield 1, "a C++ file has a snake_case path that ends in .h or .cpp"
    if path.endswith(".h") and "#pragma once" not in lines:
        yield 1, "a header has '#pragma once'"
    for number, line in enumerate(lines, 1):
        if include := re.match("#include <(.*)>", line):
            yield from ((number, problem) for problem in include_problems(path, include[1]))
        if not is_pure:
            continue
        code = line if line.startswith("#include") else LITERAL_OR_COMMENT.sub("", line)
        for effect, pattern in SIDE_EFFECTS.items():
            if re.search(pattern, code):
                yield number, f"pure code {effect}; {IMPURE_FILES} lists the files that may"


def file_problems(path: str, text: str, impure: tuple[str, ...]) -> Iterator[tuple[int, str]]:
    lines = text.splitlines()
    is_cpp = path.endswith(CPP_SUFFIXES)
    licence = f"{'//' if is_cpp else '#'} {LICENCE}"
    first = 1 if text.startswith("#!") else 0
    if lines[first:first + 1] != [licence]:
        yield first + 1, f"not '{licence}'"
    yield from ((number, "more than 100 columns")
                for number, line in enumerate(lines, 1) if len(line) > 100)
    if is_cpp:
        yield from cpp_problems(path, lines, not path.startswith(("tests/", *impure)))


def problems(root: Path, paths: list[str]) -> Iterator[str]:
    """`paths` are all files of the checkout."""
    impure = tuple(line for line in (root / IMPURE_FILES).read_text().splitlines()
                   if not line.startswith("#"))
    for prefix in impure:
        if not any(path.startswith(prefix) for path in paths):
            yield f"{IMPURE_FILES}: no file starts with {prefix}"
    for path in paths:
        if path.endswith(CPP_SUFFIXES + SCRIPT_ENDINGS) or path in SCRIPTS:
            for line, problem in file_problems(path, (root / path).read_text(), impure):
                yield f"{path}:{line}: {problem}"
        if path.endswith(CPP_SUFFIXES):
            for header, name in includes.missing(root, path):
                yield f"{path}:1: {name} needs <{header}>"
