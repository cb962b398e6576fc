# SPDX-License-Identifier: Apache-2.0
"""The client driver for etcd 3.4 and later, on the JSON gateway of its gRPC API."""
import base64
import json
import time

from server_driver import (IMPOSSIBLE, NO_EFFECT, NOTHING_TO_CHANGE, UNKNOWN, Driver, Failure,
                           Http, Json, choice, harmless, serve)

SERIALIZABLE = choice("READS", "linearizable", "serializable") == "serializable"

# With this header a member that knows no leader refuses at once, instead of waiting for one.
NEEDS_LEADER = "Grpc-Metadata-hasleader: true\r\n"
# etcd gives these answers before it proposes anything. The gRPC codes do not tell: "no leader"
# shares its code with "request timed out".
REFUSALS = {"etcdserver: no leader", "etcdserver: too many requests", "etcdserver: not leader",
            "etcdserver: rpc not supported for learner", "etcdserver: unhealthy cluster",
            "etcdserver: re-configuration failed due to not enough started members",
            "etcdserver: can only promote a learner member which is in sync with leader"}
MEMBERS_SECONDS = 0.5  # for so long, status reuses the list of members


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def encode_key(key: str) -> str:
    return encode("/" + key)  # etcd has no empty key


class Etcd(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.http = Http(self.address, 2379)
        self.members: dict[str, Json] = {}
        self.members_expire = 0.0

    async def call(self, path: str, request: Json, headers: str = NEEDS_LEADER) -> Json:
        status, content = await self.http.request(f"POST /v3/{path}", json.dumps(request), headers)
        try:
            answer: Json = json.loads(content)
        except ValueError:
            raise Failure(UNKNOWN, f"HTTP {status}: {content[:200]!r}") from None
        if status != 200:
            text = answer.get("message", f"HTTP {status}")
            raise Failure(NO_EFFECT if text in REFUSALS else UNKNOWN, text)
        return answer

    async def get(self, key: str, serializable: bool) -> str | None:
        answer = await self.call("kv/range", {"key": encode_key(key), "serializable": serializable},
                                 "" if serializable else NEEDS_LEADER)
        if "kvs" not in answer:
            return None
        return base64.b64decode(answer["kvs"][0].get("value", "")).decode(errors="replace")

    async def read(self, key: str) -> str | None:
        return await self.get(key, SERIALIZABLE)

    async def write(self, key: str, value: str) -> None:
        await self.call("kv/put", {"key": encode_key(key), "value": encode(value)})

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        holds = ({"target": "VERSION", "version": 0} if old is None
                 else {"target": "VALUE", "value": encode(old)})
        answer = await self.call("kv/txn", {
            "compare": [{"key": encode_key(key), "result": "EQUAL", **holds}],
            "success": [{"request_put": {"key": encode_key(key), "value": encode(new)}}]})
        return bool(answer.get("succeeded"))

    async def append(self, key: str, value: str) -> None:
        # The transaction checks the old value, so the cheaper, local read is enough.
        old = await harmless(self.get(key, serializable=True))
        if not await self.cas(key, old, (old or "") + value):
            await super().append(key, value)

    def peer_url(self, name: str) -> str:
        return f"http://{self.addresses[name]}:2380"

    async def list_members(self) -> dict[str, Json]:
        # A member that has not started yet has no name, only its URL.
        names = {self.peer_url(name): name for name in self.addresses}
        answer = await harmless(self.call("cluster/member/list", {}, ""))
        self.members = {names[url]: member for member in answer.get("members", [])
                        for url in member["peerURLs"] if url in names}
        self.members_expire = time.monotonic() + MEMBERS_SECONDS
        return self.members

    async def status(self) -> Json:
        if time.monotonic() > self.members_expire:
            await self.list_members()
        # Not the Status call: it has the term of the last applied entry, and it makes etcd 3.4.23
        # panic on a member that has just been removed.
        code, content = await self.http.request("GET /debug/vars")
        if code != 200:
            raise Failure(UNKNOWN, f"HTTP {code}")
        raft = json.loads(content)["raft.status"]
        names = {f"{int(member['ID']):x}": name for name, member in self.members.items()}
        learners = {name for name, member in self.members.items() if member.get("isLearner")}
        return {"leader": names.get(raft["lead"]), "term": raft["term"],
                "voters": sorted(self.members.keys() - learners), "learners": sorted(learners)}

    async def change_members(self, voters: list[str], learners: list[str],
                             remove: list[str]) -> None:
        members = await self.list_members()
        if any(name in members and not members[name].get("isLearner") for name in learners):
            raise Failure(IMPOSSIBLE, "etcd cannot turn a voter into a learner")
        new = [name for name in voters + learners if name not in members]
        if len(new) > 1:
            raise Failure(IMPOSSIBLE, "etcd adds one member at a time")
        # The addition comes last, because the new member must start with the final list.
        changes: list[tuple[str, Json]] = [
            *(("remove", {"ID": members[name]["ID"]}) for name in remove if name in members),
            *(("promote", {"ID": members[name]["ID"]}) for name in voters
              if members.get(name, {}).get("isLearner")),
            *(("add", {"peerURLs": [self.peer_url(name)], "isLearner": name in learners})
              for name in new)]
        if not changes:
            raise Failure(NOTHING_TO_CHANGE, "the members are as asked")
        for verb, request in changes:
            await self.call(f"cluster/member/{verb}", request)
            self.members_expire = 0.0

    async def transfer(self, to: str) -> None:
        member = (await self.list_members()).get(to)
        if member is None or member.get("isLearner"):
            raise Failure(IMPOSSIBLE, f"{to} is no voter")
        await self.call("maintenance/transfer-leadership", {"targetID": member["ID"]})


if __name__ == "__main__":
    serve(Etcd)
