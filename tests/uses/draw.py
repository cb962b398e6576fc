#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Draws uses of squall, and holds each against relations.py. Prints each violation with the fewest
options that show it, and then exits with 1. SQUALL names another program."""
import argparse
import collections
import concurrent.futures
import pathlib
import random
import shlex
import shutil
import sys
import tempfile
import textwrap

sys.dont_write_bytecode = True
import systems  # noqa: E402
from drawing import applicable, draw_use  # noqa: E402
from pairs import Pairs  # noqa: E402
from relations import judge  # noqa: E402
from use import Use  # noqa: E402


def simpler(use):
    """The uses with less of something, the largest steps first."""
    names = list(use.options)
    for size in dict.fromkeys([len(names), len(names) // 2, len(names) // 4, len(names) // 8, 1]):
        for start in range(0, len(names), size) if size else ():
            yield use.only(names[:start] + names[start + size:])
    for index in range(len(use.shipped)) if len(use.shipped) > 2 else ():
        yield use.changed(shipped=use.shipped[:index] + use.shipped[index + 1:])
    words = use.system_text.split()
    switches = [word for word in words if word[0].isupper()]
    for gone in [switches, *([word] for word in switches)] if switches else ():
        smaller = use.changed(system_text=" ".join(word for word in words if word not in gone))
        values = applicable(smaller)
        if all(value in values.get(name, ()) for name, value in use.options.items()):
            yield smaller  # its kind is still true of it


def shrunk(use, violation, violations_of):
    for smaller in simpler(use):
        for found in violations_of(smaller):
            if found.relation == violation.relation:
                return shrunk(smaller, found, violations_of)
    return use, violation


class Campaign:
    def __init__(self, folder, shrinks=True):
        self.folder, self.shrinks = pathlib.Path(folder), shrinks
        self.counts = collections.Counter()
        self.reports = []

    def try_use(self, use, folder):
        """Returns whether it has run."""
        judged = judge(use, folder)
        self.counts["uses ran" if judged.has_run else "uses were refused"] += 1
        for violation in {one.relation: one for one in judged.violations}.values():
            self.counts[violation.relation] += 1
            small = use
            if self.shrinks and self.counts[violation.relation] == 1:
                small, violation = shrunk(use, violation, lambda one: judge(one, folder).violations)
            again = shlex.join(["tests/uses/draw.py", "--use", small.text()])
            self.reports.append(f"{violation.relation}\n"
                                f"{textwrap.indent(violation.detail, '    ')}\n  {again}\n")
            print(self.reports[-1], flush=True)
        return judged.has_run

    def try_draw(self, label, family=None):
        folder = self.folder / label
        use, refused = draw_use(random.Random(label), folder, family)
        for one in [*refused[:1], use]:
            self.try_use(one, folder)
        shutil.rmtree(folder)

    def try_pairs(self, seed):
        pairs = Pairs(seed)
        pairs.meet_all(self.try_use, self.folder / "pairs")
        self.counts.update({"pairs ran": pairs.met, "pairs were refused": len(pairs.refused)})
        return pairs


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--draws", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--system", choices=systems.FAMILIES, help="draw only this one")
    parser.add_argument("--no-shrink", action="store_true")
    parser.add_argument("--pairs", action="store_true", help="draw until all options have met")
    parser.add_argument("--use", help="judge this use, as a violation prints it, in runs/use")
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        campaign = Campaign(folder, shrinks=not given.no_shrink and not given.use)
        if given.use:
            campaign.try_use(Use.from_text(given.use), pathlib.Path("runs/use").absolute())
        elif given.pairs:
            campaign.try_pairs(given.seed)
        else:
            labels = [f"{given.seed}-{number}" for number in range(given.draws)]
            with concurrent.futures.ThreadPoolExecutor(given.jobs) as pool:
                list(pool.map(lambda label: campaign.try_draw(label, given.system), labels))
    print(*(f"{count:5} {name}" for name, count in campaign.counts.items()), sep="\n")
    return int(bool(campaign.reports))


if __name__ == "__main__":
    sys.exit(main())
