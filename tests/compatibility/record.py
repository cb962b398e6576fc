#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""usage: record.py COMMIT CHECKOUT

Records the fixtures of a release with its own programs, which are in CHECKOUT/build/bin.
"""
import json
import lzma
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

import interface
from interface import FAIL, PASS

HERE = pathlib.Path(__file__).resolve().parent
SQUALL = "./bin/squall"  # relative, because a run stores the command that repeats it
# Runs store the absolute paths of kinds and of their own files. So they are recorded in a file
# system of their own, which has the same path on every machine.
WORK = pathlib.Path("/mnt")
IN_NAMESPACE = "SQUALL_RECORDS_IN_NAMESPACE"

RUNS = [
    ("passing", "--simulate faults.yaml", PASS),
    ("failing", "--simulate stale_read.yaml", FAIL),
    ("backlog", "--simulate backlog.yaml", PASS),
    ("on_processes", "faults.yaml", PASS),
]
RUNS_SINCE_SERVERS = [
    ("server_passing", "server/faults.yaml", PASS),
    ("server_failing", "server/lost_write.yaml", FAIL),
    ("disks", "disks.yaml", PASS),
    ("disks_simulated", "--simulate disks.yaml", PASS),
    ("lab", "--simulate --kind lab:lab/src lab.yaml", PASS),
]
PLANT_SEEDS = range(1, 13)  # a plant does not show with each seed
KIND = """name: single
speaks: server
library: single.so
operations: [read, put, append]
"""


def store_latest(work: pathlib.Path, stored: pathlib.Path, name: str) -> None:
    run = (work / "runs/latest").resolve()
    shutil.copytree(run, stored / "runs" / name / run.name,
                    ignore=shutil.ignore_patterns("report.html"))


def record_runs(work: pathlib.Path, stored: pathlib.Path, runs: list[tuple[str, str, int]]) -> None:
    for name, words, exit_code in runs:
        interface.output_of(SQUALL, work, f"run --keep always {words}", exit_code)
        store_latest(work, stored, name)


def record_kind_and_campaign(work: pathlib.Path, checkout: pathlib.Path,
                             stored: pathlib.Path) -> None:
    kind = stored / "kind"
    kind.mkdir()
    (kind / "single.yaml").write_text(KIND)
    for source in ("node/kind/squall_kind.h", "tests/kinds/single.c", "tests/kinds/raft.yaml",
                   "tests/kinds/raft.py"):
        shutil.copy(checkout / source, kind)
    (stored / "campaign").mkdir()
    for shard in (1, 2):
        interface.output_of(SQUALL, work, f"soak --simulate --seeds 4 --length 2s "
                                          f"--shard {shard}/2 --out campaign")
    for file in work.glob("campaign/campaign-*.json"):
        shutil.copy(file, stored / "campaign")


def record_servers_and_lab(work: pathlib.Path, checkout: pathlib.Path,
                           stored: pathlib.Path) -> None:
    for folder in (work, stored):
        shutil.copytree(HERE / "server", folder / "server")
    shutil.copytree(checkout / "node/adapters", stored / "adapters",
                    ignore=shutil.ignore_patterns("lab*", "*.cpp", "*.h", "*.txt", "__pycache__"))
    subprocess.run([sys.executable, "-Bc", f"import course; course.lay_out({str(work / 'lab')!r})"],
                   cwd=checkout / "tests/lab", check=True)
    os.environ["GOCACHE"] = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
    os.environ["XDG_CACHE_HOME"] = str(work / "cache")
    record_runs(work, stored, RUNS_SINCE_SERVERS)


def record_workload(work: pathlib.Path, stored: pathlib.Path, name: str) -> None:
    scenario, workload, words, exit_code = interface.WORKLOAD_RUNS[name]
    kind = f"toy/toy.yaml:{words}" if words else "toy/preallocating.yaml"
    for seed in PLANT_SEEDS:
        done = interface.call(SQUALL, work, f"run --simulate toy/{scenario}.yaml --seed {seed} "
                                            f"--kind '{kind}' --set workload.type={workload}")
        checks = json.loads((work / "runs/latest/result.json").read_text())["checks"]
        amounts = sum(one["count"] for check in checks for one in check.get("documented", []))
        if done.returncode == exit_code and (amounts > 0) == name.endswith("_documented"):
            store_latest(work, stored, name)
            return
    sys.exit(f"no seed gives the run {name}:\n{done.stdout}{done.stderr}")


def record_workloads(work: pathlib.Path, checkout: pathlib.Path, stored: pathlib.Path) -> None:
    toy = work / "toy"
    shutil.copytree(checkout / "tests/servers/toy", toy,
                    ignore=shutil.ignore_patterns("prove.py", "cases.py", "__pycache__"))
    shutil.copytree(HERE / "workloads", toy, dirs_exist_ok=True)
    (toy / "preallocating.yaml").write_text(  # a file that is large enough to be packed
        (toy / "toy.yaml").read_text() + "setup: [[truncate, --size=1M, preallocated]]\n")
    shutil.copytree(toy, stored / "toy")
    for name in interface.WORKLOAD_RUNS:
        record_workload(work, stored, name)
    interface.output_of(SQUALL, work,
                        "soak --simulate --kind toy/toy.yaml:PLANT=set_lost --seeds 3 --jobs 1 "
                        "--workload set --nodes 3 --rate 60 --faults kill,partition "
                        "--keep-going --no-shrink --out failed_campaign", FAIL)
    (stored / "failed_campaign").mkdir()
    for file in work.glob("failed_campaign/campaign*.json"):
        shutil.copy(file, stored / "failed_campaign")


def record_operations(work: pathlib.Path, checkout: pathlib.Path, stored: pathlib.Path) -> None:
    for name, (plant, exit_code) in interface.OPERATED_RUNS.items():
        kind = "toy/toy.yaml:OPERATED=yes" + (f" PLANT={plant}" if plant else "")
        record_runs(work, stored,
                    [(name, f"--simulate toy/maintenance.yaml --kind '{kind}'", exit_code)])
    rules = re.findall(r"^\| `(\w+\.\w+)`", (checkout / "docs/reference/rules.md").read_text(),
                       re.MULTILINE)
    lines = sorted({"# every rule", "panic: log not found", *rules})
    (stored / "known.txt").write_text("".join(f"{line}\n" for line in lines))


def record_wire_and_tests(work: pathlib.Path, checkout: pathlib.Path, stored: pathlib.Path) -> None:
    """The external decoder is the one of the release's manual."""
    wire = shutil.copytree(checkout / "node/adapters/ovsdb", work / "wire")
    chapter = (checkout / "docs/wire.md").read_text()
    (wire / "decoder.py").write_text(re.findall(r"(?s)```python\n(.*?)```", chapter)[0])
    key = 'wire: {port: 6644, decoder: [/usr/bin/python3, -SB, "{here}/decoder.py"]}'
    kind = wire / "ovsdb.yaml"
    kind.write_text(re.sub(r"(?m)^wire:.*", key, kind.read_text()))
    for folder in ("wire", "own_tests"):
        shutil.copytree(HERE / folder, work / folder, dirs_exist_ok=True)
        shutil.copytree(work / folder, stored / folder)
    record_runs(work, stored, [(name, f"--simulate {words}", exit_code)
                               for name, (words, exit_code) in interface.SIXTH_RUNS.items()])


def record_queues_and_ledger(work: pathlib.Path, stored: pathlib.Path) -> None:
    for folder in ("queues", "ledger"):
        shutil.copytree(HERE / folder, work / folder)
        shutil.copytree(HERE / folder, stored / folder)
    record_runs(work, stored, [(name, f"--simulate {words}", exit_code)
                               for name, (words, exit_code) in interface.SEVENTH_RUNS.items()])


def record_own_rafts_and_addresses(work: pathlib.Path, checkout: pathlib.Path,
                                   stored: pathlib.Path) -> None:
    """The servers are the release's example, and its Raft behind the transports for which the
    kinds were written."""
    example = checkout / "node/adapters/example"
    no_cache = shutil.ignore_patterns("__pycache__")
    shutil.copytree(example, work / "own_raft/example", ignore=no_cache)
    with tarfile.open(HERE / "514c8ba/stored.tar.xz") as archive:
        archive.extractall(work, [member for member in archive
                                  if member.name.startswith("own_raft/transports/")])
    shutil.copy(example / "example_raft.py", work / "own_raft/transports")
    for folder in ("own_raft", "addresses"):
        shutil.copytree(HERE / folder, work / folder, dirs_exist_ok=True)
        shutil.copytree(work / folder, stored / folder)
    record_runs(work, stored, [(name, f"--simulate {words}", exit_code)
                               for name, (words, exit_code) in interface.EIGHTH_RUNS.items()])


def without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return member


def pack(stored: pathlib.Path, archive: pathlib.Path, local_paths: list[pathlib.Path]) -> None:
    for file in filter(pathlib.Path.is_file, stored.rglob("*")):
        if any(os.fsencode(path) in file.read_bytes() for path in local_paths):
            sys.exit(f"{file.relative_to(stored)} has a path of this machine")
    with lzma.open(archive, "wb", preset=9 | lzma.PRESET_EXTREME) as packed:
        with tarfile.open(fileobj=packed, mode="w") as tar:
            for entry in sorted(stored.iterdir()):
                tar.add(entry, entry.name, filter=without_owner)


def record(release: str, checkout: pathlib.Path, work: pathlib.Path) -> None:
    shutil.copytree(HERE / "scenarios", work, dirs_exist_ok=True)
    # A copy, because a run stores the folders beside the program in which it looked for servers.
    for folder in ("bin", "lib", "programs"):
        shutil.copytree(checkout / "build" / folder, work / folder, symlinks=True)
    (work / "share").symlink_to(checkout / "build/share")
    if release not in interface.output_of(SQUALL, work, "--version"):
        sys.exit(f"{checkout} was not built from {release}")
    out = HERE / release
    out.mkdir(exist_ok=True)
    stored = work / release
    shutil.copytree(checkout / "scenarios", stored / "scenarios")
    record_runs(work, stored, RUNS)
    if (checkout / "node/kind").is_dir():
        record_kind_and_campaign(work, checkout, stored)
    if (checkout / "scenarios/servers").is_dir():
        record_servers_and_lab(work, checkout, stored)
    if (checkout / "tests/servers/toy").is_dir():
        record_workloads(work, checkout, stored)
    if (checkout / "docs/reference/rules.md").is_file():
        record_operations(work, checkout, stored)
    if (checkout / "docs/wire.md").is_file():
        record_wire_and_tests(work, checkout, stored)
    if (checkout / "tests/servers/toy/queue_plants.py").is_file():
        record_queues_and_ledger(work, stored)
    if (checkout / "docs/your-raft.md").is_file():
        record_own_rafts_and_addresses(work, checkout, stored)
    if (checkout / "tests/arm64").is_dir():
        record_runs(work, stored, [(name, f"--simulate {words}", exit_code)
                                   for name, (words, exit_code) in interface.NINTH_RUNS.items()])
    pack(stored, out / "stored.tar.xz", [checkout, HERE, pathlib.Path.home() / ".cache"])


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    if IN_NAMESPACE not in os.environ:
        os.environ[IN_NAMESPACE] = "1"
        os.execvp("unshare", ["unshare", "--map-root-user", "--mount", sys.executable, *sys.argv])
    subprocess.run(["mount", "-t", "tmpfs", "fixtures", WORK], check=True)
    record(sys.argv[1], pathlib.Path(sys.argv[2]).resolve(), WORK)
