# SPDX-License-Identifier: Apache-2.0
"""Finds the files that are new since a commit, and their languages."""
import re
import subprocess
from pathlib import Path

SUFFIXES = {
    ".c": "c++", ".cpp": "c++", ".h": "c++", ".go": "go", ".js": "javascript",
    ".mjs": "javascript", ".py": "python", ".sh": "shell",
}
INTERPRETERS = {"bash": "shell", "sh": "shell", "python3": "python"}


def git(root: Path, *words: str) -> list[str]:
    done = subprocess.run(["git", *words], cwd=root, check=True, stdout=subprocess.PIPE, text=True)
    return [field for field in done.stdout.split("\0") if field]


def follow(files: set[str], changes: list[str]) -> None:
    """Applies git's list of renames and deletions to a set of paths."""
    fields = iter(changes)
    for status in fields:
        path = next(fields)
        renamed = next(fields) if status.strip().startswith("R") else None
        if path in files:
            files.remove(path)
            if renamed:
                files.add(renamed)


def new_since(root: Path, commit: str) -> list[str]:
    old = set(git(root, "ls-tree", "-rz", "--name-only", commit))
    moves = ("-z", "--name-status", "--find-renames", "--diff-filter=DR")
    # Commit by commit: a file that was moved and later rewritten is still an old one.
    follow(old, git(root, "log", "--reverse", "--first-parent", "-m", "--format=", *moves,
                    f"{commit}..HEAD"))
    follow(old, git(root, "diff", *moves, "HEAD"))
    return [path for path in present(root) if path not in old]


def present(root: Path) -> list[str]:
    listed = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return sorted(path for path in set(listed) if (root / path).is_file())


def language(file: Path) -> str | None:
    if file.suffix:
        return SUFFIXES.get(file.suffix)
    with file.open("rb") as content:
        shebang = re.match(rb"#!\S*/(?:env +)?(\w+)", content.readline(200))
    return INTERPRETERS.get(shebang[1].decode()) if shebang else None


def is_test(path: str) -> bool:
    if re.search(r"[_.]test\.\w+$|/test/", path):
        return True
    return path.startswith("tests/") and not path.startswith(("tests/lint/", "tests/tiers/"))
