# SPDX-License-Identifier: Apache-2.0
"""The area, tier, load and recorded cost of each test, and the budgets of the tiers."""
import csv
import dataclasses
from collections.abc import Iterable, Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
MANIFEST = HERE / "manifest.tsv"
BUDGETS = HERE / "budgets.tsv"
TIERS = ("quick", "default", "all")

# The share of a core that ctest reserves for a test. CONTRIBUTING.md explains the loads.
REFERENCE_CORES = 2
CORES = {"computes": 1.0, "busy": 1 / 3, "waits": 1 / 3, "alone": float(REFERENCE_CORES)}


@dataclasses.dataclass(frozen=True)
class Row:
    """Covers the test `name`, or all tests `name.*` that have no row of their own."""
    area: str
    tier: str
    load: str
    cases: int
    seconds: float  # of all its cases
    name: str


Rows = dict[str, Row]


def table_in(file: Path) -> list[dict[str, str]]:
    lines = file.read_text(encoding="utf-8-sig").splitlines()
    return list(csv.DictReader((line for line in lines if not line.startswith("#")),
                               delimiter="\t", restval=""))


def read(file: Path = MANIFEST) -> Rows:
    rows: Rows = {}
    for cells in table_in(file):
        try:
            row = Row(cells["area"], cells["tier"], cells["load"], int(cells["cases"]),
                      float(cells["seconds"]), cells["name"].strip())
            if row.tier not in TIERS:
                raise ValueError(f"the tier is one of {', '.join(TIERS)}")
            if row.load not in CORES:
                raise ValueError(f"the load is one of {', '.join(CORES)}")
            if row.name in rows:
                raise ValueError("the test has another row")
        except ValueError as error:
            raise SystemExit(f"{file}: {' '.join(map(str, cells.values()))}: {error}") from error
        rows[row.name] = row
    return rows


def write(rows: Rows, file: Path = MANIFEST) -> None:
    header = [field.name for field in dataclasses.fields(Row)]
    lines = [header, *(map(str, dataclasses.astuple(rows[name])) for name in sorted(rows))]
    file.write_text("".join("\t".join(line) + "\n" for line in lines))


def budgets() -> dict[str, float]:
    return {cells["tier"]: float(cells["seconds"]) for cells in table_in(BUDGETS)}


def row_of(test: str, rows: Rows) -> Row | None:
    return rows.get(test) or rows.get(test.rpartition(".")[0])


def seconds_of(tier: str, rows: Iterable[Row]) -> float:
    """How long the tier takes on the reference machine, with the smaller tiers."""
    included = [row for row in rows if TIERS.index(row.tier) <= TIERS.index(tier)]
    side_by_side = sum(row.seconds * CORES[row.load] for row in included) / REFERENCE_CORES
    in_sequence = sum(row.seconds for row in included if row.load in ("busy", "alone"))
    return max(side_by_side, in_sequence)


def problems(rows: Rows, allowed: dict[str, float], root: Path) -> Iterator[str]:
    for area in sorted({row.area for row in rows.values()}):
        if not area or not (root / area).is_dir():
            yield f"the area '{area}' is no folder of the source tree"
    yield from (f"{row.name} has no measured cost" for row in rows.values() if row.seconds <= 0)
    for tier in TIERS:
        if (seconds := seconds_of(tier, rows.values())) > allowed[tier]:
            yield f"the tier {tier} takes {seconds:.0f} s, over its budget of {allowed[tier]:.0f} s"
