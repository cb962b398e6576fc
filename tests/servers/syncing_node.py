# SPDX-License-Identifier: Apache-2.0
"""A follower that stores each entry in another way, and just enough of a leader to send them.

    syncing_node.py follow WAY...          stores the entry with the digest WAY in WAY/log
    syncing_node.py lead ADDRESS WAY...    wins that follower's vote, and sends one entry for each
    syncing_node.py decode                 the decoder: a line on the wire is a message already

After a restart the follower prints the ways whose entry it still has.
"""
import collections
import ctypes
import errno
import inspect
import json
import mmap
import os
import socket
import struct
import sys

PORT = 7000
PAGE = mmap.PAGESIZE
ENTRY = b"entry"
VECTOR = (ctypes.c_ulong * 2)(ctypes.cast(ENTRY, ctypes.c_void_p).value, len(ENTRY))
MS_ASYNC, MS_SYNC, MAP_FIXED = 1, 4, 0x10
PWRITE, FSYNC, FDSYNC, PWRITEV = 1, 2, 3, 8  # IOCB_CMD_*
IO_SETUP, IO_GETEVENTS, IO_SUBMIT = {"x86_64": (206, 208, 209), "aarch64": (0, 4, 2)}[os.uname()[4]]
IO_URING_SETUP = 425
LIBC = ctypes.CDLL(None, use_errno=True)


def call(function, *arguments):
    """Python passes a plain number as a C int, which holds no address."""
    function.restype = ctypes.c_long if function is LIBC.mmap else ctypes.c_int
    result = function(*(ctypes.c_long(one) if isinstance(one, int) else one for one in arguments))
    if result == -1:
        raise OSError(ctypes.get_errno(), function.__name__)
    return result


def fails(number, act, *arguments):
    try:
        act(*arguments)
    except OSError as error:
        assert error.errno == number, error
    else:
        raise AssertionError(f"no {errno.errorcode[number]}")


def opened(name="log", flags=0):
    return os.open(name, os.O_RDWR | os.O_CREAT | flags)


def written(name="log", flags=0):
    file = opened(name, flags)
    os.pwrite(file, ENTRY, 0)
    return file


def mapped(file, flags=mmap.MAP_SHARED, rights=mmap.PROT_READ | mmap.PROT_WRITE, at=0):
    return call(LIBC.mmap, at, 2 * PAGE, rights, flags, file, 0)


def stored(address):
    ctypes.memmove(address, ENTRY, len(ENTRY))
    return address


def msync(address, length=2 * PAGE, flags=MS_SYNC):
    call(LIBC.msync, address, length, flags)


def submit(opcode, file, flags=0, data=0, length=0):
    context = ctypes.c_ulong()
    call(LIBC.syscall, IO_SETUP, 1, ctypes.byref(context))
    block = ctypes.create_string_buffer(
        struct.pack("QIIHhIQQqQII", 0, 0, flags, opcode, 0, file, data, length, 0, 0, 0, 0))
    call(LIBC.syscall, IO_SUBMIT, context, 1, ctypes.byref(ctypes.pointer(block)))
    event = ctypes.create_string_buffer(32)
    call(LIBC.syscall, IO_GETEVENTS, context, 1, 1, event, 0)
    assert struct.unpack("QQqq", event)[2] >= 0


def aio_write(file, flags=0):
    submit(PWRITE, file, flags, *VECTOR)


def splice(file):
    source, sink = os.pipe()
    os.write(sink, ENTRY)
    os.splice(source, file, len(ENTRY))


def in_child(act):
    if (child := os.fork()) == 0:
        act()
        os._exit(0)
    assert os.waitpid(child, 0)[1] == 0


def write_after_fork():
    file = opened(flags=os.O_DSYNC)
    in_child(lambda: os.write(file, ENTRY))


def write_after_exec():
    os.dup2(opened(flags=os.O_DSYNC), 1)
    os.execvp("printf", ["printf", ENTRY])


def msync_two_mappings():
    fixed = mmap.MAP_SHARED | MAP_FIXED
    both = call(LIBC.mmap, 0, 4 * PAGE, 0, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS, -1, 0)
    mapped(opened("other"), fixed, at=both)
    stored(mapped(opened(), fixed, at=both + 2 * PAGE))
    msync(both, 4 * PAGE)


def msync_after_mprotect():
    view = mapped(opened(), rights=mmap.PROT_READ)
    call(LIBC.mprotect, view, PAGE, mmap.PROT_READ | mmap.PROT_WRITE)
    msync(stored(view))


def msync_after_munmap():
    view = stored(mapped(opened()))
    call(LIBC.munmap, view, 2 * PAGE)
    fails(errno.ENOMEM, msync, view)


def with_direct_io():
    page = mmap.mmap(-1, PAGE)
    page.write(ENTRY)
    os.pwrite(opened(flags=os.O_DIRECT), page, 0)


def with_io_uring():
    fails(errno.ENOSYS, call, LIBC.syscall, IO_URING_SETUP, 1, ctypes.create_string_buffer(120))
    os.fsync(written())


def linked_as_log(file):
    os.unlink("log")
    os.link(f"/proc/self/fd/{file}", "log", src_dir_fd=os.open(".", 0), follow_symlinks=True)
    return file


def nameless():
    return os.open(".", os.O_TMPFILE | os.O_RDWR)


def link_when_synced():
    file = nameless()
    os.write(file, ENTRY)
    os.fsync(file)
    linked_as_log(file)


def exchange():
    os.fsync(written("other"))
    here, rename_exchange = -100, 2
    call(LIBC.renameat2, here, b"other", here, b"log", rename_exchange)


def synced_and_renamed():
    file = written("other")
    os.fsync(file)
    os.rename("other", "log")
    return file


def sync_folder():
    os.fsync(os.open(".", os.O_RDONLY))


def in_order(*acts):
    return lambda: [act() for act in acts]


# The entry is durable after each of these.
DURABLE = {
    "sync": in_order(written, os.sync),
    "syncfs": lambda: call(LIBC.syncfs, written()),
    "syncfs_of_mapping": in_order(lambda: stored(mapped(opened())),
                                  lambda: call(LIBC.syncfs, opened())),
    "fsync": lambda: os.fsync(written()),
    "fdatasync": lambda: os.fdatasync(written()),
    "fsync_of_reader": in_order(written, lambda: os.fsync(os.open("log", os.O_RDONLY))),
    "fsync_of_mapping": in_order(lambda: stored(mapped(opened())), lambda: os.fsync(opened())),
    "fsync_of_other_link": in_order(written, lambda: os.link("log", "link"),
                                    lambda: os.fsync(opened("link"))),
    "msync": lambda: msync(stored(mapped(opened()))),
    "msync_of_part": lambda: msync(stored(mapped(opened())), 1),
    "msync_of_two_mappings": msync_two_mappings,
    "msync_after_mprotect": msync_after_mprotect,
    "msync_after_write": lambda: msync(mapped(written(), rights=mmap.PROT_READ)),
    "write_o_sync": lambda: os.write(opened(flags=os.O_SYNC), ENTRY),
    "write_o_dsync": lambda: os.write(opened(flags=os.O_DSYNC), ENTRY),
    "pwrite": lambda: written(flags=os.O_DSYNC),
    "writev": lambda: os.writev(opened(flags=os.O_DSYNC), [ENTRY]),
    "pwritev": lambda: call(LIBC.pwritev, opened(flags=os.O_DSYNC), VECTOR, 1, 0),
    "pwritev2": lambda: os.pwritev(opened(flags=os.O_DSYNC), [ENTRY], 0, os.RWF_HIPRI),
    "rwf_sync": lambda: os.pwritev(opened(), [ENTRY], 0, os.RWF_SYNC),
    "rwf_dsync": lambda: os.pwritev(opened(), [ENTRY], 0, os.RWF_DSYNC),
    "sendfile": lambda: os.sendfile(opened(flags=os.O_DSYNC), written("other"), 0, len(ENTRY)),
    "splice": lambda: splice(opened(flags=os.O_DSYNC)),
    "copy_file_range": lambda: os.copy_file_range(written("other"), opened(flags=os.O_DSYNC),
                                                  len(ENTRY)),
    "after_dup": lambda: os.write(os.dup(opened(flags=os.O_DSYNC)), ENTRY),
    "after_fork": write_after_fork,
    "after_exec": lambda: in_child(write_after_exec),
    "aio_fsync": lambda: submit(FSYNC, written()),
    "aio_fdsync": lambda: submit(FDSYNC, written()),
    "aio_o_dsync": lambda: aio_write(opened(flags=os.O_DSYNC)),
    "aio_vector_o_sync": lambda: submit(PWRITEV, opened(flags=os.O_SYNC), 0,
                                        ctypes.addressof(VECTOR), 1),
    "aio_rwf_dsync": lambda: aio_write(opened(), os.RWF_DSYNC),
    "without_io_uring": with_io_uring,
    "rename_when_synced": in_order(lambda: os.fsync(written("other")),
                                   lambda: os.rename("other", "log"), sync_folder),
    "fsync_after_rename": lambda: os.fsync(synced_and_renamed()),
    "link_when_synced": in_order(link_when_synced, sync_folder),
    "exchange_when_synced": exchange,
}


def msync_when_renamed():
    view = mapped(opened("other"))
    os.rename("other", "log")
    yield
    msync(stored(view))


def fsync_when_linked():
    file = linked_as_log(nameless())
    yield
    os.write(file, ENTRY)
    os.fsync(file)


def msync_when_linked():
    file = linked_as_log(nameless())
    os.ftruncate(file, 2 * PAGE)
    view = mapped(file, rights=mmap.PROT_READ)
    yield
    os.write(file, ENTRY)
    msync(view)


def as_a_name():
    yield
    os.close(opened(ENTRY + b".log"))
    sync_folder()


def fsync_when_replaced():
    file = opened()
    os.rename("other", "log")
    yield
    os.write(file, ENTRY)
    os.fsync(file)


def msync_when_unlinked():
    view = mapped(opened())
    os.unlink("log")
    yield
    msync(stored(view))


# The part before `yield` runs when the node starts.
DURABLE |= {way.__name__: way for way in [msync_when_renamed, fsync_when_linked, msync_when_linked,
                                          as_a_name]}
VOLATILE = {
    "write": written,
    "close": lambda: os.close(written()),
    "o_direct": with_direct_io,
    "sync_file_range": lambda: call(LIBC.sync_file_range, written(), 0, 0, 7),
    "store": lambda: stored(mapped(opened())),
    "munmap": lambda: call(LIBC.munmap, stored(mapped(opened())), 2 * PAGE),
    "ms_async": lambda: msync(stored(mapped(opened())), flags=MS_ASYNC),
    "msync_of_private": lambda: msync(stored(mapped(written(), mmap.MAP_PRIVATE))),
    "msync_of_reader": in_order(written, lambda: msync(mapped(os.open("log", os.O_RDONLY),
                                                              rights=mmap.PROT_READ))),
    "msync_unaligned": lambda: fails(errno.EINVAL, msync, stored(mapped(opened())) + 1),
    "msync_after_munmap": msync_after_munmap,
    "fsync_of_path": in_order(written, lambda: fails(errno.EBADF, os.fsync,
                                                     os.open("log", os.O_PATH))),
    "syncfs_of_path": in_order(written, lambda: fails(errno.EBADF, call, LIBC.syncfs,
                                                      os.open("log", os.O_PATH))),
    "syncfs_elsewhere": in_order(written, lambda: call(LIBC.syncfs, os.open("/proc", 0))),
    "empty_o_dsync": in_order(written, lambda: os.write(opened(flags=os.O_DSYNC), b"")),
    "fsync_of_other_file": in_order(written, lambda: os.fsync(written("other"))),
    "fsync_outside": in_order(written, lambda: os.fsync(written(os.environ["OUTSIDE"] + "/log"))),
    "fsync_of_folder": in_order(written, sync_folder),
    "rename_unsynced": in_order(lambda: written("other"), lambda: os.rename("other", "log"),
                                sync_folder),
    "aio_write": lambda: aio_write(opened()),
    "failed_fsync": lambda: fails(errno.EIO, os.fsync, written()),
    "failed_msync": lambda: fails(errno.EIO, msync, stored(mapped(opened()))),
    "failed_o_dsync": lambda: fails(errno.EIO, written, "log", os.O_DSYNC),
    "fsync_when_replaced": fsync_when_replaced,
    "msync_when_unlinked": msync_when_unlinked,
}
# Only one of the count of syncs and a power loss can judge these.
HALF_SEEN = {
    "msync_of_other_part": lambda: msync(stored(mapped(opened())) + PAGE, PAGE),
    "aio_append": lambda: aio_write(opened(flags=os.O_TRUNC | os.O_APPEND)),
    "aio_append_o_dsync": lambda: aio_write(opened(flags=os.O_TRUNC | os.O_APPEND | os.O_DSYNC)),
}
WAYS = DURABLE | VOLATILE | HALF_SEEN


def has_entry(way):
    if os.path.exists(f"{way}/{ENTRY.decode()}.log"):
        return True
    return os.path.exists(f"{way}/log") and os.pread(opened(f"{way}/log"), len(ENTRY), 0) == ENTRY


def prepared(way):
    """Returns the function that stores the entry."""
    for name in ("log", "other"):
        os.ftruncate(opened(name), 2 * PAGE)
    if not inspect.isgeneratorfunction(WAYS[way]):
        return WAYS[way]
    parts = WAYS[way]()
    next(parts)
    return lambda: next(parts, None)


def follow(*ways):
    state, stores = os.getcwd(), {}
    if os.path.exists("vote.log"):
        print("kept:", *filter(has_entry, ways), file=sys.stderr, flush=True)
        ways = []
    for way in ways:
        os.mkdir(f"{state}/{way}")
        os.chdir(f"{state}/{way}")
        stores[way] = prepared(way)
    listener = socket.create_server(("", PORT))
    while True:
        link = listener.accept()[0].makefile("rw")
        for request in map(json.loads, link):
            reply = {"type": request["type"] + "_reply", "term": 1, "success": True}
            if request["type"] == "request_vote":
                os.fsync(written(f"{state}/vote.log"))
            else:
                way = request["entries"][0]["digest"]
                os.chdir(f"{state}/{way}")
                stores[way]()
                reply["log_index"] = request["log_index"] + 1
            print(json.dumps(reply), file=link, flush=True)


def lead(address, *ways):
    link = socket.create_connection((address, PORT)).makefile("rw")
    requests = [{"type": "request_vote", "log_index": 0, "log_term": 0}]
    requests += [{"type": "append_entries", "log_index": index, "log_term": min(index, 1),
                  "commit_index": 0, "entries": [{"term": 1, "digest": way}]}
                 for index, way in enumerate(ways)]
    for request in requests:
        print(json.dumps({"term": 1, **request}), file=link, flush=True)
        assert json.loads(link.readline())["success"]


def decode():
    unread = collections.defaultdict(str)
    for piece in map(json.loads, sys.stdin):
        stream = piece["connection"], piece["from"]
        lines, end, unread[stream] = (unread[stream] +
                                      bytes.fromhex(piece["hex"]).decode()).rpartition("\n")
        print(lines + end, flush=True)


if __name__ == "__main__":
    {"follow": follow, "lead": lead, "decode": decode}[sys.argv[1]](*sys.argv[2:])
