# SPDX-License-Identifier: Apache-2.0
"""Each class changes the store in one way. $MODE names one."""
import contextlib
import os
import signal
import sys
import time

from store import ABORTED, REFUSED, UNKNOWN, Correct, now


class NoFailover(Correct):
    def wants_election(self):
        return not self.lists["#leader"] and super().wants_election()


class NeedsAllNodes(Correct):
    def has_quorum(self):
        return len(self.alive()) > len(self.peers)


class NeverCatchesUp(Correct):
    """After a restart it forwards requests, and applies nothing more."""
    def start(self):
        self.applied = min(5, len(self.digests) - 1)

    def apply(self):
        if not self.restarts:
            super().apply()


class Wedged(Correct):
    """Each node refuses everything from its second 2 until it is restarted."""
    error, ops = REFUSED, ("read", "write", "cas", "add", "read_set")

    def operate(self, op, body):
        if not self.restarts and now() - self.began > 2 and op in self.ops:
            return self.error
        return super().operate(op, body)


class ReadOnly(Wedged):
    ops = ("write", "cas", "add")


class AbortsEverything(Wedged):
    error, ops = ABORTED, ("txn",)


class ServesRarely(Correct):
    """From its second 2 until it is restarted, each node serves for 5% of the time."""
    def operate(self, op, body):
        if not self.restarts and now() - self.began > 2 and time.time() % 6 > 0.3:
            return REFUSED
        return super().operate(op, body)


class NeverResigns(Correct):
    def perform(self, client, body):
        reply = super().perform(client, body)
        if body["type"] == "status" and not self.has_quorum() and self.name == "n1":
            reply = {"leader": "n1", "term": 1}
        return reply


class OnlyTheLeaderServes(Correct):
    def operate(self, op, body):
        return super().operate(op, body) if self.last("#leader") == self.name else REFUSED


class SuccessorOnlyReads(OnlyTheLeaderServes):
    def operate(self, op, body):
        is_refused = op == "write" and len(self.lists["#leader"]) > 1
        return REFUSED if is_refused else super().operate(op, body)


class MostlyFails(Correct):
    """After any restart, 19 of 20 requests fail, for good."""
    count = 0

    def operate(self, op, body):
        self.count += 1
        if len(self.lists["#starts"]) > len(self.peers) + 1 and self.count % 20:
            return UNKNOWN
        return super().operate(op, body)


class EndlessElections(Correct):
    """After the first failover, the nodes depose each other without end."""
    next_at = 0

    def wants_election(self):
        if len(self.lists["#leader"]) > 1 and now() > self.next_at and self.has_quorum():
            self.next_at = now() + 0.9
            return True
        return super().wants_election()


class DeadFollower(Correct):
    def serves(self):
        return not self.restarts and super().serves()


class Conflicts(Correct):
    """After a restart, it aborts so many read-only transactions as $CONFLICTS says."""
    count = 0

    def transact(self, steps):
        if self.restarts and all(verb == "r" for verb, _, _ in steps):
            self.count += 1
            if self.count <= int(os.environ["CONFLICTS"]):
                return ABORTED
        return super().transact(steps)


class KnowsOnlyItself(Correct):
    def perform(self, client, body):
        result = super().perform(client, body)
        if body["type"] == "status":
            result["voters"] = [self.name] if self.restarts else ["n1", "n2", "n3"]
        return result


class Slow(Correct):
    """Correct. After a restart, each write takes 5 s."""
    def delay_of(self, body):
        return 5 if self.restarts and body["type"] == "write" else 0


class LateOnceThenHangs(Correct):
    def perform(self, client, body):
        if self.restarts and body["type"] == "write":
            self.push("#late", self.name)
        return super().perform(client, body)

    def answer(self, request):
        self.catch_up()
        if not (self.lists["#late"] and request["body"]["type"] == "write"):
            super().answer(request)

    def delay_of(self, body):
        return 1.5 if self.restarts and body["type"] == "write" else 0


class HangsAtStop(Correct):
    def stop(self):
        time.sleep(1e6)


class HangsAtRestart(Correct):
    def start(self):
        time.sleep(1e6 if self.restarts else 0)


class ActionFails(Correct):
    def action(self, name):
        return UNKNOWN


class WatchStalls(Correct):
    """A stream goes silent after its first events, until the node is restarted."""
    def watch(self, client, body):
        if (client, body["stream"]) in self.lists["#stalled"]:
            return {"events": []}
        reply = super().watch(client, body)
        if reply["events"] and not self.restarts:
            self.lists["#stalled"].append((client, body["stream"]))
        return reply


class Diverges(Correct):
    """After a restart its replica is wrong."""
    def replica(self, position):
        sample = super().replica(position)
        return {**sample, "digest": "wrong"} if self.restarts and sample["position"] else sample


class ConstantDigest(Diverges):
    def replica(self, position):
        return {**super().replica(position), "digest": "d41d8cd9"}


class ReplicaUnreadable(Diverges):
    def replica(self, position):
        return UNKNOWN if self.restarts else super().replica(position)


class SlowAction(Correct):
    """Correct. Like a defragmentation, the action blocks its node, here for 15 s."""
    def action(self, name):
        time.sleep(15)


class CrashesAtRestart(Correct):
    def start(self):
        if self.restarts:
            sys.exit("cannot replay the log")


class CompactionCrashes(Correct):
    def action(self, name):
        sys.exit("bad page")


class SlowActionWedges(SlowAction):
    def action(self, name):
        super().action(name)
        self.push("#wedged", 1)

    def serves(self):
        return not self.lists["#wedged"] and super().serves()


class SlowFailover(Correct):
    """Correct, if its kind states the timer."""
    served_at = -1e9

    def wants_election(self):
        if self.serves():
            self.served_at = now()
        return now() - self.served_at > 12 and super().wants_election()


class PanicsAtStop(Correct):
    def stop(self):
        os.write(2, b"panic: close of closed channel\n\ngoroutine 1 [running]:\nmain.stop()\n"
                    b"\t/src/app/main.go:7 +0x1d\n")
        os._exit(2)


class ForgetsMember(Correct):
    def perform(self, client, body):
        reply = super().perform(client, body)
        if body["type"] == "status":
            reply["voters"] = ["n1", "n3"] if self.restarts else ["n1", "n2", "n3"]
        return reply


class ForgetsMemberOnce(Correct):
    """A second restart repairs its list."""
    def perform(self, client, body):
        reply = super().perform(client, body)
        if body["type"] == "status":
            reply["voters"] = ["n1", "n3"] if self.restarts == 1 else ["n1", "n2", "n3"]
        return reply


class NeverApplies(Correct):
    def apply(self):
        pass


class SurvivesDiskErrors(Correct):
    """Its action follows a wild pointer."""
    def tick(self):
        with contextlib.suppress(OSError):
            os.write(self.log, b"x")
            os.fsync(self.log)

    def action(self, name):
        os.kill(os.getpid(), signal.SIGSEGV)


class IgnoresChanges(Correct):
    """It confirms a change of members, which never shows. $VOTERS: its status names them."""
    def perform(self, client, body):
        if body["type"] not in ("init", "status", "replica", "read", "write"):
            return None
        reply = super().perform(client, body)
        if body["type"] == "status" and "VOTERS" in os.environ:
            reply["voters"] = ["n1", "n2", "n3"]
        return reply


class Says(Correct):
    def start(self):
        print(os.environ["TEXT"], flush=True)


class AssertsInLatin1(Correct):
    def start(self):
        with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "wb") as sdk:
            sdk.write(b'{"antithesis_assert": {"hit": true, "must_hit": true, "condition": false, '
                      b'"assert_type": "always", "message": "sorted", "details": "\xff"}}\n')


globals()[os.environ["MODE"]]().run()
