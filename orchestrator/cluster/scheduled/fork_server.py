# SPDX-License-Identifier: Apache-2.0
"""Runs a Python script's imports once, and forks a process for each of its simulated starts.

squall embeds this file; fork_server.h has the other side. The argument is the script, and stdin is
a socket with one packet for each start. A child does what Sandbox::spawn() and Filter::enter() do
before an exec. It cannot call them, since an exec would discard the imports:

1. fork a sibling, so that squall is the parent;
2. join the node's namespaces and root, and fork again to get into its PID namespace;
3. take over the descriptors, folder, arguments and environment of the request;
4. install the seccomp filter, and send its listener to the supervisor.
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

NUMBERS: dict[str, int] = {}  # of the syscalls on this processor; each request has them
CLONE_PARENT, CLONE_CHILD_CLEARTID, CLONE_CHILD_SETTID = 0x8000, 0x200000, 0x1000000
PR_GET_TID_ADDRESS, CAPABILITY_VERSION_3 = 40, 0x20080522
SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE_RECV = 1, 8, 32
BPF_INSTRUCTION_BYTES = 8
CAPABILITY_SETS_BYTES = 24  # effective, permitted and inheritable, of 64 bits each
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


class SockFprog(ctypes.Structure):
    _fields_ = [("len", ctypes.c_ushort), ("filter", ctypes.c_char_p)]


class Iovec(ctypes.Structure):
    _fields_ = [("base", ctypes.c_char_p), ("len", ctypes.c_size_t)]


class CmsgWithFd(ctypes.Structure):
    _fields_ = [("len", ctypes.c_size_t), ("level", ctypes.c_int), ("type", ctypes.c_int),
                ("fd", ctypes.c_int)]


class Msghdr(ctypes.Structure):
    _fields_ = [("name", ctypes.c_void_p), ("namelen", ctypes.c_uint),
                ("iov", ctypes.c_void_p), ("iovlen", ctypes.c_size_t),
                ("control", ctypes.c_void_p), ("controllen", ctypes.c_size_t),
                ("flags", ctypes.c_int)]


class CapHeader(ctypes.Structure):
    _fields_ = [("version", ctypes.c_uint32), ("pid", ctypes.c_int)]


def syscall(name: str, *words: int) -> int:
    """Unused arguments are 0, so that none keeps the mark that bypasses the filter."""
    result: int = LIBC.syscall(*map(ctypes.c_long, (NUMBERS[name], *words, *[0] * 6)[:7]))
    if result < 0:
        raise OSError(ctypes.get_errno(), name)
    return result


def tid_address() -> int:
    address = ctypes.c_long()
    syscall("prctl", PR_GET_TID_ADDRESS, ctypes.addressof(address))
    return address.value


def fork_sibling() -> int:
    """The new process is squall's child too. libc caches its thread id, which the kernel sets.
    Processors differ in the place of that argument, and the other one is not used."""
    flags = CLONE_PARENT | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | signal.SIGCHLD
    return syscall("clone", flags, 0, 0, tid_address(), tid_address())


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
        numbers, *words = request.split(b"\0")
        NUMBERS.update(ast.literal_eval(numbers.decode()))
        if fork_sibling() == 0:
            requests.detach()
            return words, Descriptors(*fds)
        for fd in fds:
            os.close(fd)


def enter_sandbox(namespaces: int, fds: Descriptors) -> None:
    """A process cannot change its own PID namespace, so only a sibling of it returns."""
    os.write(fds.report, struct.pack("i", os.getpid()))
    syscall("setns", fds.sandbox, namespaces)
    os.fchdir(fds.root)
    os.chroot(".")
    if sibling := fork_sibling():
        os.write(fds.report, struct.pack("i", sibling))
        os._exit(0)
    os.setpgid(0, 0)


def send_listener(listener: int, supervisor: int, bypass: int) -> None:
    """socket.send_fds() would trap, and nobody serves a trap until this message has arrived."""
    byte = Iovec(base=b"\0", len=1)
    rights = CmsgWithFd(len=socket.CMSG_LEN(ctypes.sizeof(ctypes.c_int)), level=socket.SOL_SOCKET,
                        type=socket.SCM_RIGHTS, fd=listener)
    message = Msghdr(iov=ctypes.addressof(byte), iovlen=1,
                     control=ctypes.addressof(rights), controllen=ctypes.sizeof(rights))
    syscall("sendmsg", supervisor, ctypes.addressof(message), 0, 0, 0, bypass)


def drop_capabilities() -> None:
    header = CapHeader(version=CAPABILITY_VERSION_3, pid=0)
    empty_sets = ctypes.create_string_buffer(CAPABILITY_SETS_BYTES)
    syscall("capset", ctypes.addressof(header), ctypes.addressof(empty_sets))


def enter_filter(program: bytes, supervisor: int, bypass: int) -> None:
    bpf = SockFprog(len=len(program) // BPF_INSTRUCTION_BYTES, filter=program)
    listener = syscall("seccomp", SET_MODE_FILTER, NEW_LISTENER | WAIT_KILLABLE_RECV,
                       ctypes.addressof(bpf))
    send_listener(listener, supervisor, bypass)
    # This is the first trap. Like one by the loader, it makes squall patch the code so far.
    # It changes nothing: set_tid_address gets the old address, and arch_prctl rejects that.
    try:
        syscall("arch_prctl", tid_address())
    except OSError:
        pass
    if os.geteuid() != 0:  # an exec would have dropped the capabilities of the user namespace
        drop_capabilities()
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
