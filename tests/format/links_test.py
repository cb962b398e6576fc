#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Every relative link in a Markdown file names a file that exists, and a heading that it has.

So does every path of a page in a comment, message or script, and the manual leads to all its pages.
"""
import os
import re
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parents[2]
FOLDERS = (".ci", "docs", "node", "orchestrator", "proxy", "raft", "scenarios", "tests")


def prose_of(page):
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(encoding="utf-8"), flags=re.M | re.S)


def anchors_of(page):
    """As GitHub names them: a repeated heading gets -1, -2 and so on."""
    seen = Counter()
    for heading in re.findall(r"^#+ (.*)", prose_of(page), flags=re.M):
        name = re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def broken_links(page):
    text = re.sub(r"`[^`\n]*`", "", prose_of(page))
    for link in re.findall(r"\]\(([^)\s]+)[^)]*\)", text):
        url = urlsplit(link)
        if url.scheme:
            continue
        target = page.parent / unquote(url.path) if url.path else page
        if not target.exists():
            yield link
        elif url.fragment and target.suffix == ".md" and url.fragment not in anchors_of(target):
            yield link


def all_files():
    yield from (path for path in ROOT.iterdir() if path.is_file())
    for top in FOLDERS:
        for folder, folders, files in os.walk(ROOT / top):
            folders[:] = [name for name in folders if name not in ("node_modules", "__pycache__")]
            yield from (Path(folder, name) for name in files)


def all_pages():
    return [path for path in all_files() if path.suffix == ".md"]


def broken_mentions(text):
    for path, anchor in re.findall(r"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?", text):
        if not (ROOT / path).exists() or (anchor and anchor not in anchors_of(ROOT / path)):
            yield f"{path}#{anchor}" if anchor else path


class Links(unittest.TestCase):
    def test_a_missing_file_or_heading_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "b.md").write_text("# fault: `x_y`\n## Two\n## two\n```\n# code\n```\n")
            page = Path(folder, "a.md")
            page.write_text("# A\n[a](#a) [b](b.md#fault-x_y) [b](b.md#two-1) `[c](quoted.md)`\n"
                            "[c](https://example.org/c.md) ![c](c.png) [b](b.md#code) [a](#b)\n")
            self.assertEqual(list(broken_links(page)), ["c.png", "b.md#code", "#b"])

    def test_all_links_of_the_tree_resolve(self):
        pages = all_pages()
        self.assertIn(ROOT / "docs/scenarios.md", pages)
        broken = [f"{page.relative_to(ROOT)}: {link}"
                  for page in pages for link in broken_links(page)]
        self.assertFalse(broken, "\n" + "\n".join(broken))

    def test_a_wrong_mention_is_found(self):
        wrong = ["docs/" + name for name in ("gone.md", "concepts.md#gone")]
        text = f"// See docs/concepts.md#glossary, {wrong[0]} and ({wrong[1]})."
        self.assertEqual(list(broken_mentions(text)), wrong)

    def test_all_pages_that_the_tree_mentions_exist(self):
        broken = [f"{path.relative_to(ROOT)}: {mention}" for path in all_files()
                  for mention in broken_mentions(path.read_text("utf-8", errors="replace"))]
        self.assertFalse(broken, "\n" + "\n".join(broken))

    def test_the_contents_list_every_page(self):
        docs = ROOT / "docs"
        contents = (docs / "README.md").read_text()
        for page in [*docs.glob("*.md"), *docs.glob("reference/*.md")]:
            if page.name != "README.md":
                self.assertIn(f"]({page.relative_to(docs)})", contents)


if __name__ == "__main__":
    unittest.main()
