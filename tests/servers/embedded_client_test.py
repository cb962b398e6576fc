# SPDX-License-Identifier: Apache-2.0
"""The simulator runs a kind's `client` itself, with sockets in the node's network."""
import json
import resource
import subprocess

from kit import FAIL, PASS, SQUALL, Case, mark, needs_namespaces

# Each line is a request. With WAITS it answers reads only once that many are open.
SERVER = """
import json, os, resource, selectors, socket, time
resource.setrlimit(resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE)[1:] * 2)
values, waiting, ready = {}, [], selectors.DefaultSelector()
listener = socket.create_server(("", 7000), backlog=int(os.environ.get("BACKLOG", 1000)))
ready.register(listener, selectors.EVENT_READ)

def answer(peer, request):
    if request["key"] == "processes":
        names = [open(f"/proc/{pid}/comm").read() for pid in os.listdir("/proc") if pid.isdigit()]
        values["processes"] = f"clients{names.count('squall-client' + chr(10))}"
    if "value" in request:
        values[request["key"]] = request["value"]
    print("port", peer.getpeername()[1], flush=True)
    peer.sendall(json.dumps({"ok": True, "value": values.get(request["key"])}).encode() + b"\\n")
    peer.close()

while True:
    for key, _ in ready.select():
        if key.fileobj is listener:
            ready.register(listener.accept()[0], selectors.EVENT_READ)
            time.sleep(0.01 if "BACKLOG" in os.environ else 0)
            continue
        ready.unregister(key.fileobj)
        request = json.loads(key.fileobj.recv(4096) or "null")
        if request and request["key"] == "held":
            waiting.append((key.fileobj, request))
            while len(waiting) >= int(os.environ["WAITS"]) or (waiting and "open" in values):
                values["open"] = True
                answer(*waiting.pop())
        elif request:
            answer(key.fileobj, request)
"""


# It keeps its connections. Later on, some replies have a notice before them.
TALKATIVE = """
import asyncio, json, os
values = {}

async def serve(reader, writer):
    while line := await reader.readline():
        request = json.loads(line)
        if "value" in request:
            values[request["key"]] = request["value"]
        if request["key"] == "slow":
            writer.write(os.environ["NOTICE"].encode() + b"\\n")
            await asyncio.sleep(0.2)
        value = values.get("x" if "BUG" in os.environ and request["key"] == "y" else request["key"])
        writer.write(json.dumps({"ok": True, "value": value}).encode() + b"\\n")

async def main():
    await (await asyncio.start_server(serve, port=7000)).serve_forever()

asyncio.run(main())
"""


@mark(tier="all")
@needs_namespaces
class EmbeddedClient(Case):
    def alone(self, steps, server=SERVER, **variables):
        self.write("server.py", server)
        kind = self.kind(speaks="ip", command=["/usr/bin/python3", "-S", "{here}/server.py"],
                         ready={"port": 7000}, time_scale=1, environment=variables,
                         client={"ok": {"ok": True},
                                 "read": {"line": {"key": "{key}"}},
                                 "write": {"line": {"key": "{key}", "value": "{value}"}}})
        return self.scenario(kind, steps, "finish: {converge: false}", "nodes: 1")

    @staticmethod
    def at_once(count, key):
        reads = ", ".join(f"get: {{client: r{n}, key: {key}, timeout: 9s}}" for n in range(count))
        return f"parallel: [{reads}]"

    @mark(tier="default")
    def test_the_node_has_no_process_for_it(self):
        for processes, verdict in (0, PASS), (1, FAIL):
            scenario = self.alone(f"get: {{key: processes, value: clients{processes}}}")
            self.write(scenario, (self.folder / scenario).read_text() + "checks: [no_crash]")
            self.squall(verdict, "run", "--simulate", scenario)

    def test_a_notice_does_not_shift_the_replies_of_a_kept_connection(self):
        steps = ("put: {key: x, value: a}, put: {key: y, value: b}, "
                 "put: {key: slow, value: c, timeout: 1ms, may_fail: true}, "
                 "get: {key: x, value: a}, get: {key: y, value: b}")
        for notice in '{"state": "pending"}', '{"ok": true, "event": "compacted"}':
            self.squall(PASS, "run", "--simulate", self.alone(steps, TALKATIVE, NOTICE=notice))
        self.squall(FAIL, "run", "--simulate", self.alone(steps, TALKATIVE, NOTICE=notice, BUG="1"))

    def test_a_wrong_reply_that_looks_like_a_notice_still_fails(self):
        forgetful = TALKATIVE.replace('"value": value}', '"value": value} if request["key"] != "y" '
                                      'or "value" in request else {"ok": True, "evicted": True}')
        steps = "put: {key: x, value: a}, put: {key: y, value: b}, get: {key: y}"
        self.squall(FAIL, "run", "--simulate", self.alone(steps, forgetful))
        self.assertIn("no_stale_read", self.checks("fail"))

    def test_a_full_backlog_delays_its_requests_alike_in_each_run(self):
        scenario = self.alone(self.at_once(6, "x"), BACKLOG="1")
        logs = []
        for _ in range(2):
            self.squall(PASS, "run", "--simulate", scenario)
            logs.append([(self.folder / "runs/latest" / name).read_text()
                         for name in ("history.jsonl", "nodes/n1.jsonl")])
        self.assertEqual(logs[0], logs[1])
        times = [json.loads(line)["mono_us"] for line in logs[0][0].splitlines()]
        self.assertGreater(times[-1] - times[0], 500_000)  # a client has lost a SYN, and retried

    def test_its_connections_do_not_count_against_the_users_limit_of_files(self):
        files = 150
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        scenario = self.alone(self.at_once(files, "held"), WAITS=str(files))
        done = subprocess.run(
            [SQUALL, "run", "--simulate", scenario], cwd=self.folder, capture_output=True,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (files, hard)))
        self.assertEqual(done.returncode, PASS, done.stdout + done.stderr)
