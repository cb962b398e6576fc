# SPDX-License-Identifier: Apache-2.0
"""What must hold for every use. No relation needs an expected output: the system's truth gives the
verdict, a change that cannot matter must not change it, and the outputs of one run must agree."""
import html
import json
import pathlib
import random
import re
import shutil
from typing import NamedTuple
from xml.etree import ElementTree

import yaml

import tables
from options import NONE, WEAKER, options
from refusals import may_be_refused
from results import FAIL, NO_MATCH, PASS, UNKNOWN, USAGE, Session, call
from use import words_of

VERDICTS = {PASS: "PASS", FAIL: "FAIL", UNKNOWN: "UNKNOWN"}


class Violation(NamedTuple):
    relation: str  # a failure is shrunk while this stays
    detail: str


def tail(done):
    return f"{' '.join(done.words)}\nexit code {done.code}\n{done.console[-1200:]}"


# 1. The truth of the system.

def accusations(session, done):
    if session.use.system.bug:
        return
    if done.failures() or done.code == FAIL:
        rule = done.failures()[0].get("rule") if done.failures() else session.use.command
        truth = "a declared weakness" if session.use.system.weakness else "a correct system"
        yield Violation(f"{truth} fails {rule}", tail(done))


def shows_bug(session, done):
    def told(run):
        result = session.text_of(pathlib.Path(run["folder"], "result.json")) or "{}"
        return " ".join([*run["rules"], *(f"{' '.join(check.get('rules', []))}: {check['message']}"
                                          for check in json.loads(result).get("checks", []))])
    keeps_folders = session.project.flags.get("--keep") != "never"
    return any(not keeps_folders or re.search(session.use.system.rule(), told(run))
               for run in done.failures())


def missed_bug(session, done):
    if session.use.system.bug and not shows_bug(session, done):
        yield Violation("a bug passes", tail(done))


# 2. What is accepted stays accepted.

def unseen_files(session, text):
    seen = {*session.files, *(f"{name}.yaml" for name in session.use.shipped)}
    for file in re.findall(r"(?m)^(.+?):\d+:\d+: (?!warning)", text):
        if not any(file.endswith(name) for name in seen):
            yield Violation("an error points into an unseen file", text)


def refusal_by_validate(session, errors):
    text = "".join("{file}:{line}:{column}: {message}\n".format(**error) for error in errors)
    yield from unseen_files(session, text)
    if not session.use.options:
        yield Violation("validate refuses a use without options", text)
    elif all(error["line"] <= 1 for error in errors):
        yield Violation("validate refuses without a place", text)
    yield from bad_advice(session, text)


def is_question(done):
    text = " ".join(done.console.split())
    return done.is_refused() and ("Answer under `wire`" in text or "Say in the kind file" in text)


def late_refusal(session, done):
    use = session.use
    may_ask = use.system.family == "designs" and is_question(done)
    if done.code in (USAGE, NO_MATCH) and not may_ask:
        yield from unseen_files(session, done.console)
        has_chosen_none = done.code == NO_MATCH and use.shipped
        if not done.is_refused():
            yield Violation("refused after the first run", tail(done))
        elif not may_be_refused(use) and not has_chosen_none:
            yield Violation("refused without a listed reason", tail(done))
    elif done.code not in (*VERDICTS, USAGE):
        yield Violation(f"exit code {done.code}", tail(done))


# 3. Changes that cannot matter. Each costs another run, so half of the uses get one.

def without(use, effect):
    return use.only([name for name in use.options if options()[name].effect != effect])


def differences(relation, done, other):
    if done.verdicts() != other.verdicts():
        yield Violation(relation, f"{done.verdicts()}\n{other.verdicts()}\n{tail(other)}")


def in_another_folder(session, done):
    moved = Session(session.use, session.folder / "moved" / "Zoë's project (2)")
    yield from differences("the verdict depends on the folder", done, moved.run())


def without_neutral_options(session, done):
    bare = without(session.use, NONE)
    if bare != session.use:
        other = Session(bare, session.folder / "bare").run()
        if not is_question(other):
            yield from differences("a neutral option changes the verdict", done, other)


def on_the_console_alone(session, done):
    other = Session(session.use, session.folder / "plain").call(*session.project.words())
    if other.code != done.code:
        yield Violation("the reports change the exit code", tail(other))


def with_longer_times(session, done):
    has_truth = "fault wipe" not in session.use.options  # Raft promises nothing after one
    if has_truth and not session.use.system.is_server and session.use.command in ("run", "idle"):
        factor = 3 * session.use.options.get("scenario time_scale", 1)
        slower = session.use.changed(options=session.use.options | {"scenario time_scale": factor})
        other = Session(slower, session.folder / "slower").run()
        if other.code != done.code and not other.is_refused():
            yield Violation("the verdict depends on the unit of time", tail(other))


def with_all_promises(session, done):
    """To promise less may rule a scenario out, but up front, and not in one seed after another."""
    stronger = without(session.use, WEAKER)
    if stronger == session.use or session.use.command != "suite":
        return
    passed = {run["scenario"] for run in Session(stronger, session.folder / "all").run().runs()
              if run.get("verdict") == "pass"}
    for run in done.runs():
        if run["scenario"] in passed and (run.get("not_reached") or run.get("skipped")):
            yield Violation("a promise rules out a scenario that still runs", run["scenario"])


def printed_commands(session, done):
    printed = re.findall(r"(?m)^ *(?:[a-z ]+: )?(squall (?:run|soak|check|logs) .*)$", done.console)
    is_known = any(run.get("known") for run in done.runs())
    if done.code != FAIL or is_known or not printed:
        return
    for command in random.Random(session.use.seed).sample(printed, min(2, len(printed))):
        again = call(session.folder, command, shell=True)
        is_about_failure = "soak" in command or len(done.failures()) == len(done.runs())
        expected = [PASS] if "squall logs" in command else [FAIL] if is_about_failure else VERDICTS
        if again.code not in expected:
            yield Violation("a printed command gives another verdict", tail(again))


CHANGES = [in_another_folder, without_neutral_options, on_the_console_alone, with_longer_times]


def changes_for(use):
    return CHANGES[use.seed % (2 * len(CHANGES)):][:1]


def run_once(use):
    """The same with a seed that gets none of the changes."""
    return run_once(use.changed(seed=use.seed + 1)) if changes_for(use) else use


# 4. The outputs of one command agree.

def as_text(markup):
    return " ".join(html.unescape(markup).replace("\\", "").split())


def disagreements(session, done):
    runs, (summary, *_) = done.runs(), done.events("summary") or [None]
    new = [run for run in done.failures() if not run.get("known")]
    if session.use.command in ("verify", "sweep") or not runs:
        return
    if (done.code == FAIL) != bool(new):
        yield Violation("the exit code and the JSON disagree", tail(done))
    if summary and session.use.command != "soak" and (summary["runs"], summary["passed"]) != (
            len(runs), sum(run.get("verdict") == "pass" for run in runs)):
        yield Violation("the JSON disagrees with its summary", str(summary))
    junit, markdown = session.text_of("junit.xml"), session.text_of("summary.md")
    if not junit or not markdown:
        yield Violation("a report is missing", tail(done))
        return
    failures = ElementTree.fromstring(junit).findall(".//testcase[failure]")
    if len(failures) != len(new):
        yield Violation("JUnit has other failures", junit)
    if VERDICTS[done.code] not in markdown.splitlines()[0]:
        yield Violation("the Markdown has another verdict", markdown)
    page = session.text_of(f"{session.out()}/suite.html")
    texts = {"the console": done.console, "the Markdown": markdown, "suite.html": page,
             "JUnit": "".join(ElementTree.tostring(one, encoding="unicode") for one in failures)}
    for where, text in texts.items():
        for run in new[:1] if where == "the console" else new if text else ():
            if run["rule"] not in as_text(text):
                yield Violation(f"{where} lacks the rule", run["rule"])
            if not all(variant in as_text(text) for variant in run.get("variant", [])):
                yield Violation(f"{where} lacks the variant", str(run["variant"]))


def partial_drawings(session, done):
    """A counterexample is drawn whole, or not at all."""
    def drawn(text):
        return [" ".join(line.split()) for line in text.splitlines() if re.search(r"\|-", line)]

    whole = [drawn(check["message"]) for run in done.failures() if run["folder"] for check in
             json.loads(session.text_of(f"{run['folder']}/result.json") or "{}").get("checks", [])]
    for paragraph in re.split(r"\n(?=\S)", done.console) if any(whole) else ():
        if drawn(paragraph) and not any(set(one) <= set(drawn(paragraph)) for one in whole if one):
            yield Violation("a counterexample is drawn in part", paragraph)


def later_commands(session, done):
    kept = [run for run in done.failures() + done.runs() if run["folder"]
            and (session.folder / run["folder"] / "result.json").exists()]
    later = session.project.later
    for run in kept[:1]:
        checked = session.call("check", "--json", run["folder"], *words_of(later.get("check", {})))
        rules = {rule for line in checked.lines for check in line.get("checks", [])
                 for rule in check.get("rules", []) if check["verdict"] == "fail"}
        if [line.get("verdict") for line in checked.lines] != [run.get("verdict")] or (
                rules != set(run.get("rules", []))):
            told = session.call("check", run["folder"])
            yield Violation("check gives another verdict", tail(told))
        if "report" in later:
            data = session.call("report", "--json", run["folder"]).lines
            if [one["result"]["verdict"] for one in data] != [run["verdict"]]:
                yield Violation("the report has another verdict", str(run))
    for command, flags in later.items():
        subject = {"merge": [session.out()], "explain": [], "confirm": [
            "--simulate", "mine.yaml", *session.project.kind_words()]}.get(command)
        if (subject is None and not kept) or (command == "shrink" and not done.failures()):
            continue
        ending = {"debug": ["--", "true"] * ("--stacks" not in flags),
                  "shrink": ["--simulate", "--shrink-for=300ms"]}.get(command, [])
        read = session.call(command, *([kept[0]["folder"]] if subject is None else subject),
                            *words_of(flags), *ending)
        is_accusation = read.code == FAIL and not done.failures() and command != "check-history"
        if read.code not in (*VERDICTS, USAGE) or is_accusation:
            yield Violation(f"{command} exits with {read.code}", tail(read))
        elif command == "shrink" and kept[0].get("verdict") == "fail" and read.code != FAIL:
            yield Violation("shrink loses the failure", tail(read))


# 5. Advice works.

# The keys that squall names without those above them.
ABOVE = {"mapping": "wire", "messages": "wire", "ok": "client", "refused": "client"}


def advice_in(text, system):
    """The changes of the kind that a user can copy as they are. Lines that `and` joins are one."""
    words = " ".join(text.split()).replace(
        "snapshot_threshold: N", f"snapshot_threshold: {system.words.get('SNAPSHOT', 50)}")
    for advice in re.findall(r"`[^`]*`(?: (?:and|in place of) `[^`]*`)*", words):
        lines = [f"{ABOVE[key]}: {{{line}}}" if (key := line.partition(": ")[0]) in ABOVE
                 and key != line else line for line in re.findall(r"`([^`]*)`", advice)]
        is_open = re.search(r"\.\.\.|\b[A-Z]+\b| in place of ", advice)
        if not is_open and all(line.partition(": ")[0] in tables.kind_keys() and ": " in line
                               for line in lines):
            yield yaml.safe_load("\n".join(lines))


def merge(tree, change):
    for key, value in change.items():
        if isinstance(value, dict):
            merge(tree.setdefault(key, {}), value)
        else:
            tree[key] = value


def with_changes(session, changes):
    advised = Session(session.use, session.folder / "advised")
    for change in changes:
        merge(advised.project.kind, change)
    advised.project.write(advised.folder)
    return advised


def wrong_answers(session, done):
    """The answer that a question proposes ends that question, and gets nobody accused."""
    if is_question(done) and (answers := list(advice_in(done.console, session.use.system))):
        answered = with_changes(session, answers)
        again = answered.run()
        yield from accusations(answered, again)
        for answer in advice_in(again.console, session.use.system) if is_question(again) else ():
            if answer in answers:
                yield Violation("a question returns", tail(again))


def bad_advice(session, text):
    for change in advice_in(text, session.use.system) if session.use.system.is_server else ():
        advised = with_changes(session, [change])
        if (checked := advised.call("validate", "kind.yaml")).code != PASS:
            yield Violation(f"advice does not validate: {json.dumps(change)}", tail(checked))
            continue
        named = [advised.files[-1], *session.use.shipped]
        again = advised.call("validate", "--kind", "kind.yaml", *named).console
        if change in advice_in(again, session.use.system):
            yield Violation(f"advice returns: {json.dumps(change)}", again)


class Judged(NamedTuple):
    violations: list
    has_run: bool


def judge(use, folder):
    shutil.rmtree(folder, ignore_errors=True)
    session = Session(use, folder)
    if errors := session.validate():
        return Judged(list(refusal_by_validate(session, errors)), False)
    done = session.run()
    found = [*late_refusal(session, done), *bad_advice(session, done.console),
             *wrong_answers(session, done)]
    if done.code in VERDICTS:
        for relation in (accusations, missed_bug, disagreements, partial_drawings, later_commands,
                         with_all_promises, printed_commands, *changes_for(use)):
            found += relation(session, done)
    return Judged(found, not done.is_refused())
