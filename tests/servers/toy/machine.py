# SPDX-License-Identifier: Apache-2.0
"""The toy server's state: registers, sets, lists, locks and queues. It depends only on the
ledger."""
from collections import defaultdict

NO_EFFECT, UNKNOWN, REFUSED, CONFLICT = 11, 13, 22, 30
REQUESTS = {"read", "write", "cas", "add", "read_set", "txn", "acquire", "renew", "release",
            "fenced_write", "create_queue", "publish", "fetch", "ack", "administer",
            "inspect_queue"}


def error(code, text):
    return {"type": "error", "code": code, "text": text}


def keys_of(op, verb):
    return {key for step, key, _ in op.get("txn", ()) if step == verb}


class Lease:
    def __init__(self, op, token, now):
        self.owner, self.token, self.ttl = op["owner"], token, op["ttl_ms"] / 1000
        self.until = now + self.ttl

    def renew(self, now):
        self.until = max(self.until, now + self.ttl)


class Queue:
    def __init__(self):
        self.last = 0  # the position
        self.values, self.hidden_until = {}, {}  # by position


class Machine:
    def __init__(self):
        self.term, self.leader = 0, None
        self.now = 0.0  # on the leader's clock
        self.done = set()  # the ids of requests, since nodes repeat them and so does the network
        # One counter numbers all changes, as in etcd. So a key's revisions and tokens have gaps.
        self.revision = 0
        self.values, self.leases, self.queues = {}, {}, {}
        self.changes, self.sets, self.lists = (defaultdict(list) for _ in range(3))
        self.just_appended = set()

    def apply(self, record):
        """Returns the replies by the ids of their requests."""
        if "leader" in record and record["term"] > self.term:
            self.now = record["at"]
            self.change_leader(record)
        elif "requests" in record and record["term"] == self.term:
            self.now = record["at"]
            for key in [key for key, lease in self.leases.items() if lease.until < self.now]:
                self.expire(key)
            self.just_appended = set()
            return self.run_batch([op for op in record["requests"] if op["id"] not in self.done])
        return {}

    def change_leader(self, record):
        self.term, self.leader = record["term"], record["leader"]
        for lease in self.leases.values():
            lease.renew(self.now)

    def run_batch(self, batch):
        self.done.update(op["id"] for op in batch)
        return {op["id"]: self.execute(op) for op in batch}

    def execute(self, op):
        if op["type"] in ("publish", "fetch", "ack", "administer") and op["key"] not in self.queues:
            return error(REFUSED, "no such queue")
        return {"type": op["type"] + "_ok", **(getattr(self, op["type"])(op) or {})}

    def read(self, op):
        return {"value": self.values.get(op["key"])}

    def write(self, op):
        self.revision += 1
        self.values[op["key"]] = op["value"]
        self.changes[op["key"]].append({"revision": self.revision, "value": op["value"]})

    def cas(self, op):
        if self.values.get(op["key"]) != op["from"]:
            return error(REFUSED, "the key holds another value")
        return self.write({**op, "value": op["to"]})

    def add(self, op):
        self.sets[op["key"]].append(op["element"])

    def read_set(self, op):
        return {"elements": self.sets[op["key"]][::-1]}  # any order is allowed

    def txn(self, op):
        if keys_of(op, "append") & self.just_appended:
            return error(CONFLICT, "the transaction before has appended to the same key")
        self.just_appended = keys_of(op, "append")
        return self.run_steps(op)

    def run_steps(self, op):
        steps = []
        for verb, key, element in op["txn"]:
            if verb == "append":
                self.lists[key].append(element)
            steps.append([verb, key, element if verb == "append" else list(self.lists[key])])
        return {"txn": steps}

    def acquire(self, op):
        if op["key"] in self.leases:
            return error(REFUSED, "the lock is held")
        self.revision += 1
        self.leases[op["key"]] = Lease(op, self.revision, self.now)
        return {"token": self.revision}

    def expire(self, key):
        del self.leases[key]

    def holds(self, op):
        lease = self.leases.get(op["key"])
        return lease is not None and (lease.owner, lease.token) == (op["owner"], op["token"])

    def renew(self, op):
        if not self.holds(op):
            return error(REFUSED, "the lease has ended")
        return self.leases[op["key"]].renew(self.now)

    def release(self, op):
        if not self.holds(op):
            return error(REFUSED, "the lease has ended")
        del self.leases[op["key"]]

    def fenced_write(self, op):
        if not self.holds(op):
            return error(REFUSED, "the lease has ended")
        return self.write(op)

    def create_queue(self, op):
        self.queues.setdefault(op["key"], Queue())

    def publish(self, op):
        queue = self.queues[op["key"]]
        queue.last += 1
        queue.values[queue.last] = op["value"].ljust(op["size"], "_")
        return {"position": queue.last}

    def due_in(self, queue):
        return [at for at in queue.values if queue.hidden_until.get(at, 0) <= self.now]

    def fetch(self, op):
        queue = self.queues[op["key"]]
        due = self.due_in(queue)[:op["count"]]
        messages = [{"value": queue.values[at], "receipt": str(at), "position": at,
                     "first": at not in queue.hidden_until} for at in due]
        queue.hidden_until.update(dict.fromkeys(due, self.now + op["ttl_ms"] / 1000))
        return {"messages": messages}

    def ack(self, op):
        for receipt in op["receipts"]:
            self.queues[op["key"]].values.pop(int(receipt), None)
        return {"confirmed": True}

    def administer(self, op):
        queue = self.queues[op["key"]]
        first = op.get("position", queue.last + 1)
        queue.values = {at: value for at, value in queue.values.items() if at >= first}
        if op["change"] == "delete":
            del self.queues[op["key"]]

    def inspect_queue(self, op):
        return {"members": [f"n{number}" for number in range(1, 10)],
                "digest": str(self.queues.get(op["key"], Queue()).last)}


class Stream:
    """The changes of one key for one watcher, from the state of the node that it asks."""

    def __init__(self, machine, op):
        self.machine, self.number, self.after = machine, op["stream"], op["after"]
        self.changes = machine.changes[op["key"]]
        self.taken = 0
        self.is_broken = False

    def fetch(self):
        """The events since the last call. This node may be behind the watcher."""
        news, self.taken = self.changes[self.taken:], len(self.changes)
        return [event for event in news if event["revision"] > self.after]
