# SPDX-License-Identifier: Apache-2.0
"""Machines that lack a permission or a server, and what a simulated program learns of its own."""
import json
import subprocess

from kit import HARNESS_ERROR, PASS, SQUALL, needs_namespaces
from server_kit import ONLY_CRASHES, ClockCase, ToyCase

LOOKS_AROUND = """
import ctypes, json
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
    "listings": [listed("a", "abcdefgh"), listed("/dev/shm/b", "hgfedcba")], "links": links(),
}, open("seen", "w"))
"""


class AnyKernel(ClockCase, ToyCase):
    def test_a_simulated_program_sees_one_machine(self):
        self.squall(PASS, "run", "--simulate",
                    self.scenario(self.server(LOOKS_AROUND), "sleep: 10ms", ONLY_CRASHES,
                                  "nodes: 1"))
        seen = json.loads(self.text_of("nodes/n1/work/seen"))
        self.assertEqual(*seen.pop("listings"))
        self.assertEqual(seen.pop("links")[1], 20, "the second part is the end of the dump")
        self.assertEqual(seen, {"kernel": "5.19.0", "cpus": 1, "rseq_alignment": 0,
                                "between_mappings": 4096})


@needs_namespaces
class Lacks(ToyCase):
    def test_a_suite_skips_a_server_whose_interpreter_alone_is_installed(self):
        self.write("own.yaml", "version: 1\nname: own\nsteps: [sleep: 1ms]\n")
        for keys, skipped in (({"package": "squall-test-db"}, 1), ({}, 0)):
            self.scenario(self.server(version_command=["false"], **keys), "sleep: 1ms",
                          ONLY_CRASHES, "nodes: 1")
            self.squall(None, "run", "own.yaml", "s.yaml", "--junit", "all.xml")
            self.assertEqual((self.folder / "all.xml").read_text().count("<skipped"), skipped)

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
