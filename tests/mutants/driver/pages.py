# SPDX-License-Identifier: Apache-2.0
"""The page of a family. People write its introduction; the sections below it are generated."""
import re
import textwrap

from .mutant import ROOT
from .trial import file_of

GENERATED = "<!-- `tests/mutants/gallery pages` writes the rest of this page. -->\n"


def _page(family):
    return ROOT / "docs/gallery" / f"{family}.md"


def _change(mutant):
    """The diff without line numbers, which move with every edit of the file."""
    lines = [line for line in mutant.diff.splitlines()
             if not line.startswith(("diff ", "index ", "--- "))]
    return "\n".join("@@" if line.startswith("@@") else line.rstrip() for line in lines)


def _mistake(mutant):
    return f"""\
## {mutant.name}

{textwrap.fill(mutant.summary, 120)}

- Breaks: {mutant.fields.get("Breaks")}
- Source: {mutant.fields.get("Seen")}

```diff
{_change(mutant)}
```
"""


def section(mutant, outcome):
    scenario, check = mutant.fields["Scenario"], mutant.fields["Check"]
    message, *cited = outcome.failures[check]
    # A failed assertion has an absolute path; the page gets the path within the sources.
    message = re.sub(r"/\S*?/(?=(raft|node)/\S+:\d)", "", message)
    account = "\n".join([textwrap.fill(message, 100)] + [f"  {line}" for line in cited])
    return f"""\
{_mistake(mutant)}
`{check}` fails in [{scenario}](../../scenarios/{file_of(scenario)}), seed {outcome.seed}:

```
{account}
```
"""


def shows(mutant):
    """Whether the family's page has the patch as it is now."""
    page = _page(mutant.family)
    return page.exists() and _mistake(mutant) in page.read_text()


def write(family, sections):
    page = _page(family)
    introduction = page.read_text().partition(GENERATED)[0] if page.exists() else f"# {family}\n"
    page.write_text("\n".join([introduction.rstrip() + "\n", GENERATED] + sections))
    return page.relative_to(ROOT)
