# SPDX-License-Identifier: Apache-2.0
"""A simulated syscall that fills a buffer goes on as soon as its reader has made room."""
from kit import FAIL, needs_namespaces
from server_kit import ONLY_CRASHES, PYTHON, ToyCase

SERVER = """
import os, socket, threading, time
DATA = b"a" * 3_000_000
listener = socket.create_server(("", 7000))
def receive(): listener.accept()[0].recv(len(DATA), socket.MSG_WAITALL)
threading.Thread(target=receive).start()
print("up", flush=True)
time.sleep(3 if socket.gethostname() == "n1" else 1000)
{write}
os._exit(1)
"""


@needs_namespaces
class LargeWrites(ToyCase):
    def test_a_crash_after_one_is_seen(self):
        kind = self.kind(speaks="ip", time_scale=1, ready={"text": "up"},
                         command=[*PYTHON, "{here}/server.py"])
        for write in ("os.write(1, DATA)", "os.writev(2, [DATA, DATA])",
                      "socket.create_connection(('10.77.0.2', 7000)).send(DATA)"):
            with self.subTest(write):
                self.write("server.py", SERVER.format(write=write))
                self.squall(FAIL, "run", "--simulate",
                            self.scenario(kind, "sleep: 5s", ONLY_CRASHES, "nodes: 2"))
                self.assertEqual(list(self.checks("fail")), ["no_crash"])
