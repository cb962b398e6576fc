# SPDX-License-Identifier: Apache-2.0
"""What a kind's `client` makes of odd replies and connections, on a store of one node."""
import json

from kit import FAIL, PASS, UNKNOWN, USAGE, Case, mark, needs_namespaces
from server_kit import PYTHON

# It speaks HTTP and lines. A test replaces the functions before `serve`.
STORE = """
import asyncio, json
values, seen = {}, []
def written(key, value): return {"status": "ok"}
def found(key): return {"status": "ok", "value": values[key]}
def missing(key): return {"status": "missing"}
def read(key): return found(key) if key in values else missing(key)
def write(key, value):
    values[key] = value
    return written(key, value)
def first(key):
    seen.append(key)
    return seen.count(key) == 1
async def before(send, key, value): pass
async def after(send, reply, count): return True
%s
async def serve(reader, writer):
    def send(reply):
        text = (reply if isinstance(reply, str) else json.dumps(reply)) + "\\n"
        head = f"HTTP/1.1 200 OK\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n" * is_http
        writer.write((head + text).encode())
    count = 0
    while line := (await reader.readline()).decode():
        if is_http := "HTTP" in line:
            key, value = (line.split()[1] + "/").split("/")[1:3]
            await reader.readuntil(b"\\r\\n\\r\\n")
        else:
            key, value = json.loads(line)["key"], json.loads(line).get("value")
        await before(send, key, value)
        send(reply := write(key, value) if value else read(key))
        if not await after(send, reply, count := count + 1):
            break
    writer.close()
async def main():
    await (await asyncio.start_server(serve, port=7000)).serve_forever()
asyncio.run(main())
"""
# It speaks just enough gRPC. It executes no call for the key "late" on an old connection.
GRPC_STORE = """
import asyncio, struct
values = {}
def frame(kind, flags, stream, body):
    return struct.pack(">I", len(body))[1:] + struct.pack(">BBI", kind, flags, stream) + body
def header(name, value): return bytes([0, len(name)]) + name + bytes([len(value)]) + value
async def serve(reader, writer):
    await reader.readexactly(24)
    writer.write(frame(4, 0, 0, b""))
    while head := await reader.read(9):
        size, kind, _, stream = int.from_bytes(head[:3], "big"), *struct.unpack(">BBI", head[3:])
        body = await reader.readexactly(size)
        if kind != 0:
            continue
        key, value = body[7:7 + body[6]], body[7 + body[6]:]
        if key == b"late" and stream > 1:
            writer.write(frame(7, 0, 0, struct.pack(">II", stream - 2, 0)) * %d)
            break
        values[key] = value or values.get(key, b"")
        reply = b"" if value else values[key]
        writer.write(frame(1, 4, stream, b"\\x88") +
                     frame(0, 0, stream, struct.pack(">BI", 0, len(reply)) + reply) +
                     frame(1, 5, stream, header(b"grpc-status", b"0")))
    writer.close()
async def main():
    await (await asyncio.start_server(serve, port=7000)).serve_forever()
asyncio.run(main())
"""
PROTO = """syntax = "proto3";
message Pair { string key = 1; string value = 2; }
service Store { rpc Call(Pair) returns (Pair); }
"""
HTTP = {"read": {"http": "GET /{key}"}, "write": {"http": "PUT /{key}/{value}"}}
LINES = {"ok": {"status": "ok"}, "read": {"line": {"key": "{key}"}},
         "write": {"line": {"key": "{key}", "value": "{value}"}}}
TWO_WRITES = "put: {key: x, value: a}, put: {key: x, value: b}, "
ODD_WRITE = "put: {key: x, value: a}, put: {key: x, value: odd, retry: false, may_fail: true}, "


@needs_namespaces
class Store(Case):
    def store(self, client):
        return self.kind(speaks="ip", command=[*PYTHON, "{here}/server.py"], ready={"port": 7000},
                         time_scale=1, client=client)

    def simulate(self, verdict, client, code, steps, server=STORE):
        self.write("server.py", server % code)
        scenario = self.scenario(self.store(client), steps, "finish: {converge: false}", "nodes: 1")
        self.squall(verdict, "run", "--simulate", scenario)

    def doubts(self):
        lines = map(json.loads, (self.folder / "runs/latest/faults.jsonl").read_text().splitlines())
        return [line for line in lines if line["event"] == "unclear_reply"]


class Connections(Store):
    def test_a_server_may_close_one_at_any_time_after_its_reply(self):
        closes = """
async def after(send, reply, count):
    if count == 20: await asyncio.sleep(0.2)
    return count < 20"""
        self.simulate(PASS, HTTP, closes, "put: {key: x, times: 45, retry: false}")

    def test_a_repeated_reply_answers_no_other_request(self):
        repeats = """
async def after(send, reply, count):
    if reply.get("value") == "a":
        await asyncio.sleep(0.2)
        send(reply)
    return True"""
        steps = "put: {key: y, value: b}, put: {key: x, value: a}, get: {key: x}, get: {key: y}"
        for client in HTTP, LINES:
            self.simulate(PASS, client, repeats, steps)
        self.simulate(FAIL, LINES, repeats + '\ndef found(key): return {"status": "ok", "value": '
                      'values["x" if key == "y" else key]}', steps)

    def test_a_grpc_call_is_sent_again_only_if_it_was_not_processed(self):
        self.write("store.proto", PROTO)
        client = {"proto": "store.proto", "read": {"grpc": "Call", "body": {"key": "{key}"}},
                  "write": {"grpc": "Call", "body": {"key": "{key}", "value": "{value}"}}}
        steps = "put: {key: x, value: a}, put: {key: late, value: b, retry: false, may_fail: true}"
        for goaways, outcome in (1, "ok"), (0, "info"):
            self.simulate(PASS, client, goaways, steps, GRPC_STORE)
            history = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
            self.assertEqual([line["event"] for line in map(json.loads, history)
                              if line.get("key") == "late"][:2], ["invoke", outcome])


class UnknownShapes(Store):
    @staticmethod
    def once(reply):
        return f"""
def read(key):
    if key == "x" and first(key): return {reply}
    return found(key) if key in values else missing(key)"""

    def test_one_that_could_hide_a_wrong_read_is_no_pass(self):
        for client, reply in ((LINES, {"status": "missing", "warming_up": True}),
                              (LINES, {"status": "ok", "evicted": True}),
                              (HTTP, {"status": "ok", "value": "a", "cached": True})):
            with self.subTest(reply):
                self.simulate(UNKNOWN, client, self.once(reply), TWO_WRITES + "get: {key: x}")
                self.assertEqual(list(self.checks("unknown")), ["replies"])

    def test_one_that_hides_nothing_costs_no_verdict(self):
        for writes, reply in (("put: {key: y, value: a}, ", {"status": "missing", "late": True}),
                              (TWO_WRITES, {"status": "ok", "value": "b", "cached": True}),
                              (TWO_WRITES, {"status": "busy", "warming_up": True})):
            with self.subTest(reply):
                self.simulate(PASS, HTTP, self.once(reply), writes + "get: {key: x}")

    def test_one_that_could_hide_a_lost_write_is_no_pass(self):
        for effect, verdict in ("pass", UNKNOWN), ("values[key] = value", PASS):
            self.simulate(verdict, HTTP, f"""
def write(key, value):
    if value != "odd": values[key] = value
    else: {effect}
    return {{"status": "ok"}} | ({{"batched": True}} if value == "odd" else {{}})""",
                          ODD_WRITE + "get: {key: x}")

    def test_a_notice_before_each_reply_is_never_a_missing_key(self):
        self.simulate(UNKNOWN, LINES, """
async def before(send, key, value):
    if key == "x" and not value:
        send({"status": "ok", "event": "compacted"})
        await asyncio.sleep(0.2)""", TWO_WRITES + "get: {key: x, timeout: 3s}")


class Codes(Store):
    @staticmethod
    def rejects(done, error):
        return f"""
def write(key, value):
    if value == "odd": return {error}
    is_new, values[key] = key not in values, value
    seen.append(key)
    return {done}"""

    @mark(tier="all")
    def test_another_number_or_id_is_no_success(self):
        # The last two differ from a success only in a detail, so they could hide a lost write.
        for done, error, verdict in (('{"result": 1}', '{"result": 4}', PASS),
                                     ('{"result": 1 if is_new else 2}', '{"result": 4}', PASS),
                                     ('{"result": 2}', '{"result": 3}', PASS),
                                     ('"result 1"', '"result 4"', PASS),
                                     ('{"index": len(seen)}', '{"index": 0}', UNKNOWN),
                                     ('{"id": "a%d" % len(seen)}', '{"id": "unknown"}', UNKNOWN)):
            with self.subTest(done):
                self.simulate(verdict, HTTP, self.rejects(done, error), ODD_WRITE + "get: {key: x}")
                self.assertEqual(self.doubts()[0]["doubt"], "may_be_success")

    def test_the_condition_to_paste_has_the_code(self):
        self.simulate(PASS, HTTP, self.rejects('{"result": 1}', '{"result": 4}'), ODD_WRITE[:-2])
        self.assertEqual(self.doubts()[0]["condition"], "{$status: 200, result: 4}")

    def test_a_lost_write_still_fails(self):
        for done, lost in (('{"result": 1}', '{"result": 1}'),
                           ('{"n": len(seen), "term": 1}', '{"n": 77, "term": 5}')):
            with self.subTest(done):
                self.simulate(FAIL, HTTP, self.rejects(done, lost), ODD_WRITE + "get: {key: x}")


class Spellings(Store):
    def spelled(self, word):
        self.write("server.py", STORE % 'def written(key, value): return {"done": True}')
        kind = self.store(LINES | {"write": LINES["write"] | {"ok": {"done": "WORD"}}})
        self.write(kind, (self.folder / kind).read_text().replace('"WORD"', word))
        return self.scenario(kind, "put: {key: x, value: a}", "", "nodes: 1")

    @mark(tier="all")
    def test_a_boolean_may_have_capitals_unless_it_has_quotes(self):
        for word, verdict in ("True", PASS), ("[7, TRUE]", PASS), ('"True"', UNKNOWN):
            with self.subTest(word):
                self.squall(verdict, "run", "--simulate", self.spelled(word))

    def test_a_word_that_only_old_yaml_reads_as_a_boolean_needs_quotes(self):
        for word, verdict in ("yes", USAGE), ("Off", USAGE), ('"yes"', PASS), ("Null", PASS):
            with self.subTest(word):
                self.squall(verdict, "validate", self.spelled(word))
