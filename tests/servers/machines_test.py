# SPDX-License-Identifier: Apache-2.0
"""Machines that lack a permission or a server, and what a simulated program learns of its own."""
import json
import os
import subprocess

from kit import HARNESS_ERROR, PASS, SQUALL, needs_namespaces
from server_kit import ONLY_CRASHES, PYTHON, SERVER, ClockCase, ToyCase

LOOKS_AROUND = """
import ctypes, json, resource
libc = ctypes.CDLL(None)
libc.getauxval.restype = libc.mmap.restype = ctypes.c_ulong
def mapped(size): return libc.mmap(None, ctypes.c_size_t(size), 0, 0x22, -1, None)
def listed(folder, names):
    os.mkdir(folder)
    for name in names: open(f"{folder}/{name}", "w").close()
    return os.listdir(folder)
def links():
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW) as kernel:
        kernel.send(bytes([32, 0, 0, 0, 18, 0, 1, 3]) + bytes(24))  # a dump of RTM_GETLINK
        return len(kernel.recv(4096)), len(kernel.recv(4096))
first, _, second = mapped(64 << 20), mapped((64 << 20) + 4096), mapped(64 << 20)
json.dump({
    "kernel": os.uname().release, "cpus": os.sysconf("SC_NPROCESSORS_CONF"),
    "rseq_alignment": libc.getauxval(28), "between_mappings": first - second - (128 << 20),
    "stack": resource.getrlimit(resource.RLIMIT_STACK)[0], "umask": os.umask(0),
    "scheduled": open("/proc/self/schedstat").read(),
    "listings": [listed("a", "abcdefgh"), listed("/dev/shm/b", "hgfedcba")], "links": links(),
}, open("seen", "w"))
"""


class AnyKernel(ClockCase, ToyCase):
    def test_a_simulated_program_sees_one_machine(self):
        self.addCleanup(os.umask, os.umask(0o77))
        self.squall(PASS, "run", "--simulate",
                    self.scenario(self.server(LOOKS_AROUND), "sleep: 10ms", ONLY_CRASHES,
                                  "nodes: 1"))
        seen = json.loads(self.text_of("nodes/n1/work/seen"))
        self.assertEqual(*seen.pop("listings"))
        self.assertEqual(seen.pop("links")[1], 20, "the second part is the end of the dump")
        self.assertEqual(seen, {"kernel": "5.19.0", "cpus": 1, "rseq_alignment": 0,
                                "between_mappings": 4096, "stack": 8 << 20, "umask": 0o22,
                                "scheduled": "0 0 0\n"})


@needs_namespaces
class Lacks(ToyCase):
    def test_a_suite_does_not_skip_a_server_whose_interpreter_alone_is_installed(self):
        self.write("own.yaml", "version: 1\nname: own\nsteps: [sleep: 1ms]\n")
        self.scenario(self.server(version_command=["false"], package="squall-test-db"),
                      "sleep: 1ms", ONLY_CRASHES, "nodes: 1")
        self.squall(PASS, "run", "own.yaml", "s.yaml", "--junit", "all.xml")
        self.assertNotIn("<skipped", (self.folder / "all.xml").read_text())

    def test_a_program_that_the_setup_creates_is_not_missing(self):
        kind = self.server(setup=[["ln", "-s", PYTHON[0], "python"]],
                           command=["./python", "{here}/server.py"])
        self.play(kind)

    def test_one_error_names_the_missing_program_and_the_missing_permission(self):
        scenario = self.scenario(self.server(command=["squall-test-db"]), "sleep: 1ms", "")
        done = subprocess.run(
            ["unshare", "--map-root-user", "sh", "-c",
             'echo 0 >/proc/sys/user/max_net_namespaces && exec "$@"', "sh", SQUALL, "run",
             scenario], cwd=self.folder, text=True, capture_output=True)
        if "max_net_namespaces:" in done.stderr or done.stderr.startswith("unshare"):
            self.skipTest("this needs a user namespace, and a writable /proc/sys")
        self.assertEqual(done.returncode, HARNESS_ERROR)
        self.assertRegex(done.stdout + done.stderr, "(?s)squall-test-db.*max_net_namespaces=")


class OtherUser(ClockCase, ToyCase):
    def test_a_root_without_a_capability_still_runs_a_server_as_another_user(self):
        if os.getuid() != 0:
            self.skipTest("this needs root")
        if subprocess.call(["unshare", "--map-root-user", "true"], stderr=subprocess.DEVNULL):
            self.skipTest("no user namespaces")
        kind = self.server("open('file', 'w'); assert os.getuid() == os.stat('file').st_uid != 0",
                           user="nobody")
        scenario = self.scenario(kind, "{fault: kill, target: n1}, restart: n1", ONLY_CRASHES,
                                 "nodes: 1")
        for dropped, flags in (("setpcap", []), ("kill", []), ("sys_admin", ["--simulate"]),
                               ("sys_ptrace", ["--simulate"])):
            with self.subTest(dropped):
                done = subprocess.run(
                    ["setpriv", f"--bounding-set=-{dropped}", SQUALL, "run", *flags, scenario],
                    cwd=self.folder, text=True, capture_output=True, timeout=120)
                self.assertEqual(done.returncode, PASS, done.stdout + done.stderr)

    def test_a_killed_squall_leaves_no_worker_that_has_acted_as_that_user(self):
        kind = self.server("open('file', 'w')", user="nobody")
        scenario = self.scenario(kind, "mark: begun, sleep: 5m",
                                 "workload: {}\ntime_limit: 1h", "nodes: 1")
        with subprocess.Popen([SQUALL, "run", "--simulate", "--json", scenario], cwd=self.folder,
                              stdout=subprocess.PIPE, text=True) as squall:
            next(line for line in squall.stdout if '"step"' in line)
            squall.kill()
            self.assertNotIn('"run_ended"', squall.stdout.read())  # until its last writer ends

    def test_a_root_that_cannot_chroot_is_told_so_before_the_run(self):
        if os.getuid() != 0:
            self.skipTest("this needs root")
        listed = subprocess.check_output(
            ["setpriv", "--bounding-set=-sys_chroot", SQUALL, "kinds", self.server()],
            cwd=self.folder, text=True)
        self.assertIn("not simulated", listed)


UNFRAMED_STORE = """
import http.server, pathlib
class Handler(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"]))
        pathlib.Path(self.path[1:]).write_bytes(value)
        self.send_response(200)
        self.end_headers()
    def do_GET(self):
        file = pathlib.Path(self.path[1:])
        value = file.read_bytes() if file.exists() else b""
        self.send_response(200)
        self.end_headers()
        wait(0.05)
        self.wfile.write(value)
http.server.HTTPServer(("", 7000), Handler).serve_forever()
"""


class CutReplies(ClockCase, ToyCase):
    def test_a_reply_without_a_length_that_a_fault_cuts_short_is_no_stale_read(self):
        self.write("server.py", SERVER.format(code=UNFRAMED_STORE))
        store = {"command": [*PYTHON, "{here}/server.py"], "ready": {"port": 7000}}
        guard = {"command": ["sh", "-c", "echo up; exec sleep 1000"], "ready": {"text": "up"}}
        kind = self.kind(
            speaks="ip", processes={"store": store, "guard": guard}, time_scale=1,
            ignores=["all"], client={"port": 7000, "read": {"http": "GET /{key}"},
                                     "write": {"http": "PUT /{key}", "body": "{value}"}})
        steps = ("put: {key: k1, value: one}, {repeat: {times: 3, steps: "
                 "[sleep: 520ms, {fault: kill, target: n1, process: store, restart_after: 0ms}]}}, "
                 "sleep: 1s")
        rest = "workload: {clients: 1, keys: 1, mix: {read: 100}}"
        self.squall(PASS, "run", "--simulate", self.scenario(kind, steps, rest, "nodes: 1"))
        self.assertIn("the reply has no length", self.text_of("nodes/n1.jsonl"), "none was cut")
