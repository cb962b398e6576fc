# SPDX-License-Identifier: Apache-2.0
"""The client driver for etcd 3.4 and later, on the JSON gateway of its gRPC API."""
import asyncio
import base64
import collections
import contextlib
import json
import math
import time
from collections.abc import AsyncIterator

from server_driver import (IMPOSSIBLE, NO_EFFECT, NOTHING_TO_CHANGE, UNKNOWN, Changes, Compacted,
                           Driver, Failure, Grant, Hold, Http, Json, Progress, Replica, Step,
                           choice, digest_of, harmless, run_steps, serve)

SERIALIZABLE = choice("READS", "linearizable", "serializable") == "serializable"
PLAIN_RENEWALS = choice("RENEWALS", "confirmed", "plain") == "plain"
PAST_RANGES = choice("RANGES", "present", "past") == "past"
PEER_SCHEME = "https" if choice("TLS", "none", "peers") == "peers" else "http"
PEERS_BY_NAME = choice("PEERS", "addresses", "names") == "names"
if PEERS_BY_NAME and PEER_SCHEME == "https":
    raise SystemExit("PEERS=names and TLS=peers do not combine: each has its own command")
PREVIOUS_VALUES = choice("EVENTS", "plain", "prev_kv") == "prev_kv"

# With this header a member that knows no leader refuses at once, instead of waiting for one.
REQUIRE_LEADER = {"require_leader": "Grpc-Metadata-hasleader: true\r\n", "any": ""}
REQUEST_HEADERS = REQUIRE_LEADER[choice("REQUESTS", "require_leader", "any")]
WATCH_HEADERS = REQUIRE_LEADER[choice("WATCHES", "any", "require_leader")]
# A transaction with a range at such a revision fails as a whole.
NO_SUCH_REVISION = {"etcdserver: mvcc: required revision has been compacted",
                    "etcdserver: mvcc: required revision is a future revision"}
# etcd gives these answers before it proposes anything. The gRPC codes do not tell: "no leader"
# shares its code with "request timed out".
REFUSALS = {"etcdserver: no leader", "etcdserver: too many requests", "etcdserver: not leader",
            "etcdserver: rpc not supported for learner", "etcdserver: unhealthy cluster",
            "etcdserver: requested lease not found",  # found out later, but before any change
            "etcdserver: re-configuration failed due to not enough started members",
            "etcdserver: can only promote a learner member which is in sync with leader",
            *NO_SUCH_REVISION}
MEMBERS_SECONDS = 0.5  # how long status caches the member list
REMEMBERED_REVISIONS = 8
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def encode_key(key: str) -> str:
    return encode("/" + key)  # etcd has no empty key


def decode(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")


def put(key: str, value: str, **rest: str) -> Json:
    return {"request_put": {"key": encode_key(key), "value": encode(value), **rest}}


def created_at(key: str, revision: int) -> Json:
    """A comparison. An absent key has the revision 0."""
    return {"key": encode_key(key), "target": "CREATE", "create_revision": revision}


def parse(content: bytes) -> Json:
    try:
        answer: Json = json.loads(content.decode())
    except ValueError:
        raise Failure(UNKNOWN, f"no JSON: {content[:200]!r}") from None
    return answer


def result_of(message: Json) -> Json:
    """Unwraps one message of a gRPC stream."""
    if "result" not in message:
        raise Failure(UNKNOWN, json.dumps(message.get("error", message)))
    result: Json = message["result"]
    return result


class Etcd(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.http = Http(self.address, 2379)
        self.members: dict[str, Json] = {}
        self.names_by_url: dict[str, str] = {}
        self.members_expire = 0.0
        self.last_status: Json = {}
        self.is_status_confirmed = False  # since it was last asked for
        self.revisions: collections.deque[int] = collections.deque(maxlen=REMEMBERED_REVISIONS)

    async def call(self, path: str, request: Json, headers: str = REQUEST_HEADERS) -> Json:
        status, content = await self.http.request(f"POST /v3/{path}", json.dumps(request), headers)
        answer = parse(content)
        if status != 200:
            text = answer.get("message") or f"HTTP {status}: {content[:200]!r}"
            if text in NO_SUCH_REVISION and path == "kv/txn":
                self.revisions.clear()
            raise Failure(NO_EFFECT if text in REFUSALS else UNKNOWN, text)
        if path == "kv/put" or (path == "kv/range" and not request["serializable"]) or (
                path == "kv/txn" and "compare" in request):
            term = int(answer["header"].get("raft_term", 0))
            self.is_status_confirmed = term == self.last_status.get("term")
        return answer

    async def range(self, request: Json, serializable: bool = False) -> Json:
        return await self.call("kv/range", {**request, "serializable": serializable},
                               "" if serializable else REQUEST_HEADERS)

    async def provided(self, comparisons: list[Json], *changes: Json) -> int | None:
        """Returns the revision of the changes, or None if a comparison has failed."""
        steps = list(changes)
        if PAST_RANGES and self.revisions:
            steps.insert(0, {"request_range": {**ALL_KEYS, "count_only": True,
                                               "revision": self.revisions[0]}})
        answer = await self.call("kv/txn", {"compare": comparisons, "success": steps})
        if not answer.get("succeeded"):
            return None
        self.revisions.append(int(answer["header"]["revision"]))
        return self.revisions[-1]

    async def get(self, key: str, serializable: bool) -> str | None:
        answer = await self.range({"key": encode_key(key)}, serializable)
        return decode(answer["kvs"][0].get("value", "")) if "kvs" in answer else None

    async def read(self, key: str) -> str | None:
        return await self.get(key, SERIALIZABLE)

    async def write(self, key: str, value: str) -> None:
        if PAST_RANGES:
            await self.provided([], put(key, value))
        else:
            await self.call("kv/put", put(key, value)["request_put"])

    async def delete(self, key: str) -> int | None:
        answer = await self.call("kv/deleterange", {"key": encode_key(key)})
        return int(answer["header"]["revision"]) if int(answer.get("deleted", 0)) else None

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        holds = ({"target": "VERSION", "version": 0} if old is None
                 else {"target": "VALUE", "value": encode(old)})
        return await self.provided([{"key": encode_key(key), **holds}], put(key, new)) is not None

    async def append(self, key: str, value: str) -> None:
        # The transaction checks the old value, so the cheaper, local read is enough.
        old = await harmless(self.get(key, serializable=True))
        if not await self.cas(key, old, (old or "") + value):
            await super().append(key, value)

    async def add(self, key: str, element: str) -> None:
        await self.write(f"{key}/{element}", "")

    async def read_set(self, key: str) -> list[str]:
        answer = await self.range({"key": encode_key(key + "/"), "keys_only": True,
                                   "range_end": encode_key(key + "0")},  # "0" follows "/"
                                  SERIALIZABLE)
        # The version counts the writes of a key, so it shows an add that took effect twice.
        return [decode(pair["key"]).removeprefix(f"/{key}/")
                for pair in answer.get("kvs", []) for _ in range(int(pair["version"]))]

    async def txn(self, steps: list[Step]) -> list[Step] | None:
        """Reads all keys at once, and writes only if none of them has changed since."""
        keys = sorted({key for _, key, _ in steps})
        reads = [{"request_range": {"key": encode_key(key), "serializable": SERIALIZABLE}}
                 for key in keys]
        answer = await harmless(
            self.call("kv/txn", {"success": reads}, "" if SERIALIZABLE else REQUEST_HEADERS))
        pairs = {key: response["response_range"].get("kvs", [{}])[0]
                 for key, response in zip(keys, answer["responses"], strict=True)}
        lists = {key: decode(pair.get("value", "")).split() for key, pair in pairs.items()}
        done = run_steps(steps, lists)
        written = sorted({key for verb, key, _ in steps if verb == "append"})
        if not written:
            return done
        unchanged = [
            {"key": encode_key(key), "target": "MOD", "mod_revision": pair.get("mod_revision", 0)}
            for key, pair in pairs.items()]
        changes = [put(key, " ".join(lists[key])) for key in written]
        return done if await self.provided(unchanged, *changes) else None

    async def acquire(self, key: str, owner: str, ttl_ms: int) -> Grant | None:
        """A lock is a key with a lease. Its token is the revision that created the key."""
        # Most attempts find the lock held. The read saves them three log entries.
        if await harmless(self.get(key, serializable=False)) is not None:
            return None
        lease = await harmless(self.call("lease/grant", {"TTL": math.ceil(ttl_ms / 1000)}))
        token = await self.provided([created_at(key, 0)], put(key, owner, lease=lease["ID"]))
        return Grant(token, lease["ID"], int(lease["TTL"]) * 1000) if token else None

    async def renew(self, hold: Hold, ttl_ms: int) -> bool:
        """A keep-alive asks no quorum, so a deposed leader may answer it, either way. A read in
        the same term shows that none has."""
        kept = result_of(await self.call("lease/keepalive", {"ID": hold.lease}))
        alive = int(kept.get("TTL", 0)) > 0
        if PLAIN_RENEWALS:
            return alive
        try:
            answer = await self.range({"key": encode_key(hold.key)})
        except Failure as error:  # even after a refusal, the keep-alive may have had its effect
            raise Failure(UNKNOWN, str(error)) from error
        if int(answer.get("kvs", [{}])[0].get("create_revision", 0)) != hold.token:
            return False
        if not alive or answer["header"]["raft_term"] != kept["header"]["raft_term"]:
            raise Failure(UNKNOWN, "a deposed leader may have answered the keep-alive")
        return True

    async def while_held(self, hold: Hold, change: Json) -> bool:
        return await self.provided([created_at(hold.key, hold.token)], change) is not None

    async def release(self, hold: Hold) -> bool:
        return await self.while_held(hold, {"request_delete_range": {"key": encode_key(hold.key)}})

    async def fenced_write(self, hold: Hold, value: str) -> bool:
        return await self.while_held(hold, put(f"{hold.key}/guarded", value))

    async def watch_with_progress(self, key: str, after: int, wanted: asyncio.Event) -> Changes:
        async def requests() -> AsyncIterator[str]:
            yield json.dumps({"create_request": {
                "key": encode_key(key), "start_revision": after + 1, "prev_kv": PREVIOUS_VALUES}})
            while await wanted.wait():
                wanted.clear()
                yield json.dumps({"progress_request": {}})

        lines = self.http.lines("POST /v3/watch", requests(), WATCH_HEADERS)
        created = False
        async with contextlib.aclosing(lines):
            async for line in lines:
                result = result_of(parse(line))
                if int(result.get("compact_revision", 0)):
                    raise Compacted(int(result["compact_revision"]))
                if result.get("canceled"):
                    raise Failure(UNKNOWN, f"etcd has canceled the watch: {json.dumps(result)}")
                for event in result.get("events", []):
                    value = decode(event["kv"].get("value", ""))
                    yield (int(event["kv"]["mod_revision"]),
                           None if event.get("type") == "DELETE" else value)
                # The answer to a progress request is for the stream. As in etcd's own client, it
                # covers only the watches whose creation the server has confirmed.
                if result.get("created"):
                    created = True
                elif created and not result.get("events"):
                    yield Progress(int(result["header"]["revision"]))

    async def replica(self, position: int | None) -> Replica:
        """Not HashKV: the gateway of 3.4 lacks it, and its hash depends on compaction."""
        answer = await self.range({**ALL_KEYS, "revision": position or 0}, serializable=True)
        pairs = (sorted(pair.items()) for pair in answer.get("kvs", []))
        return Replica(position or int(answer["header"]["revision"]), digest_of(pairs, "keys"))

    async def action(self, name: str) -> None:
        match name:
            case "compact":
                header = (await self.range({**ALL_KEYS, "count_only": True}))["header"]
                await self.call("kv/compaction", {"revision": header["revision"], "physical": True})
            case "defragment":
                await self.call("maintenance/defragment", {}, "")
            case "snapshot":
                async for line in self.http.lines("POST /v3/maintenance/snapshot", "{}"):
                    result_of(parse(line))
            case "step_down":
                voters = (await self.status()).get("voters", [])
                others = [voter for voter in voters if voter != self.name]
                if not others:
                    raise Failure(IMPOSSIBLE, "there is no other voter")
                await self.transfer(next((one for one in others if one > self.name), others[0]))
            case _:
                await super().action(name)

    def peer_url(self, name: str) -> str:
        return f"{PEER_SCHEME}://{name if PEERS_BY_NAME else self.addresses[name]}:2380"

    async def list_members(self) -> dict[str, Json]:
        # A member that has not started yet has no name, only its URL. One that has moved keeps its
        # old URL.
        self.names_by_url |= {self.peer_url(name): name for name in self.addresses}
        answer = await harmless(self.call("cluster/member/list", {}, ""))
        self.members = {
            member.get("name") or self.names_by_url.get(member["peerURLs"][0], ""): member
            for member in answer.get("members", [])}
        self.members_expire = time.monotonic() + MEMBERS_SECONDS
        return self.members

    def forget_status(self) -> None:
        self.members_expire = 0.0

    async def status(self) -> Json:
        """The query costs etcd more than a write. It is not needed if the leader of the same term
        has just served a request."""
        is_confirmed, self.is_status_confirmed = self.is_status_confirmed, False
        if time.monotonic() > self.members_expire:
            await self.list_members()
        elif is_confirmed and self.last_status["leader"]:
            return self.last_status
        # Not the Status call: it has the term of the last applied entry, and it makes etcd 3.4.23
        # panic on a member that has just been removed.
        code, content = await self.http.request("GET /debug/vars")
        if code != 200:
            raise Failure(UNKNOWN, f"HTTP {code}")
        # Each variable has a line, and most of the text is memory statistics.
        raft = parse(content.partition(b'\n"raft.status":')[2].partition(b"\n")[0].rstrip(b","))
        names = {f"{int(member['ID']):x}": name for name, member in self.members.items()}
        learners = {name for name, member in self.members.items() if member.get("isLearner")}
        self.last_status = {"leader": names.get(raft["lead"]) or None, "term": raft["term"]}
        if self.members.keys() <= self.addresses.keys():  # a list without one member would be wrong
            self.last_status |= {"voters": sorted(self.members.keys() - learners),
                                 "learners": sorted(learners)}
        return self.last_status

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
        for done, (verb, request) in enumerate(changes):
            try:
                await self.call(f"cluster/member/{verb}", request)
            except Failure as failure:
                if done == 0:
                    raise
                raise Failure(UNKNOWN, f"only a part of the change was made: {failure}") from None
            self.members_expire = 0.0

    async def transfer(self, to: str) -> None:
        member = (await self.list_members()).get(to)
        if member is None or member.get("isLearner"):
            raise Failure(IMPOSSIBLE, f"{to} is no voter")
        await self.call("maintenance/transfer-leadership", {"targetID": member["ID"]})


if __name__ == "__main__":
    serve(Etcd)
