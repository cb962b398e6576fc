#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Plants mistakes in the lab solution of this folder, and prints which of them a soak finds.

    tests/lab/mistakes.py [NAME...]

Exits with 1 if a mistake escapes. SOAK_TIME replaces the two minutes that each one gets.
"""
import json
import os
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
from course import SOURCE, lay_out  # noqa: E402

SQUALL = os.environ.get("SQUALL", SOURCE.parents[2] / "build/bin/squall")
SOAK_TIME = os.environ.get("SOAK_TIME", "2m")
ASK = '\tok := rf.peers[peer].Call("Raft.RequestVote", &args, &reply)\n'
LOCK = "\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n"
STATE = "state := persistent{rf.term, rf.votedFor, rf.base, rf.log}"
COUNTS = "reply.Granted && rf.term == args.Term && rf.role == candidate"
SUCCEEDS = "\treply.Success = true\n"
REPLACES = "\t\t\trf.log = append(rf.log[:index-rf.base], args.Entries[i:]...)\n"
UP_TO_DATE = ("args.LastTerm > lastTerm ||\n"
              "\t\targs.LastTerm == lastTerm && args.LastIndex >= rf.lastIndex()")
ADVANCES = "rf.matchIndex[peer], rf.nextIndex[peer] = last, last+1"
INSTALLS = "if args.LastIndex > rf.commitIndex {"
LEADS = "\trf.role = leader\n"

# Those of the same names in tests/mutants/.
CLASSICS = {
    "old_term_committed_by_counting": [(" && rf.termAt(index) == rf.term {", " {")],
    "stale_votes_counted": [(COUNTS, "reply.Granted && rf.role == candidate")],
    "stale_append_replies_believed": [(" || rf.term != term {", " {")],
    "match_index_overwritten": [("reply.Success && last > rf.matchIndex[peer]", "reply.Success")],
    "match_index_from_own_log": [(ADVANCES, "last = rf.lastIndex()\n" + ADVANCES)],
    "vote_cleared_by_append_entries": [
        ("\trf.role = follower\n", "\trf.role, rf.votedFor = follower, nobody\n")],
    "vote_not_persisted": [(STATE, STATE.replace("rf.votedFor", "nobody"))],
    "term_not_persisted": [(STATE, STATE.replace("rf.term", "0"))],
    "log_not_persisted": [(STATE, STATE.replace("rf.log", "rf.log[:1]"))],
    "truncation_without_conflict": [
        (SUCCEEDS, "if end := args.PrevIndex + len(args.Entries); end >= rf.commitIndex {\n"
                   "rf.log = rf.log[:end+1-rf.base]\nrf.persist()\n}\n" + SUCCEEDS)],
    "heartbeat_skips_log_check": [
        (" != args.PrevTerm {", " != args.PrevTerm && len(args.Entries) > 0 {")],
    "commit_bounded_by_own_log": [
        ("lastNew := args.PrevIndex + len(args.Entries)", "lastNew := rf.lastIndex()"),
        # It shows only if a request may end before the leader's log does.
        ("entries := append([]Entry(nil), rf.log[previous+1-rf.base:]...)",
         "entries := append([]Entry(nil), rf.log[previous+1-rf.base:]...)\n"
         "if len(entries) > 2 {\nentries = entries[:2]\n}"),
        ("&args, rf.term, rf.lastIndex())", "&args, rf.term, previous+len(entries))"),
        (ADVANCES, ADVANCES + "\nif last < rf.lastIndex() {\nrf.replicate(peer)\n}")],
    "up_to_date_by_length": [(UP_TO_DATE, "lastTerm >= 0 && args.LastIndex >= rf.lastIndex()")],
    "up_to_date_by_term": [(UP_TO_DATE, "args.LastTerm >= lastTerm")],
    "any_request_vote_resets_timer": [
        ("\tlastTerm := ", "if rf.role != leader {\nrf.resetTimer()\n}\nlastTerm := ")],
    "old_leader_resets_timer": [
        ("if term < rf.term {", "if term < rf.term {\nif rf.role != leader {\nrf.resetTimer()\n}")],
    "vote_does_not_reset_timer": [("rf.resetTimer() // for the vote", "")],
    "candidate_never_retries": [("} else if isDue {", "} else if isDue && rf.role == follower {")],
    "conflict_keeps_the_tail": [
        (REPLACES, "n := copy(rf.log[index-rf.base:], args.Entries[i:])\n"
                   "rf.log = append(rf.log, args.Entries[i+n:]...)\n")],
    "leader_votes_in_its_term": [("isFree := ", "isFree := rf.role == leader || ")],
    "commit_index_assigned": [
        ("\trf.commit(lastNew)\n", "rf.commitIndex = lastNew\nrf.committed.Signal()\n")],
    "older_snapshot_installed": [(INSTALLS, "{\nrf.commitIndex, rf.lastApplied = 0, 0\n"
                                            "rf.log = rf.log[:1]")],
    "reply_before_sync": [(REPLACES + "\t\t\trf.persist()\n",
                           REPLACES + "time.AfterFunc(20*time.Millisecond, func() {\n"
                           + LOCK + "rf.persist()\n})\n")],
    "quorum_of_half": [("2*count > len(rf.peers)", "2*count >= len(rf.peers)")],
}
# The two that the course's lecture on Go and Raft shows.
OF_THE_LECTURE = {
    "lock_held_during_rpc": [(ASK + LOCK, LOCK + ASK)],
    "leads_without_a_second_look": [(COUNTS, "reply.Granted && rf.role != leader")],
}
# Seen in public solutions.
OF_STUDENTS = {
    "repeated_snapshot_erases_the_log": [
        (INSTALLS, "if args.LastIndex >= rf.base {\nrf.log = rf.log[:1]")],
    "every_append_truncates": [
        ("\tfor i, entry := range args.Entries {\n",
         "if args.PrevIndex >= rf.base {\nrf.log = rf.log[:args.PrevIndex+1-rf.base]\n}\n"
         "for i, entry := range args.Entries {\n")],
    "old_entry_after_a_snapshot": [
        ("\t\trf.commit(args.LastIndex)\n",
         "rf.commitIndex, rf.lastApplied = rf.base, rf.base\n"
         "message := snapshotMessage(rf.base, args.LastTerm, args.Data)\n"
         "go func() { rf.applyCh <- message }()\n")],
    "winner_clears_its_vote": [(LEADS, "rf.role, rf.votedFor = leader, nobody\n")],
    "applies_with_the_lock": [("\t\trf.mu.Unlock()\n\t\trf.applyCh <- message\n",
                               "\t\trf.applyCh <- message\n\t\trf.mu.Unlock()\n")],
}
MISTAKES = CLASSICS | OF_THE_LECTURE | OF_STUDENTS


def soak(name):
    """Returns the first failing run, or None."""
    with tempfile.TemporaryDirectory() as root:
        folder = lay_out(root, changes=MISTAKES[name])
        done = subprocess.run([SQUALL, "soak", "--kind", f"lab:{folder}", "--simulate", "--json",
                               "--no-shrink", "--keep", "never", "--for", SOAK_TIME],
                              cwd=root, text=True, capture_output=True)
    if done.returncode > 2:
        sys.exit(f"{name}: {done.stderr}")
    runs = map(json.loads, done.stdout.splitlines())
    failed = (run for run in runs if run["event"] == "soaked" and run["verdict"] == "fail")
    return next(failed, None)


def main(names):
    print("| mistake | seed | seconds | check |\n|---|---:|---:|---|")
    escaped = set()
    for name in names:
        began = time.monotonic()
        run = soak(name) or {"seed": "escaped", "check": ""}
        print(f"| `{name}` | {run['seed']} | {time.monotonic() - began:.0f} | {run['check']} |",
              flush=True)
        if not run["check"]:
            escaped.add(name)
    return 1 if escaped else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or MISTAKES))
