# SPDX-License-Identifier: Apache-2.0
"""The commands of the gallery. Each returns whether everything was as it must be."""
import collections
import concurrent.futures
import os
import re
import shlex
import subprocess

from . import motifs, pages, servers, table
from .build import Build
from .mutant import ROOT, TESTBED, UNSEEN, GalleryError, all_mutants, select
from .trial import Bench, Judges, claims, scenario_file

SEEDS = 3  # runs of each mutant, unless --seeds says otherwise
SIMULATOR = ("squall",)  # the only program of a simulated run


def _chosen(options):
    return [m for word in options.mutants for m in select(word)] or all_mutants()


def _wrong_rafts(options):
    mutants = [m for m in _chosen(options) if "Scenario" in m.fields]
    if not mutants:
        raise GalleryError("none of these patches names a scenario")
    return mutants


def _in_parallel(options, work, items):
    pool = concurrent.futures.ThreadPoolExecutor(options.jobs)
    try:
        yield from pool.map(work, items)
    finally:
        pool.shutdown(cancel_futures=True)


def list_mutants(options):
    """print the mutants, each classic with its letter"""
    for mutant in _chosen(options):
        print(f"{mutant.fields.get('Classic', ' ')} {mutant.family:12} {mutant.name}")
    return True


def build_mutants(options):
    """build mutants and print the path of each one's squall"""
    for programs in _in_parallel(options, Build(options.build).mutate, _chosen(options)):
        print(programs / "squall", flush=True)
    return True


def run_mutant(options):
    """build one mutant and run its scenario, or any command of squall"""
    mutant, *others = select(options.mutant)
    if others:
        raise GalleryError(f"'{options.mutant}' means {1 + len(others)} mutants; name one")
    if not options.arguments and "Scenario" not in mutant.fields:
        raise GalleryError(f"{mutant.name} names no scenario; give the arguments for squall")
    arguments = options.arguments or [
        "run", "--simulate", os.path.relpath(scenario_file(mutant.fields["Scenario"]))]
    squall = Build(options.build).mutate(mutant) / "squall"
    os.execv(squall, [squall] + arguments)


def _header_problems(mutant, claimed):
    keys = ["Test"] if mutant.family == TESTBED else ["Breaks", "Seen", "Scenario", "Check"]
    yield from (f"{mutant.name} has no line '{key}:'" for key in keys if key not in mutant.fields)
    scenario = mutant.fields.get("Scenario")
    if scenario and mutant.name not in claimed.get(scenario, []):
        yield f"scenarios/{scenario}.yaml lacks the line '# Fails with: {mutant.name}'"
    if scenario and not pages.shows(mutant):
        yield f"the page of {mutant.name} is stale: run 'gallery pages {mutant.family}'"
    try:
        mutant.patched_sources()
    except GalleryError as error:
        yield str(error)


def check_patches(_options):
    """check that each patch applies, and that each scenario names one"""
    mutants, claimed = all_mutants(), claims()
    names = [mutant.name for mutant in mutants]
    problems = [problem for mutant in mutants for problem in _header_problems(mutant, claimed)]
    for half in UNSEEN:
        for mutant in select(half):
            mutant.patched_sources()
    problems += [f"two mutants are named {name}" for name in set(names) if names.count(name) > 1]
    for scenario, named in claimed.items():
        if not named:
            problems.append(f"scenarios/{scenario}.yaml has no line '# Fails with: MUTANT'")
        problems += [f"scenarios/{scenario}.yaml names {name}, which is no mutant"
                     for name in named if name not in names]
    print("\n".join(problems) or f"{len(mutants)} patches apply; {len(claimed)} scenarios name one")
    return not problems


def measure_mutants(options):
    """run each wrong Raft in its scenario, and print who caught it"""
    build = Build(options.build)
    bench = Bench(build.bin, not options.processes)
    seeds = range(1, options.seeds + 1)

    def measure(mutant):
        programs = build.mutate(mutant, SIMULATOR if bench.simulate else None)
        return table.measure(bench, mutant, programs, seeds, options.until_caught)

    rows = []
    for row in _in_parallel(options, measure, _wrong_rafts(options)):
        print(table.for_terminal(row), flush=True)
        rows.append(row)
    missed = list(table.missed_goals(rows, bench.simulate, whole=not options.mutants))
    print("\n".join([""] + table.totals(rows) + missed))
    if options.write:
        options.write.write_text(table.as_page(rows, bench.simulate, options.seeds))
    return not missed


def _proof(bench, programs, scenario, seeds):
    """Most seeds must fail. A scenario that catches its bug only by luck is too weak."""
    runs = [bench.run(programs, scenario, Judges.HARM, seed) for seed in range(1, seeds + 1)]
    caught = [run for run in runs if run.failures]
    if 2 * len(caught) <= seeds:
        return False, f"TOO WEAK: {len(caught)} of {seeds}"
    if bench.control(scenario, Judges.HARM, caught[0].seed).verdict != "pass":
        return False, f"THE CORRECT NODE DOES NOT PASS seed {caught[0].seed}"
    return True, f"{len(caught)} of {seeds}, {next(iter(caught[0].failures))}"


def prove_scenarios(options):
    """show that each scenario fails with its mutants, conformance left out"""
    build = Build(options.build)
    bench = Bench(build.bin, simulate=True)
    prefixes = tuple(re.sub(r"^scenarios/?|\.yaml$", "", s) for s in options.scenarios or [""])
    pairs = [(scenario, name) for scenario, names in claims().items() for name in names
             if scenario.startswith(prefixes)]
    if not pairs:
        raise GalleryError("no such scenario names a mutant")
    mutants = [m for m in all_mutants() if any(m.name == name for _, name in pairs)]
    built = _in_parallel(options, lambda mutant: build.mutate(mutant, SIMULATOR), mutants)
    programs = dict(zip((m.name for m in mutants), built))

    def prove(pair):
        scenario, name = pair
        if name not in programs:
            return False, "NO SUCH MUTANT"
        return _proof(bench, programs[name], scenario, options.seeds)

    proven = 0
    for (scenario, name), (good, text) in zip(pairs, _in_parallel(options, prove, pairs)):
        print(f"{scenario}\n  {name}: {text}", flush=True)
        proven += good
    print(f"{proven} of {len(pairs)} proven")
    return proven == len(pairs)


def soak_servers(options):
    """soak each wrong Raft as an unmodified server, and print the seeds until it is caught"""
    build = Build(options.build)
    chosen = [m for m in _chosen(options) if options.half in (None, servers.half_of(m))]
    mutants = [m for m in chosen if all(build.links(servers.PROGRAM, file) for file in m.files)]
    if unlinked := [m.name for m in chosen if m not in mutants]:
        print(f"These change code that the server does not link: {', '.join(unlinked)}\n")
    if not mutants:
        raise GalleryError("no mutant is left to measure")
    if options.scenarios:
        return _prove_on_servers(options, build, mutants)
    modes = [options.wire] if options.wire else list(servers.MODES)
    soaks = {mode: servers.Soaks(build.bin, options.option + servers.MODES[mode][1])
             for mode in modes}
    seeds = range(options.seed, options.seed + options.seeds)

    def measure(mutant):
        programs = build.mutate(mutant, [servers.PROGRAM])
        # With the same seeds for all, the motifs of the first ones would get most catches.
        shift = len(seeds) * mutants.index(mutant) if options.motifs else 0
        own = range(seeds.start + shift, seeds.stop + shift)
        return mutant, {mode: soaks[mode].hunt(programs, own) for mode in modes}

    print(servers.heading(modes), flush=True)
    results = []
    for mutant, hunts in _in_parallel(options, measure, mutants):
        cells = [cell for hunt in hunts.values() for cell in hunt.cells()]
        print(servers.row([f"`{mutant.name}`", servers.half_of(mutant), *cells]), flush=True)
        results.append((mutant, hunts))
    print("\n".join(["", *servers.shares(results, modes)]))
    if options.motifs:
        caught = {}
        for mutant, hunts in results:
            if catch := hunts[modes[0]].catch:
                caught.setdefault(catch["motif"], []).append(mutant.name)
        costs = motifs.costs(build.bin / "squall", options.motifs, seeds)
        print("\n".join(["", *motifs.table(*costs, caught)]))
    return all(hunt.catch for _, hunts in results for hunt in hunts.values())


def _prove_on_servers(options, build, mutants):
    soaks, claimed = servers.Soaks(build.bin, options.option), claims()

    def measure(mutant):
        files = [name for name, names in claimed.items()
                 if mutant.name in names and soaks.applies(scenario_file(name))]
        programs = build.mutate(mutant, [servers.PROGRAM]) if files else None
        return [(name, *soaks.scenario_outcome(programs, scenario_file(name))) for name in files]

    verdicts = collections.Counter()
    for mutant, outcomes in zip(mutants, _in_parallel(options, measure, mutants)):
        for name, verdict, rules in outcomes:
            print(f"{mutant.name}, {name}: {verdict} {', '.join(rules)}".rstrip(), flush=True)
            verdicts[verdict] += 1
    print(f"of {verdicts.total()} pairs, {verdicts['fail']} fail and {verdicts['pass']} pass")
    return verdicts["pass"] == 0


def break_testbed(options):
    """break squall itself, and show that a test notices"""
    build = Build(options.build)
    mutants = [m for m in _chosen(options) if "Test" in m.fields]

    def passes(programs, command):
        done = subprocess.run([programs / command[0]] + command[1:], cwd=ROOT, capture_output=True)
        return done.returncode == 0

    def notice(mutant):
        command = shlex.split(mutant.fields["Test"])
        programs = build.mutate(mutant, command[:1])
        if not passes(build.bin, command):
            return False, "THE TEST FAILS WITHOUT THE PATCH"
        return (False, "NOT NOTICED") if passes(programs, command) else (True, command[0])

    noticed = 0
    for mutant, (good, text) in zip(mutants, _in_parallel(options, notice, mutants)):
        print(f"{mutant.name:44} {text}", flush=True)
        noticed += good
    print(f"{noticed} of {len(mutants)} noticed")
    return 0 < noticed == len(mutants)


def write_pages(options):
    """write the pages in docs/gallery/ for the families of these mutants"""
    build = Build(options.build)
    bench = Bench(build.bin, simulate=True)

    def section(mutant):
        programs = build.mutate(mutant)
        for seed in range(1, SEEDS + 1):
            run = bench.run(programs, mutant.fields["Scenario"], Judges.ALL, seed)
            if mutant.fields["Check"] in run.failures:
                return pages.section(mutant, run)
        raise GalleryError(f"{mutant.fields['Check']} did not catch {mutant.name}")

    for family in sorted({mutant.family for mutant in _wrong_rafts(options)}):
        print(pages.write(family, list(_in_parallel(options, section, select(family)))))
    return True
