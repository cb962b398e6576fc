# SPDX-License-Identifier: Apache-2.0
"""squall check-history judges all of another tool's file, or says what it does not judge."""
import json
import resource
import subprocess

from kit import FAIL, PASS, SQUALL, UNKNOWN, USAGE, Case, mark


def put(key, value, revision, conditions=(), failed=False, **answer):
    step = {"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": value, "Hash": 0}}}
    return ({"Type": "txn", "Txn": {"Conditions": list(conditions), "OperationsOnSuccess": [step]}},
            {"Txn": {"Failure": failed, "Results": [] if failed else [{}]}, "Revision": revision,
             **answer})


def get(start, found, revision, **options):
    items = [{"Key": key, "Value": value, "ModRevision": at} for key, value, at in found]
    return ({"Type": "range", "Range": {"Start": start, **options}},
            {"Range": {"KVs": items, "Count": len(items)}, "Revision": revision})


def compact(revision, error=""):
    return {"Type": "compact", "Compact": {"Revision": revision}}, {"ClientError": error}


ONE = {"Value": "1", "Hash": 0}


class Etcd(Case):
    def judge(self, exit_code, *requests, says=""):
        lines = [json.dumps({"Input": asked, "Call": 10 * i, "Output": got, "Return": 10 * i + 5})
                 for i, (asked, got) in enumerate([put("a", "1", 2), *requests])]
        self.squall(exit_code, "check-history", self.write("h", "\n".join(lines)), says=says)

    def test_a_hash_of_zero_is_no_value(self):
        self.judge(PASS, get("a", [("a", ONE, 2)], 2))
        self.judge(FAIL, get("a", [("a", {"Value": "never", "Hash": 0}, 2)], 2), says="never")

    def test_a_read_is_refused_only_for_a_true_reason(self):
        asked = get("a", [], 2, Revision=2)[0]
        refused = asked, {"ClientError": "required revision has been compacted"}
        self.judge(FAIL, refused, says="no request had asked")
        self.judge(PASS, put("a", "2", 3), compact(3), refused)
        self.judge(FAIL, (asked, {"ClientError": "required revision is a future revision"}))

    def test_a_long_value_equals_its_hash(self):
        long = put("a", "x" * 20, 3)
        self.judge(PASS, long, get("a", [("a", {"Hash": 1525680021}, 3)], 3))
        self.judge(FAIL, long, get("a", [("a", {"Hash": 1}, 3)], 3))

    def test_a_list_of_keys_has_no_values(self):
        self.judge(PASS, get("a", [("a", {}, 2)], 2, End="b", KeysOnly=True))
        self.judge(FAIL, get("a", [("a", {}, 2), ("aa", {}, 2)], 2, End="b", KeysOnly=True))

    def test_many_lists_of_many_keys_show_a_lost_key(self):
        puts = [put(f"k{i}", "1", 3 + i) for i in range(60)]
        self.judge(FAIL, *puts, *[get("k0", [], 62, End="k1")] * 60, says="key k0 as absent")

    def test_a_refusal_needs_a_false_comparison(self):
        def refused(expected):
            return put("a", "2", 2, [{"Key": "a", "ExpectedRevision": expected}], failed=True)
        self.judge(PASS, refused(1))
        self.judge(FAIL, refused(2), says="line 2 was refused, although its comparisons held")

    def test_each_revision_is_made_once(self):
        self.judge(FAIL, put("b", "1", 2), says="stale revision")
        self.judge(FAIL, put("b", "1", 10 ** 18), says="unexplained revision")
        self.judge(PASS, put("c", "1", 0, Error="timeout"), put("b", "1", 4))
        self.judge(FAIL, put("c", "1", 0, Persisted=True, PersistedRevision=3), get("c", [], 3))

    def test_compactions_are_judged(self):
        later = put("b", "1", 3)
        old = get("a", [("a", ONE, 2)], 3, Revision=2)
        self.judge(PASS, later, compact(2), old, compact(2, "compacted"), compact(4, "future"))
        self.judge(FAIL, later, compact(3), old, says="compacted revision")
        for wrong in compact(2, "compacted"), compact(2, "future"), compact(3):
            self.judge(FAIL, wrong)

    def test_what_is_not_judged_is_named(self):
        self.judge(USAGE, get("a", [], 2, CountOnly=True), says="h:2: .* field CountOnly")
        self.judge(USAGE, get("a", [], "soon"), says="Revision is not a whole number")
        self.judge(UNKNOWN, get("b", [], 0), says="line 2 has no Revision")


class Events(Case):
    def judge(self, exit_code, text, *options, says=""):
        return self.squall(exit_code, "check-history", self.write("h", text), *options, says=says)

    def test_a_missing_key_is_an_answer(self):
        def failed(function, value):
            event = f":process 1, :f :{function}, :value {value}"
            return (f"{{:type :invoke, {event}}}\n"
                    f'{{:type :fail, {event}, :error [:key-does-not-exist "no"]}}\n')

        write = ("{:type :invoke, :process 0, :f :write, :value [0 3]}\n"
                 "{:type :ok, :process 0, :f :write, :value [0 3]}\n")
        read = write.replace("write", "read")
        for missing in failed("read", "[0 nil]"), failed("cas", "[0 [1 2]]"):
            self.judge(PASS, missing + write + read)
            self.judge(FAIL, write + missing + read)

    def test_a_missing_key_is_an_answer_in_columns_too(self):
        for prefix in "", "INFO  jepsen.util - ", "INFO [2020-01-01 00:00:00] jepsen.util: ":
            def lines(function, value, end="ok", error=""):
                return (f"{prefix}1\t:invoke\t:{function}\t{value}\n"
                        f"{prefix}1\t:{end}\t:{function}\t{value}\t{error}\n")

            for key in "[0 {}]", "0\t{}":
                write = lines("write", key.format(3)) + lines("read", key.format(3))
                for asked in ("read", key.format("nil")), ("cas", key.format("[1 2]")):
                    for error in ":key-does-not-exist", '[:key-does-not-exist no "entry]':
                        self.judge(PASS, lines(*asked, "fail", error) + write)
                        self.judge(FAIL, write + lines(*asked, "fail", error))
                    self.judge(PASS, write + lines(*asked, "fail", "[:no :key-does-not-exist]"))

    def test_the_value_of_a_failed_write_is_no_initial_value(self):
        for seen in "[1 :invoke :read nil]\n[1 :ok :read 8]", \
                    "[1 :invoke :cas [8 9]]\n[1 :ok :cas [8 9]]":
            history = f"[0 :invoke :write 8]\n[0 :fail :write 8]\n{seen}\n"
            result = json.loads(self.judge(FAIL, history, "--json"))
            self.assertEqual((result["hint"], result["anomalies"][0]["lines"]), ("", [1, 3]))
            self.assertIn(1, result["not_proven"][0]["lines"])
            self.judge(PASS, history.replace(":fail", ":info"))

    def test_no_value_is_cut(self):
        for asked, got in [("read [0 nil]", "read [0 nil 7 9]"), ("read nil", "read nil 7"),
                           ("write [0 1]", "write 2"), ("write [nil 1]", "write [x 1]"),
                           ("read [0 nil]", "read [0 nil ##NaN]"), ("txn nil", "txn nil"),
                           ("txn [[:r 1 nil]]", "txn [[:r 1 5]]"),
                           ("txn [[:r 1 nil]]", "txn [[:r 1 [] [5]]]")]:
            self.judge(USAGE, f"[0 :invoke :{asked}]\n[0 :ok :{got}]\n", says="h:[12]: ")
            self.judge(USAGE, f"0 :invoke :{asked}\n0 :ok :{got}\n", says="h:[12]: ")

    def test_all_of_a_set_is_judged(self):
        start = "[0 :invoke :add [7 1]] [0 :ok :add [7 1]] [0 :invoke :read [7 nil]] [0 :ok :read "
        for exit_code, value in [(PASS, "[7 [1]]"), (FAIL, "[7 [1 1]]"), (USAGE, "[7 [1] [2]]"),
                                 (USAGE, "[8 [1]]"), (USAGE, "[7 {1 1}]")]:
            self.judge(exit_code, f"{start}{value}]", "--model", "set")
        self.judge(USAGE, start + "[7 [1]]]", "--initial", "2", says="cannot begin with")

    def test_versions_are_judged_or_named(self):
        def history(*versions):
            return "[0 :invoke :write [nil 3]] [0 :ok :write [%s 3]]\n" % versions[0] + "".join(
                f"[0 :invoke :read [nil nil]] [0 :ok :read [{n} 3]]\n" for n in versions[1:])
        self.judge(PASS, history(1, 1, 1))
        self.judge(FAIL, history(1, 2, 1), says="line 3 received version 1")
        self.judge(UNKNOWN, history("nil", 1), says="versions of key register are not checked")

    def test_a_transaction_needs_no_function(self):
        steps = [("invoke", "[:append 1 5]"), ("ok", "[:append 1 5]"), ("invoke", "[:r 1 nil]")]
        for exit_code, found in (PASS, "5"), (FAIL, "5 5"):
            self.judge(exit_code, "".join(f"{{:process 0 :type :{kind} :value [{step}]}}\n"
                                          for kind, step in steps + [("ok", f"[:r 1 [{found}]]")]))

    def test_a_completion_may_stand_before_its_invocation(self):
        self.judge(PASS, "{:index 1 :process 0 :type :ok :f :write :value 1}\n"
                         "{:index 0 :process 0 :type :invoke :f :write :value 1}\n")

    @mark(tier="all")
    def test_a_wrong_counter_fits_a_screen(self):
        adds = "[0 :invoke :add 1] [0 :ok :add 1]\n" * 20000
        reads = "".join(f"[1 :invoke :read nil] [1 :ok :read {n}]\n" for n in (20001, 20000))
        for tail, says in [("[1 :invoke :read nil] [1 :ok :read 19999]", "counter was 20000"),
                           ("[0 :invoke :add 1]\n" + reads, "up to that of line 20003")]:
            self.assertLess(len(self.judge(FAIL, adds + tail, says=says)), 1200)

    def test_a_huge_history_is_refused_at_once(self):
        with open(self.folder / "huge", "wb") as file:
            file.truncate(2 ** 30 + 1)
        self.squall(USAGE, "check-history", "huge", says="limit of 1024 MiB")
        self.squall(USAGE, "check-history", "/dev/zero", says="binary data")

    def test_a_lack_of_memory_is_named(self):
        def within_limit(*arguments):
            return subprocess.run(
                [SQUALL, *arguments], cwd=self.folder, text=True, capture_output=True,
                preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (2 ** 29, 2 ** 29)))
        if within_limit("--help").returncode != 0:
            self.skipTest("a sanitizer needs more address space")
        with open(self.folder / "large", "wb") as file:
            file.truncate(2 ** 30)
        done = within_limit("check-history", "large")
        self.assertEqual(done.returncode, USAGE)
        self.assertIn("do not fit into the memory", done.stderr)


class NothingIsDropped(Case):
    READ = ":process 1 :type :invoke :f :read :value nil"

    def test_a_map_after_a_prefix_is_read_or_refused(self):
        for last, exit_code in [("12:00 { :process 1 :type :ok :f :read :value 7}", FAIL),
                                ("12:00 {:value 7\n :process 1 :type :ok :f :read}", USAGE)]:
            self.squall(exit_code, "check-history",
                        self.write("h", f"12:00 {{{self.READ}}}\n{last}\n"))

    def test_a_map_between_the_columns_of_a_log_is_read(self):
        self.squall(FAIL, "check-history", self.write(
            "h", "INFO jepsen.util - 1\t:invoke\t:read\tnil\n"
                 "INFO jepsen.util - {:process 1 :type :ok :f :read :value 7}\n"))

    def test_a_run_whose_history_was_cut_does_not_pass(self):
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node", "sleep: 1s"))
        self.squall(PASS, "check-history", "runs/latest")
        history = self.folder / "runs/latest/history.jsonl"
        history.write_text("".join(history.read_text().splitlines(True)[:20]))
        self.squall(UNKNOWN, "check-history", "runs/latest", says="but 20 remain")

    def test_an_output_replaces_no_history(self):
        for name, text in ("h.txt", f"{{{self.READ}}}"), ("ops.json", '{"Input":{},"Call":1}'):
            self.squall(USAGE, "run", "--simulate", self.scenario("squall-node"), "--junit",
                        self.write(name, text), says="it is a history")


class NothingJudged(Case):
    def judge(self, exit_code, operations, *options, says=""):
        """Each operation is `f value -> type value`, and ends before the next one begins."""
        lines = []
        for operation in operations:
            asked, outcome = operation.split(" -> ")
            how, got = outcome.split(" ", 1)
            lines += [f"[0 :invoke :{asked}]", f"[0 :{how} :{asked.split()[0]} {got}]"]
        self.squall(exit_code, "check-history", self.write("h", "\n".join(lines)), *options,
                    says=says)

    def test_a_set_needs_a_read_after_an_add(self):
        add, failed, empty = "add 1 -> ok 1", "read nil -> fail nil", "read nil -> ok []"
        for options in ([], ["--model", "set"]):
            self.judge(UNKNOWN, [add, failed], *options, says="no read")
            self.judge(UNKNOWN, [empty, add], *options, says="after the add of line 3")
            self.judge(FAIL, [add, empty], *options)
            self.judge(PASS, [add, "read nil -> ok [1]", "add 2 -> ok 2"], *options)
        self.judge(UNKNOWN, ["add :a -> ok :a", failed])

    def test_each_of_several_sets_needs_one(self):
        self.judge(UNKNOWN, ["add [0 1] -> ok [0 1]", "add [1 1] -> ok [1 1]",
                             "read [0 nil] -> ok [0 [1]]"], says="add of line 3")

    def test_an_add_an_append_or_an_id_alone_does_not_pass(self):
        for operation in ["add 1 -> ok 1", "txn [[:append 1 1]] -> ok [[:append 1 1]]",
                          "generate nil -> ok 7"]:
            self.judge(UNKNOWN, [operation])

    def test_a_register_needs_a_read_after_a_write(self):
        write = "write 1 -> ok 1"
        self.judge(UNKNOWN, ["read nil -> ok nil", write])
        self.judge(UNKNOWN, [write, "read nil -> fail nil"])
        self.judge(PASS, [write], says="no read completed")
        self.judge(PASS, [write, "read nil -> ok 1"])
        self.judge(PASS, [write, "cas [1 2] -> ok [1 2]"])


class Levels(Case):
    def test_each_level_allows_only_its_anomalies(self):
        def both(first, second):
            asked = [steps.replace("[]", "nil") for steps in (first, second)]
            return (f"[0 :invoke :txn [{asked[0]}]]\n[1 :invoke :txn [{asked[1]}]]\n"
                    f"[0 :ok :txn [{first}]]\n[1 :ok :txn [{second}]]\n")

        write_skew = both("[:r 1 []] [:append 2 5]", "[:r 2 []] [:append 1 6]")
        lost_update = (both("[:r 1 []] [:append 1 5]", "[:r 1 []] [:append 1 6]") +
                       "[0 :invoke :txn [[:r 1 nil]]]\n[0 :ok :txn [[:r 1 [5 6]]]]\n")
        garbage = "[0 :invoke :txn [[:r 1 nil]]]\n[0 :ok :txn [[:r 1 [9]]]]\n"
        for level, exit_codes in [("serializable", (FAIL, FAIL, FAIL)),
                                  ("snapshot-isolation", (PASS, FAIL, FAIL)),
                                  ("read_committed", (PASS, PASS, FAIL)),
                                  ("repeatable-read", (USAGE,))]:
            for text, exit_code in zip((write_skew, lost_update, garbage), exit_codes):
                self.squall(exit_code, "check-history", "--consistency", level,
                            self.write("h", text))
