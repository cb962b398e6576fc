# SPDX-License-Identifier: Apache-2.0
"""Lays out the key-value service of this folder as a student's repository, and plants mistakes in
it. As a program, it says how long a soak needs to find each of them."""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

import course

SOURCE = pathlib.Path(__file__).resolve().parent / "kv"
SQUALL = os.environ.get("SQUALL", str(SOURCE.parents[2] / "build/bin/squall"))
OLD, NEW = 2023, 2025
SOAK_TIME = "2m"

STARTS = """\tr.mu.Lock()
\tindex, term, leads := r.Raft.Start(op)
"""
# By name: the year, and the changes of the service and of its Raft.
MISTAKES = {
    "no_duplicate_detection": (OLD, [("request.Number <= kv.state.Done[request.Clerk]", "false")],
                               []),
    "duplicate_table_not_in_the_snapshot": (
        OLD, [("Encode(kv.state)", "Encode(state{Values: kv.state.Values})")], []),
    "waiter_matched_by_index": (OLD, [("applied.id == op.ID", "true")], []),
    "four_way_deadlock": (OLD, [], [("\t\trf.mu.Unlock()\n\t\trf.applyCh <- message\n",
                                     "\t\trf.applyCh <- message\n\t\trf.mu.Unlock()\n")]),
    "get_skips_the_log": (OLD, [("\tvalue, ok := kv.rsm.Submit(*request)\n", """\
\tif _, leads := kv.rf.GetState(); leads && request.Op == "Get" {
\t\t*reply = Reply{true, kv.state.Values[request.Key]}
\t\treturn
\t}
\tvalue, ok := kv.rsm.Submit(*request)
""")], []),
    "waiter_registers_too_late": (
        OLD, [(STARTS, "\tindex, term, leads := r.Raft.Start(op)\n\tr.mu.Lock()\n")], []),
    "err_version_for_err_maybe": (NEW, [('return "ErrMaybe"', 'return "ErrVersion"')], []),
}
# Without snapshots, only Start can complete the circle of the four-way deadlock.
MISTAKES["four_way_deadlock"][1].append(("r.maxState > 0 &&", "false &&"))


def lay_out(root, year, changes=(), changes_of_raft=()):
    """Each change is a text that occurs once, and its replacement. Returns the service's folder."""
    raft = course.lay_out(root, year, changes_of_raft)
    prefix = course.EDITIONS[year][1]
    folder = raft.with_name(raft.name.replace("raft", "kvraft"))
    edition = SOURCE / ("versions" if year >= NEW else "appends")
    texts = {path.name: path.read_text() for path in edition.glob("*.go")}
    texts["rsm/rsm.go"] = (SOURCE / "rsm/rsm.go").read_text()
    for old, new in changes:
        assert sum(text.count(old) for text in texts.values()) == 1, old
        texts = {file: text.replace(old, new) for file, text in texts.items()}
    texts["test.go" if year >= NEW else "config.go"] = course.TESTER.replace("raft", "kvraft")
    (folder / "rsm").mkdir(parents=True, exist_ok=True)
    for file, text in texts.items():
        for own, students in (("squalllab/shim/", ""), ("labtest/kv", folder.name),
                              ("labtest/raft", raft.name)):
            text = text.replace(own, prefix + students)
        (folder / file).write_text(text)
    return folder


def soak(name):
    """Returns the first failing run, or None."""
    with tempfile.TemporaryDirectory() as root:
        folder = lay_out(root, *MISTAKES[name])
        done = subprocess.run([SQUALL, "soak", "--kind", f"kvlab:{folder}", "--simulate", "--json",
                               "--no-shrink", "--keep", "never", "--for", SOAK_TIME],
                              cwd=root, text=True, capture_output=True)
    if done.returncode > 2:
        sys.exit(f"{name}: {done.stderr}")
    runs = map(json.loads, done.stdout.splitlines())
    failed = (run for run in runs if run["event"] == "soaked" and run["verdict"] == "fail")
    return next(failed, None)


def main(names):
    print("| mistake | seed | seconds, with the build | check |\n|---|---:|---:|---|")
    escaped = False
    for name in names:
        began = time.monotonic()
        run = soak(name) or {"seed": "escaped", "check": ""}
        print(f"| `{name}` | {run['seed']} | {time.monotonic() - began:.0f} | {run['check']} |",
              flush=True)
        escaped = escaped or not run["check"]
    return int(escaped)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or MISTAKES))
