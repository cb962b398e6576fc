# SPDX-License-Identifier: Apache-2.0
"""The patches of the gallery and their headers. docs/gallery/README.md describes the format."""
import dataclasses
import difflib
import os
import re
import subprocess
import tempfile
from pathlib import Path

GALLERY = Path(__file__).resolve().parent.parent
ROOT = GALLERY.parent.parent
UNSEEN = ("tuning", "held_out")  # halves of the mutants that only measure the soak
TESTBED = "testbed"  # the family whose patches break squall itself, not the node


class GalleryError(Exception):
    """The gallery cannot do its work. This is no verdict on a mutant."""


@dataclasses.dataclass
class Mutant:
    path: Path
    summary: str  # the first paragraph of the header: the mistake
    fields: dict  # the header's lines "Key: value"
    diff: str

    @property
    def name(self):
        return self.path.stem

    @property
    def family(self):
        return self.path.parent.name

    @property
    def files(self):
        """The files that the patch changes, relative to ROOT."""
        return re.findall(r"^\+\+\+ b/(\S+)", self.diff, re.M)

    def patched_sources(self):
        """Maps each of `files` to its patched text. The source tree stays as it is."""
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            for file in self.files:
                if not (ROOT / file).exists():
                    raise GalleryError(f"{self.name} changes {file}, which does not exist")
                (folder / file).parent.mkdir(parents=True, exist_ok=True)
                (folder / file).write_bytes((ROOT / file).read_bytes())
            # Inside a repository, git would take the paths as relative to its top.
            outside = {"PATH": os.environ["PATH"], "GIT_CEILING_DIRECTORIES": str(folder.parent)}
            done = subprocess.run(["git", "apply", self.path], cwd=folder, env=outside,
                                  capture_output=True, text=True)
            if done.returncode != 0:
                raise GalleryError(f"{self.name} does not apply:\n{done.stderr.strip()}")
            return {file: (folder / file).read_text() for file in self.files}


def read_mutant(path):
    text = path.read_text()
    start = re.search(r"^(diff --git|--- a/)", text, re.M)
    if not start:
        raise GalleryError(f"{path} holds no diff; write it with 'git diff -U1'")
    summary, _, rest = text[:start.start()].partition("\n\n")
    fields = dict(re.findall(r"^(\w+): (.*)$", re.sub(r"\n +", " ", rest), re.M))
    return Mutant(path.resolve(), " ".join(summary.split()), fields, text[start.start():])


def all_mutants():
    return [read_mutant(path) for path in sorted(GALLERY.glob("*/*.patch"))]


def select(word):
    """The mutants that `word` means: a name, a family, 'classics', a classic's letter or a file."""
    if word.endswith(".patch") and Path(word).is_file():
        return [read_mutant(Path(word))]
    if word in UNSEEN:
        return [read_mutant(path) for path in sorted(GALLERY.glob(f"unseen/{word}/*.patch"))]
    mutants = all_mutants()
    if word == "classics":
        classics = [m for m in mutants if "Classic" in m.fields]
        return sorted(classics, key=lambda m: m.fields["Classic"])
    found = [m for m in mutants if word in (m.name, m.family, m.fields.get("Classic"))]
    if found:
        return found
    close = difflib.get_close_matches(word, [m.name for m in mutants], 1)
    hint = f"did you mean '{close[0]}'?" if close else "'gallery list' shows all"
    raise GalleryError(f"there is no mutant '{word}'; {hint}")
