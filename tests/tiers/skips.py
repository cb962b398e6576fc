# SPDX-License-Identifier: Apache-2.0
"""usage: skips.py RESULTS.xml

Prints the tests that ctest's JUnit report lists as skipped, grouped by their cause."""
import re
import sys
import textwrap
from collections import defaultdict
from xml.etree import ElementTree

# A command or a Python case prints the first form, and GoogleTest the second.
CAUSE = re.compile(r"(?m)^SKIPPED: (.+)$|^\S+:\d+: Skipped\n(.+)$")
MAX_NAMES = 2


def skips_by_cause(report: ElementTree.Element) -> dict[str, list[str]]:
    skips = defaultdict(list)
    for case in report.iter("testcase"):
        skipped = case.find("skipped")
        # ctest also lists a test as skipped whose program is missing, and counts it as failed.
        if skipped is not None and skipped.get("message", "").startswith("SKIP_"):
            stated = CAUSE.search(case.findtext("system-out", ""))
            skips[stated[1] or stated[2] if stated else "no cause was given"].append(
                case.get("name", ""))
    return skips


def summary(skips: dict[str, list[str]]) -> str:
    lines = ["Skipped, by cause:"] if skips else []
    for cause, names in sorted(skips.items(), key=lambda item: (-len(item[1]), item[0])):
        lines += textwrap.wrap(cause, 100, initial_indent=f"{len(names):5}  ",
                               subsequent_indent=" " * 7, break_on_hyphens=False)
        lines += [" " * 9 + name for name in names[:MAX_NAMES]]
        lines += [" " * 9 + "..."] * (len(names) > MAX_NAMES)
    return "".join(line + "\n" for line in lines)


if __name__ == "__main__":
    print(summary(skips_by_cause(ElementTree.parse(sys.argv[1]).getroot())), end="")
