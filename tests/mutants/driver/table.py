# SPDX-License-Identifier: Apache-2.0
"""The table of the gallery: which check caught which mutant, how often and how soon."""
import dataclasses

from .mutant import Mutant
from .trial import Judges, file_of

GOALS = {Judges.ALL: 100, Judges.HARM: 90, Judges.CLIENTS: 70}  # percent of the mutants
SOON = 10  # seconds; five of six mutants must be caught within them
CAUGHT_BY_THE_LAB = "efhikmnsty"  # classics; see docs/gallery/README.md


@dataclasses.dataclass
class Row:
    mutant: Mutant
    runs: dict  # Judges -> one Outcome for each seed
    controls: dict  # (scenario, Judges, seed) -> the Outcome with the unmodified node

    def catches(self, judges):
        return [run for run in self.runs[judges] if run.failures]

    def seconds(self, judges):
        """Wall time from the start of the first run to the end of the first that failed."""
        first = self.catches(judges)[0].seed
        return sum(run.seconds for run in self.runs[judges] if run.seed <= first)

    def is_caught_soon(self):
        return bool(self.catches(Judges.ALL)) and self.seconds(Judges.ALL) <= SOON

    def cell(self, judges):
        catches = self.catches(judges)
        count = f"{len(catches)} of {len(self.runs[judges])}"
        if not catches:
            unknown = sum(run.verdict == "unknown" for run in self.runs[judges])
            return f"{count}, {unknown} unknown" if unknown else count
        fired, named = catches[0].failures, self.mutant.fields.get("Check")
        check = named if named in fired else next(iter(fired))
        return f"{count}, {self.seconds(judges):.2f} s, {check}"


def measure(bench, mutant, programs, seeds, until_caught):
    scenario = mutant.fields["Scenario"]
    runs = {judges: [] for judges in Judges}
    for judges in Judges:
        for seed in seeds:
            runs[judges].append(run := bench.run(programs, scenario, judges, seed))
            is_named = judges is not Judges.ALL or mutant.fields.get("Check") in run.failures
            if until_caught and run.failures and is_named:
                break
    keys = [(scenario, judges, run.seed) for judges in Judges for run in runs[judges]]
    return Row(mutant, runs, {key: bench.control(*key) for key in keys})


def _caught(rows, judges):
    return sum(bool(row.catches(judges)) for row in rows)


def _controls(rows):
    return {key: outcome for row in rows for key, outcome in row.controls.items()}


def totals(rows):
    lines = [f"{judges.value}: {_caught(rows, judges)} of {len(rows)} caught "
             f"({100 * _caught(rows, judges) // len(rows)}%)" for judges in Judges]
    alarms = [outcome.verdict == "fail" for outcome in _controls(rows).values()]
    wrong = sum(any(set(run.failures) != {"expectations"} for run in row.catches(Judges.CLIENTS))
                for row in rows)
    lines[-1] += f", {wrong} of them by a check of the history"
    return lines + [f"within {SOON} s: {sum(map(Row.is_caught_soon, rows))} of {len(rows)}",
                    f"unmodified node: {sum(alarms)} false alarms in {len(alarms)} runs"]


def missed_goals(rows, simulated, whole):
    """On processes only false alarms count: kill -9 loses no write, so some bugs do no harm."""
    for (scenario, judges, seed), outcome in _controls(rows).items():
        if outcome.verdict == "fail":
            yield f"FALSE ALARM in {scenario}, seed {seed}, {judges.value}: {outcome.failures}"
    if not simulated:
        return
    for row in rows:
        check = row.mutant.fields.get("Check")
        if not any(check in run.failures for run in row.runs[Judges.ALL]):
            yield f"MISSED: {check} did not catch {row.mutant.name}"
    if not whole:
        return
    for judges, percent in GOALS.items():
        if 100 * _caught(rows, judges) < percent * len(rows):
            yield f"MISSED: the goal for '{judges.value}' is {percent}%"
    if 6 * sum(map(Row.is_caught_soon, rows)) < 5 * len(rows):
        yield f"MISSED: five of six mutants must be caught within {SOON} s"


def for_terminal(row):
    lines = [row.mutant.name, f"  {'scenario':21}{row.mutant.fields['Scenario']}"]
    return "\n".join(lines + [f"  {judges.value:21}{row.cell(judges)}" for judges in Judges])


def _markdown(heads, rows):
    return ["| " + " | ".join(cells) + " |" for cells in [heads, ["---"] * len(heads)] + rows]


def _cells(row):
    mutant, scenario = row.mutant, row.mutant.fields["Scenario"]
    return [f"[{mutant.name}]({mutant.family}.md#{mutant.name})",
            f"[{scenario}](../../scenarios/{file_of(scenario)})"] + [row.cell(j) for j in Judges]


def as_page(rows, simulated, seeds):
    heads = ["mutant", "scenario"] + [judges.value for judges in Judges]
    classics = sorted([letter, "yes" if letter in CAUGHT_BY_THE_LAB else "no"] + _cells(row)
                      for row in rows if (letter := row.mutant.fields.get("Classic")))
    others = [_cells(row) for row in rows if "Classic" not in row.mutant.fields]
    command = f"gallery table {'' if simulated else '--processes '}--seeds {seeds} --write FILE"
    return "\n".join([
        f"# The gallery, {'simulated' if simulated else 'on processes'}", "",
        f"`tests/mutants/{command}` wrote this page.",
        "A cell has the runs that failed, the wall time until the first failure, and a check that",
        "fired. The times depend on the build and on the machine's load; they are no benchmark.",
        "[The gallery](README.md#the-table) explains the columns.", "",
        *(f"- {line}" for line in totals(rows)), "",
        "## The classics", "", *_markdown(["", "caught by the lab"] + heads, classics), "",
        "## The others", "", *_markdown(heads, others), ""])
