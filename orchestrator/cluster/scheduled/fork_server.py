# SPDX-License-Identifier: Apache-2.0
"""Runs a Python script's imports once, and forks a process for each of its simulated starts.

squall embeds this file; fork_server.h has the other side. The argument is the script, and stdin is
a socket with one packet for each start. A child does what Sandbox::spawn() and Filter::enter() do
before an exec. The syscall numbers are those of x86-64, the simulator's only architecture.
"""
import ast
import ctypes
import gc
import itertools
import os
import signal
import socket
import struct
import sys
import types
from typing import NamedTuple

SENDMSG, CLONE, CAPSET, PRCTL, ARCH_PRCTL, SETNS, SECCOMP = 46, 56, 126, 157, 158, 308, 317
CLONE_PARENT, CLONE_CHILD_CLEARTID, CLONE_CHILD_SETTID = 0x8000, 0x200000, 0x1000000
PR_GET_TID_ADDRESS, ARCH_GET_FS, CAPABILITY_VERSION_3 = 40, 0x1003, 0x20080522
SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE_RECV = 1, 8, 32
BPF_INSTRUCTION_BYTES = 8
MAX_REQUEST_BYTES = 1 << 18
LIBC = ctypes.PyDLL(None, use_errno=True)  # unlike CDLL, it keeps the GIL across a fork


class Descriptors(NamedTuple):
    stdin: int
    stdout: int
    stderr: int
    sandbox: int  # a pidfd
    root: int
    supervisor: int
    report: int


def syscall(*words: int) -> int:
    """Unused arguments are 0, so that none keeps the mark that bypasses the filter."""
    result: int = LIBC.syscall(*map(ctypes.c_long, words + (0,) * (7 - len(words))))
    if result < 0:
        raise OSError(ctypes.get_errno(), f"syscall {words[0]}")
    return result


def fork_sibling() -> int:
    """The new process is squall's child too. libc caches its thread id, which the kernel sets."""
    tid_address = ctypes.c_long()
    syscall(PRCTL, PR_GET_TID_ADDRESS, ctypes.addressof(tid_address))
    flags = CLONE_PARENT | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | signal.SIGCHLD
    return syscall(CLONE, flags, 0, 0, tid_address.value)


def is_import(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.Try):
        return all(map(is_import, statement.body + statement.orelse + statement.finalbody))
    return isinstance(statement, (ast.Import, ast.ImportFrom))


def preload(script: str) -> types.CodeType:
    """Only the imports at the top run here, since a later one may depend on other statements."""
    with open(script, "rb") as file:
        tree = ast.parse(file.read(), script)
    imports = itertools.takewhile(is_import, tree.body[ast.get_docstring(tree) is not None:])
    before = os.listdir("/proc/self/fd"), os.listdir("/proc/self/task")
    exec(compile(ast.Module(list(imports), []), script, "exec"), {})
    if (os.listdir("/proc/self/fd"), os.listdir("/proc/self/task")) != before:
        sys.exit("a child could not keep the descriptor or thread of an import")
    code: types.CodeType = compile(tree, script, "exec")
    return code


def fork_for_each_request() -> tuple[list[bytes], Descriptors]:
    """Returns only in a child."""
    requests = socket.socket(fileno=0)
    while True:
        request, fds, _, _ = socket.recv_fds(requests, MAX_REQUEST_BYTES, len(Descriptors._fields))
        if not request:
            os._exit(0)
        if fork_sibling() == 0:
            requests.detach()
            return request.split(b"\0"), Descriptors(*fds)
        for fd in fds:
            os.close(fd)


def enter_sandbox(namespaces: int, fds: Descriptors) -> None:
    """A process cannot change its own PID namespace, so only a sibling of it returns."""
    os.write(fds.report, struct.pack("i", os.getpid()))
    syscall(SETNS, fds.sandbox, namespaces)
    os.fchdir(fds.root)
    os.chroot(".")
    if sibling := fork_sibling():
        os.write(fds.report, struct.pack("i", sibling))
        os._exit(0)
    os.setpgid(0, 0)


def enter_filter(program: bytes, supervisor: int, bypass: int) -> None:
    kept = []

    def address_of(content: bytes) -> int:
        kept.append(ctypes.create_string_buffer(content))
        return ctypes.addressof(kept[-1])

    sock_fprog = struct.pack("HP", len(program) // BPF_INSTRUCTION_BYTES, address_of(program))
    listener = syscall(SECCOMP, SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE_RECV,
                       address_of(sock_fprog))
    iovec = struct.pack("PN", address_of(b"\0"), 1)
    cmsg = struct.pack("Niii0N", socket.CMSG_LEN(4), socket.SOL_SOCKET, socket.SCM_RIGHTS, listener)
    msghdr = struct.pack("PIPNPNi0N", 0, 0, address_of(iovec), 1, address_of(cmsg), len(cmsg), 0)
    syscall(SENDMSG, supervisor, address_of(msghdr), 0, 0, 0, bypass)
    # This is the first trap. Like one by the loader, it makes squall patch the code so far.
    syscall(ARCH_PRCTL, ARCH_GET_FS, address_of(bytes(8)))
    if os.geteuid() != 0:  # an exec would have dropped the capabilities of the user namespace
        syscall(CAPSET, address_of(struct.pack("Ii", CAPABILITY_VERSION_3, 0)),
                address_of(bytes(24)))
    os.close(listener)
    os.close(supervisor)


def main() -> None:
    imports_neighbors = sys.path[0] == ""  # not with -I
    if imports_neighbors:
        sys.path[0] = os.path.dirname(os.path.realpath(sys.argv[1]))
    gc.disable()
    code = preload(sys.argv[1])
    sys.path_importer_cache.pop(sys.path[0], None)  # a kept run has that folder elsewhere
    gc.freeze()  # a collection would write to each page, and the child would copy it

    (namespaces, bypass, program, folder, argc, *words), fds = fork_for_each_request()
    enter_sandbox(int(namespaces), fds)
    for target, fd in enumerate(fds[:3]):
        os.dup2(fd, target)
    for fd in set(fds) - {fds.supervisor}:
        os.close(fd)
    os.chdir(folder)
    sys.argv = [os.fsdecode(word) for word in words[:int(argc)]]
    if imports_neighbors:
        sys.path[0] = os.path.dirname(os.path.realpath(sys.argv[0]))
    os.environ.clear()
    os.environb.update(word.partition(b"=")[::2] for word in words[int(argc):])
    ctypes.pythonapi.PyOS_BeforeFork()
    enter_filter(bytes.fromhex(program.decode()), fds.supervisor, int(bypass))
    ctypes.pythonapi.PyOS_AfterFork_Child()  # it seeds `random` again, now from the run's seed
    gc.enable()
    module = sys.modules["__main__"] = types.ModuleType("__main__")
    module.__file__ = sys.argv[0]
    exec(code, vars(module))


main()
