# SPDX-License-Identifier: Apache-2.0
"""The kind lab passes what the course's grader passes, and fails what it fails."""
import os
import pathlib
import shutil
import subprocess
import unittest.mock

from course import lay_out
from kit import FAIL, PASS, USAGE, mark
from lab_test import LAB, LabCase

# A build takes longer than these runs. So one solution has all variants, and VARIANT selects one.
SWITCH = """package raft
import ("os"; "time"; "squalllab/shim/labrpc")
func is(variant string) bool { return os.Getenv("VARIANT") == variant }

type LowerArgs struct{ Term, hidden int }
func (rf *Raft) Lower(args *LowerArgs, reply *Reply) {}

func (rf *Raft) Stamp(sent *time.Time, reply *Reply) {
    if way := time.Since(*sent); way <= 0 || way > 20*time.Millisecond { panic("two clocks") }
    println("the peers have one clock")
}

func (rf *Raft) beforeMakeReturns() {
    var peer *labrpc.ClientEnd = rf.peers[(rf.me+1)%len(rf.peers)]
    if is("send_in_make") && rf.term > 0 { rf.applyCh <- entryMessage(0, nil) }
    if is("index_zero") && rf.base == 0 { go func() { rf.applyCh <- entryMessage(0, nil) }() }
    time.AfterFunc(100*time.Millisecond, func() {
        if is("by_value") { peer.Call("Raft.RequestVote", RequestVoteArgs{}, &RequestVoteReply{}) }
        if now := time.Now(); is("stamps") { peer.Call("Raft.Stamp", &now, &Reply{}) }
        if is("other_service") { peer.Call("Peer.Lower", &LowerArgs{}, &Reply{}) }
        if is("warnings") { peer.Call("Raft.Lower", &LowerArgs{}, &Reply{Term: 1}); panic("ends") }
    })
    if is("term_goes_back") {
        time.AfterFunc(1500*time.Millisecond, func() { rf.mu.Lock(); rf.term = 0; rf.mu.Unlock() })
    }
    for i := 0; is("makes_maps") && i < 9; i++ { calling = map[int]bool{0: false} }
    if is("clock") { go checkClock() }
}

func checkClock() {
    const wait = 5 * time.Millisecond
    for _, waitFor := range []func(){
        func() { time.Sleep(wait) },
        func() { <-time.After(wait) },
        func() { ticker := time.NewTicker(wait); <-ticker.C; ticker.Stop() },
        func() { done := make(chan int); time.AfterFunc(wait, func() { close(done) }); <-done },
    } {
        began := time.Now()
        waitFor()
        if time.Since(began).Microseconds() <= wait.Microseconds() { panic("a punctual timer") }
    }
    if first := time.Now(); !time.Now().After(first) { panic("the clock stands still") }
    var latest time.Duration
    began, delays := time.Now(), make(chan time.Duration)
    for i := 0; i < 500; i++ { go func() { delays <- time.Since(began) }() }
    for i := 0; i < 500; i++ { latest = <-delays }
    if latest < 200*time.Microsecond { panic("no goroutine is late") }
    println("the clock is real enough")
}

var calling = map[int]bool{}
func (rf *Raft) mayCall(peer int) bool { was := calling[peer]; calling[peer] = true; return !was }

// Start wakes one sender, and a follower that is still behind gets more at once.
func (rf *Raft) wakeSender() {
    if rf.woken { return }
    rf.woken = true
    go func() {
        rf.mu.Lock()
        defer rf.mu.Unlock()
        if rf.woken = false; rf.role == leader { rf.replicateToAll() }
    }()
}
"""
TEST_HELPER = 'package raft\nimport "fmt"\nfunc show(cfg *config) { fmt.Println(cfg.n) }\n'
SENDS = "\t\trf.mu.Unlock()\n\t\trf.applyCh <- message\n"
HOOKS = [
    ("\trole        role\n", "\trole role\n\twoken bool\n"),
    ("\tgo rf.ticker()\n", "\trf.beforeMakeReturns()\n\tgo rf.ticker()\n"),
    ("\trf.persist()\n\trf.replicateToAll()\n", """rf.persist()
        if is("batches") { rf.wakeSender() } else { rf.replicateToAll() }
        if is("start_term") { return rf.lastIndex(), -1, true }
        if is("start_index") { return len(rf.log) - 1, rf.term, true }
    """),
    ("last, last+1\n\t\trf.advanceCommit()\n", """last, last+1
        rf.advanceCommit()
        if is("batches") && last < rf.lastIndex() { rf.replicate(peer) }
    """),
    ("\tentries := append(", """if is("one_call_at_a_time") && !rf.mayCall(peer) { return }
        entries := append("""),
    ("\trf.see(reply.Term)\n\tif !ok", "delete(calling, peer)\nrf.see(reply.Term)\nif !ok"),
    ("\tvotes := 0\n", """votes := 0
        if is("serial_votes") {
            rf.countVote(&votes)
            go func() {
                for peer := range rf.peers {
                    if peer != rf.me { rf.askForVote(peer, args, &votes) }
                }
            }()
            return
        }
    """),
    (SENDS, """old := snapshotMessage(rf.base, rf.log[0].Term, rf.snapshot)
        isLate := rf.base > 0 && rf.lastApplied == rf.base+3 && rf.base > replayed
        if isLate && is("replays") { rf.lastApplied, replayed = rf.base, rf.base }
        offered := time.Now()
    """ + SENDS + """if isLate && (is("old_snapshot") || is("replays")) { rf.applyCh <- old }
        if is("impatient") && time.Since(offered) > time.Millisecond { panic("read late") }
    """),
    ("\trf.save(buffer.Bytes())\n", """if is("snapshot_in_state") { buffer.Write(rf.snapshot) }
        rf.save(buffer.Bytes())
    """),
    ("type role int\n", "type role int\nvar replayed int\n"),
    ("\t\trf.commit(args.LastIndex)\n", """if is("two_senders") {
            rf.commitIndex, rf.lastApplied = rf.base, rf.base
            message := snapshotMessage(rf.base, args.LastTerm, args.Data)
            go func() { rf.applyCh <- message }()
        }
        rf.commit(args.LastIndex)
    """),
]
# Both leaders' calls may block for seven seconds, so the old one need not step down.
CHECK = f"{{include: {LAB}/parts/check_one_leader.yml, with: {{as: first}}}}"
LEADER_RETURNS = f"""version: 1
name: leader returns
include: {LAB}/parts/raft.yml
steps: [{CHECK}, disconnect: first, {CHECK}, heal: all, {CHECK}]
"""
ANNOTATES = [('tester.Annotate("peer", "starts", "")',
              'tester.AnnotatePointColor(tester.TAG_INFO, "starts", "", tester.COLOR_USER)\n'
              'tester.AnnotateCheckerNeutral("starts", "")')]


class VariantCase(LabCase):
    def variants_of(self, year, more=()):
        self.kind = f"lab:{self.folder / str(year)}"
        folder = lay_out(self.folder / str(year), year, [*HOOKS, *more])
        (folder / "switch.go").write_text(SWITCH)
        (folder / "debug.go").write_text(TEST_HELPER)

    def judge(self, variant, exit_code, *arguments, command="run", says=""):
        with self.subTest(variant), unittest.mock.patch.dict(os.environ, VARIANT=variant):
            self.squall(exit_code, command, "--kind", self.kind, "--simulate", *arguments,
                        says=says)

    def run_variant(self, variant, exit_code, scenario, *more, says=""):
        self.judge(variant, exit_code, LAB / f"{scenario}.yaml", "--seed", 1, *more, says=says)

    def log_of(self, variant):
        self.run_variant(variant, PASS, "basic_agree")
        return (self.folder / "runs/latest/nodes/n1.jsonl").read_text()


@mark(tier="all")
class Grader(VariantCase):
    def test_the_verdicts_are_those_of_the_grader(self):
        self.variants_of(2025, ANNOTATES)
        run = self.run_variant
        run("batches", PASS, "count", "--repeat", 3)
        self.judge("one_call_at_a_time", PASS, self.write("returns.yaml", LEADER_RETURNS),
                   "--seed", 1, "--repeat", 5, says="5 of 5 passed")
        run("clock", PASS, "initial_election")
        self.assertIn("the clock is real enough", self.lines("logs"))
        # Each map draws from the runtime's generator, as its caches do at unpredictable times.
        self.assertTrue(self.log_of("plain") == self.log_of("makes_maps"))
        run("stamps", PASS, "persist1")
        self.assertIn("the peers have one clock", self.lines("logs"))
        run("replays", PASS, "snapshot_all_crash")
        run("old_snapshot", FAIL, "snapshot_all_crash", says="a snapshot has set the service back")
        run("index_zero", PASS, "basic_agree")
        run("index_zero", FAIL, "snapshot_init", says="a command with the index 0")
        run("send_in_make", FAIL, "persist1", says="Make has not returned")
        run("serial_votes", FAIL, "many_elections",
            says="no connected node leads.* can be stricter than the grader")
        run("start_term", FAIL, "count", says="Start returned the term -1")
        run("start_index", FAIL, "snapshot_init", says="Start returned the index 1 .* index 10")
        run("snapshot_in_state", FAIL, "snapshot_basic", says="log_bytes")
        run("term_goes_back", FAIL, "re_election", says="election_safety: This is stricter than")
        run("by_value", FAIL, "count", says="with raft.RequestVoteArgs, but .* takes \\*raft")
        run("other_service", FAIL, "count", says="calls Peer.Lower, but there is no such")
        run("warnings", FAIL, "count",
            says="already had values.* field hidden of raft.LowerArgs is in lower case")
        run("impatient", PASS, "persist1", "--repeat", 3)
        self.judge("impatient", FAIL, "--seeds", 30, "--no-shrink", command="soak",
                   says="panic: read late")
        # With more jobs, a later seed may fail too, and bring the note that the first one lacks.
        self.judge("two_senders", FAIL, "--seeds", 300, "--no-shrink", "--jobs", 1, command="soak",
                   says="Note: .*goroutine.* grader may not notice")

    def test_a_package_of_a_newer_go_is_named(self):
        folder = lay_out(self.folder, changes=[('\t"sync"\n', '\t"sync"\n\t_ "weak"\n')])
        with open(folder.parent / "go.mod", "a") as module:
            module.write("require github.com/anishathalye/porcupine v1.0.3\n")
        has_it = (go_root() / "src/weak").is_dir()
        self.squall(PASS if has_it else USAGE, "run", "--kind", f"lab:{folder}", "--simulate",
                    LAB / "basic_agree.yaml",
                    says="" if has_it else "needs Go 1.24, .*raft.go imports the package weak")

    def with_go(self, script, says):
        """The script answers some commands of go, and leaves the rest to the real one."""
        self.write("go", f'#!/bin/sh\n{script}\nexec {shutil.which("go")} "$@"\n')
        (self.folder / "go").chmod(0o755)
        with unittest.mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"):
            self.run_lab(USAGE, "basic_agree", "--simulate", says=says)

    def test_a_go_that_is_too_old_is_refused(self):
        self.with_go('[ "$1" = version ] && echo go version go1.18.10 linux/amd64 && exit',
                     says="needs Go 1.19 or later on PATH. The go there is 1.18")

    def test_a_runtime_that_a_patch_misses_is_refused(self):
        (self.folder / "other/src/runtime").mkdir(parents=True)
        self.write("other/src/runtime/rand.go", "package runtime\n")
        answer = f"go1.99\\n{self.folder}/other\\n.\\n"
        self.with_go(f'[ "$2" = GOVERSION ] && printf "{answer}" && exit',
                     says="cannot give go1.99 a virtual clock: its runtime/rand.go has no")


def go_root():
    return pathlib.Path(subprocess.check_output(["go", "env", "GOROOT"], text=True).strip())


@mark(tier="all")
class Editions(VariantCase):
    def test_the_tester_of_2021_ignores_what_it_has_passed(self):
        self.variants_of(2021)
        self.run_variant("index_zero", PASS, "snapshot_init")
        self.run_variant("snapshot_in_state", PASS, "snapshot_basic")
        self.run_variant("old_snapshot", FAIL, "snapshot_all_crash", says="set the service back")
        self.run_variant("send_in_make", FAIL, "persist1", says="Make has not returned")

    def test_the_tester_of_2020_reads_during_make(self):
        self.variants_of(2020, [("old := snapshotMessage(rf.base, rf.log[0].Term, rf.snapshot)",
                                 "old := ApplyMsg{}")])
        self.run_variant("send_in_make", PASS, "persist1")
