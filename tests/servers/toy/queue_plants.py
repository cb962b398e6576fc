# SPDX-License-Identifier: Apache-2.0
"""The plants for the rules of queues, as in plants.py."""
import math

from machine import REFUSED, UNKNOWN, error
from plants import AfterFailover, node_of


class QueueLoses(AfterFailover):
    def publish(self, op):
        reply = super().publish(op)
        if self.strikes(op):
            del self.queues[op["key"]].values[reply["position"]]
        return reply


class QueueInvents(AfterFailover):
    def publish(self, op):
        if self.strikes():
            super().publish({**op, "value": f"#torn{self.now}"})
        return super().publish(op)


class QueueKeepsFailed(AfterFailover):
    def publish(self, op):
        reply = super().publish(op)
        return error(REFUSED, "no such queue") if self.strikes(op) else reply


class QueueDuplicates(AfterFailover):
    def publish(self, op):
        if self.strikes(op):
            super().publish(op)
        return super().publish(op)


class QueueReusesPosition(AfterFailover):
    def publish(self, op):
        queue = self.queues[op["key"]]
        queue.last -= queue.last > 0 and self.strikes(op)
        return super().publish(op)


class QueueReorders(AfterFailover):
    def due_in(self, queue):
        due = super().due_in(queue)
        return due[::-1] if len(due) > 5 and self.strikes() else due


class QueueStrands(AfterFailover):
    """The timers of its deliveries no longer start."""

    def fetch(self, op):
        return super().fetch({**op, "ttl_ms": math.inf} if self.chances else op)


class QueueRedeliversEarly(AfterFailover):
    def fetch(self, op):
        return super().fetch({**op, "ttl_ms": 0} if self.chances else op)


class QueueForgetsAck(AfterFailover):
    def ack(self, op):
        return {"confirmed": True} if self.strikes(op) else super().ack(op)


class QueueKeepsRemoved(AfterFailover):
    def administer(self, op):
        return None if self.strikes(op) else super().administer(op)


class ForGood(AfterFailover):
    is_broken = False

    def fail_over(self):
        self.is_broken = True


class QueueStalls(ForGood):
    def fetch(self, op):
        return error(UNKNOWN, "no leader") if self.is_broken else super().fetch(op)


class QueueDiverges(ForGood):
    wrong = {"digest": "0"}

    def inspect_queue(self, op):
        is_wrong = self.is_broken and node_of(op) == "n2"
        return super().inspect_queue(op) | (self.wrong if is_wrong else {})


class QueueLosesMember(QueueDiverges):
    wrong = {"members": []}
