# SPDX-License-Identifier: Apache-2.0
"""Lists and examples of the manual that the program or the tree can contradict."""
import re
import shlex

from kit import PASS, ROOT, Case


def text_of(path):
    return (ROOT / path).read_text()


class Claims(Case):
    def commands(self):
        listed = self.lines("--help").split("Commands:\n")[1].split("\n\n")[0]
        return set(re.findall(r"^  ([a-z-]+)", listed, re.M))

    def test_the_three_uses_of_the_readme_work(self):
        block = re.search(r"```sh\n(.*?)```", text_of("README.md"), re.S)[1]
        run, soak, logs = (shlex.split(line, comments=True)[1:] for line in block.splitlines())
        self.squall(PASS, "validate", ROOT / run[-1])
        self.squall(PASS, *soak, "--simulate")
        self.squall(PASS, *logs, says="becomes leader of term")

    def test_each_help_begins_with_examples(self):
        for command in self.commands():
            examples, options = self.lines(command, "--help").split("Usage:")
            self.assertIn(examples.count(f"  squall {command}"), (2, 3), command)
            for option in re.findall(r" (--[a-z-]+)", examples):
                self.assertRegex(options, option + r"\s", command)

    def test_the_manual_names_every_command(self):
        page = text_of("docs/reference/commands.md")
        table = page.split("## Overview\n\n")[1].split("\n\n")[0]
        self.assertEqual(set(re.findall(r"`squall ([a-z-]+)", table)), self.commands())

    def test_each_option_of_an_example_exists(self):
        helps = {command: self.lines(command, "--help") for command in self.commands()}
        seen = 0
        for page in [ROOT / "README.md", *(ROOT / "docs").rglob("*.md")]:
            for command, rest in re.findall(r"squall +([a-z-]+)( [^`'#|\n]*)", page.read_text()):
                own = rest.split(" -- ")[0]
                for option in re.findall(r" (--[a-z-]+)", own) if command in helps else []:
                    seen += 1
                    self.assertRegex(helps[command], option + r"\s", page)
        self.assertGreater(seen, 100)

    def test_the_grammars_of_the_chapter_are_valid(self):
        grammars = re.findall(r"```yaml\n(grammar:.*?)```", text_of("docs/reference/soaks.md"),
                              re.S)
        self.assertEqual(len(grammars), 2)
        for grammar in grammars:
            self.squall(PASS, "validate", self.write("grammar.yaml", grammar))

    def test_each_finding_in_a_server_is_published_and_tested(self):
        servers = ROOT / "scenarios/servers"
        published = set(re.findall(r"\| `([\w-]+/\w+\.yaml)", text_of("docs/findings.md")))
        signs = text_of("tests/servers/findings_test.py")
        tested = set(re.findall(r'"([\w-]+/\w+\.yaml)"', signs))
        known_bugs = {str(path.relative_to(servers)) for path in servers.glob("*/*.yaml")
                      if "known_bug" in path.read_text()}
        self.assertTrue(known_bugs)
        self.assertLessEqual(known_bugs, published)
        without_package = {name for name in published
                           if "needs_newer_version" in (servers / name).read_text()}
        self.assertLessEqual(published - without_package, tested)

    def test_each_scenario_but_those_of_servers_names_its_bug(self):
        for path in (ROOT / "scenarios").rglob("*.yaml"):
            if path.relative_to(ROOT / "scenarios").parts[0] not in ("servers", "soak"):
                self.assertRegex(path.read_text(), "# Fails with( the plant| the bug)?: ", path)
