# SPDX-License-Identifier: Apache-2.0
"""PySyncObj 0.3 on Maelstrom's protocol. Only its transport is replaced."""
import base64
import json
import os
import pickle
import select

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

TICK_SECONDS = 0.01
ROLES = ["follower", "candidate", "leader"]


class Store(SyncObj):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.values = {}

    @replicated
    def execute(self, op):
        """Reads go through the log too: the library's local reads may be stale by design."""
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.values.get(op["key"])}
        if op["type"] == "cas" and self.values.get(op["key"]) != op["from"]:
            return {"type": "error", "code": 22}
        self.values[op["key"]] = op["to" if op["type"] == "cas" else "value"]
        return {"type": op["type"] + "_ok"}


class Server(Transport):
    def __init__(self, init):
        super().__init__(None, None, None)
        self.name, self.reported = init["node_id"], None
        least, most, heartbeat = (init["squall"][name + "_us"] / 1e6 for name in (
            "election_timeout_min", "election_timeout_max", "heartbeat_interval"))
        # The library demands a range of timeouts, and more than three heartbeats in each.
        conf = SyncObjConf(autoTick=False, journalFile="journal", fullDumpFile="snapshot",
                           raftMinTimeout=least, raftMaxTimeout=most + 1e-6,
                           appendEntriesPeriod=min(heartbeat, least / 4),
                           connectionTimeout=2 * most, commandsWaitLeader=False)
        peers = [Node(node) for node in init["node_ids"] if node != self.name]
        self.store = Store(Node(self.name), peers, conf, nodeClass=Node, transport=self)
        for peer in peers:
            self._onNodeConnected(peer)

    def write(self, dest, **body):
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def send(self, node, message):
        self.write(node.id, type="pickle", data=base64.b64encode(pickle.dumps(message)).decode())
        return True

    def handle(self, src, body):
        def reply(result, error):
            if error != FAIL_REASON.SUCCESS:
                result = {"type": "error", "code": 13}  # the outcome is unknown
            self.write(src, in_reply_to=body["msg_id"], **result)

        if body["type"] == "init":
            reply({"type": "init_ok"}, FAIL_REASON.SUCCESS)
        elif body["type"] == "pickle":
            self._onMessageReceived(Node(src), pickle.loads(base64.b64decode(body["data"])))
        elif self.store._isLeader():
            self.store.execute(body, callback=reply)
        else:
            reply({"type": "error", "code": 11}, FAIL_REASON.SUCCESS)

    def tick(self):
        self.store.doTick()
        status = self.store.getStatus()
        role = {"role": ROLES[status["state"]], "term": status["raft_term"],
                "leader": status["leader"] and status["leader"].id}
        if role != self.reported:
            self.reported = role
            self.write("squall", type="role", **role)


server, unread = None, b""
while True:
    if select.select([0], [], [], TICK_SECONDS)[0]:
        *lines, unread = (unread + (os.read(0, 1 << 16) or exit())).split(b"\n")
        for received in map(json.loads, lines):
            server = server or Server(received["body"])
            server.handle(received["src"], received["body"])
            server.tick()
    elif server:
        server.tick()
