#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Simulates scenarios on one setup of the server:

  simulate.py 'DESIGN=pipeline PEERS=gob BUG=forgets_vote' guide/one_vote_per_term
"""
import argparse
import os
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
import setups  # noqa: E402

SUITE = [folder.name for folder in sorted((setups.ROOT / "scenarios").iterdir())
         if folder.is_dir() and folder.name not in ("servers", "soak")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to squall run.",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("setup", help="as setups.py describes it")
    parser.add_argument("scenarios", nargs="*", help="files or folders. Default: the whole suite")
    parser.add_argument("--squall",
                        default=os.environ.get("SQUALL", setups.ROOT / "build/bin/squall"))
    parser.add_argument("--out", type=pathlib.Path, default="runs/designs")
    options, others = parser.parse_known_args()
    kind = setups.write_kind(options.setup, options.out.resolve() / "kind.yaml")
    return subprocess.call([options.squall, "run", "--simulate", "--kind", kind, "--out",
                            options.out, *(options.scenarios or SUITE), *others])


if __name__ == "__main__":
    sys.exit(main())
