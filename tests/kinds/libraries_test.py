# SPDX-License-Identifier: Apache-2.0
"""Kinds behind squall_kind.h."""
import os
import subprocess

from kit import FAIL, HARNESS_ERROR, HERE, PASS, ROOT, Case, mark

CRASHES = "repeat: {times: 12, steps: [sleep: 25ms, {fault: kill, target: n1}, restart: n1]}"
BUSY = "workload: {rate: 2000, keys: 1, clients: 8, request_timeout: 10ms}"


@mark(tier="all")
class Simulated(Case):
    flags = ["--simulate"]

    def single(self, *macros, **keys):
        subprocess.run([os.environ.get("CXX", "c++"), "-x", "c", "-std=c99", "-pedantic-errors",
                        "-shared", "-fPIC", "-I", ROOT / "node/kind", HERE / "single.c", "-o",
                        self.folder / "single.so", *("-D" + m for m in macros)], check=True)
        return self.kind(speaks="server", library="single.so",
                         operations=["read", "put", "append"], **keys)

    def play(self, exit_code, *scenario, says=""):
        self.squall(exit_code, "run", *self.flags, self.scenario(*scenario), says=says)

    def test_a_server_kind_survives_crashes_and_is_judged_by_its_clients(self):
        self.play(PASS, self.single(), CRASHES, BUSY)
        self.assertLessEqual({"linearizable", "acknowledged_writes_survive", "no_stale_read",
                              "convergence", "liveness", "no_crash"}, set(self.checks("pass")))
        self.assertLessEqual({"election_safety", "log_matching", "conformance", "exactly_once"},
                             set(self.checks("not_applicable")))

    def test_a_crash_in_a_callback_fails_no_crash(self):
        for fault, words in [("*(volatile int*)0=1", r"crashed in request\(\) with SIGSEGV"),
                             ("abort()", "SIGABRT"), ("request(node,r)", "SIGSEGV"),
                             ('host->fail(host,"broken heap")', "broken heap")]:
            self.play(FAIL, self.single("ON_REQUEST=" + fault))
            self.assertRegex(self.checks("fail")["no_crash"], words)

    def test_a_broken_contract_is_a_harness_error(self):
        for macro, words in [("VERSION=99", "version 99 of squall_kind.h"),
                             ("squall_kind_table=other", "does not export squall_kind_table"),
                             ("ON_REQUEST=host->send(host,&(squall_message){9})", "message to n9"),
                             ("ON_REQUEST=host->truncate(host,7)", "the log ends at 0"),
                             ("ON_LOAD=abort()", "cannot load .* SIGABRT"),
                             ("ON_LOAD=exit(0)", r"called exit\(\) in dlopen"),
                             ("ON_REQUEST=_exit(0)", "code 0"),
                             ("ON_REQUEST=exit(0)", r"called exit\(\) in request")]:
            self.play(HARNESS_ERROR, self.single(macro), says=words)
        self.play(HARNESS_ERROR, self.kind(speaks="log", library="none.so"), says="does not exist")

    def test_no_node_enters_a_library_after_its_crash(self):
        self.play(FAIL, self.single("ON_REQUEST=static int broken;if(broken++)_exit(4);abort()"),
                  "sleep: 300ms", "workload: {rate: 0, clients: 50}")

    @mark(tier="default")
    def test_a_forked_child_ends_at_once(self):
        self.play(PASS, self.single('ON_REQUEST=if(!fork())_exit(!puts("child")||fflush(0))'))
        self.assertNotIn("child", self.squall(PASS, "run", *self.flags, "s.yaml") + "".join(
            file.read_text() for file in self.folder.glob("runs/latest/nodes/*.stderr")))

    @mark(tier="default")
    def test_a_mixed_cluster_conforms_step_by_step(self):
        self.play(PASS, "squall-node", "transfer: n3, sleep: 200ms, transfer: n1, sleep: 200ms",
                  "workload: {}", "node_settings: {n3: {kind: squall-raft}}")
        self.assertIn("conformance", self.checks("pass"))


@mark(tier="all", load="busy")
class OnProcesses(Simulated):
    flags = []

    def test_a_call_that_loops_or_blocks_fails_no_crash(self):
        for fault in "for(;;)", "for(;;)pause()":
            self.squall(FAIL, "run", "--simulate",
                        self.scenario(self.single("ON_REQUEST=" + fault)),
                        says=r"does not return from request\(\)")

    def test_a_double_free_fails_no_crash(self):
        self.play(FAIL, self.single("ON_REQUEST=void*p=malloc(9000);free(p);free(p)"))
        self.assertRegex(self.checks("fail")["no_crash"], r"in request\(\)")


@mark(tier="all")
class WrongServers(Case):
    flags, single, play = Simulated.flags, Simulated.single, Simulated.play

    @mark(tier="default")
    def test_without_the_barrier_a_crash_loses_an_acknowledged_write(self):
        self.play(FAIL, self.single("AFTER_WRITE="), CRASHES.replace("12", "200"), BUSY)
        self.assertIn("linearizable", self.checks("fail"))

    def test_claimed_sessions_are_tested(self):
        self.play(FAIL, self.single(sessions=True), CRASHES.replace("12", "200"), BUSY)
        self.assertRegex(self.checks("fail")["exactly_once"], "has the write .* twice")

    def test_nodes_with_their_own_data_do_not_converge(self):
        self.play(FAIL, self.single("ON_REQUEST=s->self=1"), "sleep: 1ms", "")
        self.assertRegex(self.checks("fail")["convergence"], "n. answered .*, and n. answered")

    def test_a_kind_that_answers_nothing_is_not_live(self):
        self.play(FAIL, self.single("ON_REQUEST=return"), "sleep: 10s")
        self.assertEqual({"liveness", "convergence", "expectations"}, set(self.checks("fail")))
        self.assertNotIn("linearizable", self.checks("pass"))

    def test_a_kind_with_its_own_clock_is_named(self):
        self.squall(PASS, "kinds", "--verify", self.single())
        clock = "ON_REQUEST=struct timespec t;clock_gettime(1,&t);if(t.tv_nsec/1000%3==0)return"
        self.squall(FAIL, "kinds", "--verify", self.single(clock),
                    says="mine is not deterministic.* clock_gettime")
