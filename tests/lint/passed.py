# SPDX-License-Identifier: Apache-2.0
"""Remembers which inputs clang-tidy has accepted, so that it need not read them again."""
import functools
import hashlib
import json
import os
import subprocess
import time
from pathlib import Path

# Outside the build folder, and without the checkout's path, so that a new clone profits too.
FOLDER = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "squall/lint"
KEPT_SECONDS = 30 * 24 * 3600


@functools.cache
def hash_of(path: str) -> bytes:
    return hashlib.sha256(Path(path).read_bytes()).digest()


def keys(root: Path, build: Path, flags: dict[str, tuple[str, ...]], tool: bytes) -> dict[str, str]:
    """For each path, a hash of its flags and of all that it includes. A file that cannot be
    preprocessed gets none."""
    database = build / "scanned.json"
    database.write_text(json.dumps([
        {"directory": str(root), "file": path,
         "arguments": ["clang-22", "-x", "c++", *own, "-c", path]} for path, own in flags.items()]))
    scan = subprocess.run(["clang-scan-deps-22", "-format=experimental-full",
                           f"-compilation-database={database}"], capture_output=True)
    found = {}
    for unit in json.loads(scan.stdout)["translation-units"]:
        command = unit["commands"][0]
        path = command["input-file"]
        words = "\0".join([path, *flags[path]]).replace(str(build), "").replace(str(root), "")
        digest = hashlib.sha256(tool + words.encode())
        for included in command["file-deps"]:
            digest.update(hash_of(included))
        found[path] = digest.hexdigest()
    return found


def has_passed(key: str | None) -> bool:
    if key is None or not (FOLDER / key).exists():
        return False
    (FOLDER / key).touch()
    return True


def remember(passed: list[str]) -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    for key in passed:
        (FOLDER / key).touch()


def forget_unused() -> None:
    for file in FOLDER.glob("*"):
        if file.stat().st_mtime < time.time() - KEPT_SECONDS:
            file.unlink(missing_ok=True)
