# SPDX-License-Identifier: Apache-2.0
"""What the tests' runner asks git. A source tree without git has no history."""
import hashlib
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SEED = "SQUALL_TEST_SEED"
MAX_SEED = 2**31


def git(*words: str) -> bytes:
    try:
        return subprocess.run(["git", *words], cwd=ROOT, check=True, capture_output=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return b""


def commit_times() -> list[int]:
    """The author dates, which a rebase keeps."""
    return [int(time) for time in git("log", "--first-parent", "--format=%at").split()]


def seed() -> int:
    """The first seed of the random tests in the tier `all`."""
    if not (asked := os.environ.get(SEED)):
        return 1 + int(git("rev-parse", "HEAD")[:7] or b"0", 16)
    if not asked.isdecimal() or not 0 < int(asked) < MAX_SEED:
        raise SystemExit(f"{SEED} is '{asked}', but must be a number from 1 to {MAX_SEED - 1}")
    return int(asked)


def fingerprint() -> str:
    """Changes with the commit and with each edit. Without git, it never stays the same."""
    digest = hashlib.sha256(git("rev-parse", "HEAD") or os.urandom(16))
    digest.update(git("diff", "--binary", "--no-ext-diff", "HEAD"))
    untracked = git("ls-files", "-z", "--others", "--exclude-standard")
    digest.update(untracked)
    for name in untracked.split(b"\0"):
        if (file := ROOT / os.fsdecode(name)).is_file():
            digest.update(hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()
