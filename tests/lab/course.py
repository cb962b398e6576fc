# SPDX-License-Identifier: Apache-2.0
"""Lays out the Raft of this folder as a student's repository of some year."""
import pathlib
import re

SOURCE = pathlib.Path(__file__).resolve().parent / "raft"
# By year: the folder of the package, the prefix of its imports, and its go.mod.
EDITIONS = {
    2016: ("raft", "", None),
    2020: ("raft", "../", None),
    2021: ("raft", "6.824/", "module 6.824\n\ngo 1.15\n"),
    2023: ("raft", "6.5840/", "module 6.5840\n\ngo 1.15\n"),
    2025: ("raft1", "6.5840/", "module 6.5840\n\ngo 1.22\n"),
}
# It must be left out, like the course's own file.
TESTER = 'package raft\n\nimport "testing"\n\ntype config struct{ t testing.T; n doesNotCompile }\n'


def lay_out(root, year=2025, changes=()):
    """Each change is a text that occurs once, and its replacement. Returns the package's folder."""
    name, prefix, module = EDITIONS[year]
    folder = pathlib.Path(root) / "src" / name
    folder.mkdir(parents=True, exist_ok=True)
    if module:
        (folder.parent / "go.mod").write_text(module)
    texts = {path.name: re.sub("//go:build.*", "", path.read_text())
             for path in SOURCE.glob("*.go")
             if not path.name.startswith("edition") or str(year) in path.name}
    for old, new in changes:
        assert sum(text.count(old) for text in texts.values()) == 1, old
        texts = {file: text.replace(old, new) for file, text in texts.items()}
    texts["test.go" if year >= 2025 else "config.go"] = TESTER
    for file, text in texts.items():
        (folder / file).write_text(text.replace("squalllab/shim/", prefix))
    return folder
