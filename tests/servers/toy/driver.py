# SPDX-License-Identifier: Apache-2.0
"""The toy server speaks the protocol of drivers itself, so its driver only passes lines on."""
import _thread
import os
import socket

link = socket.socket(socket.AF_UNIX)
link.connect("\0toy")  # each network namespace has its own abstract names


def pass_requests():
    while requests := os.read(0, 1 << 16):
        try:
            link.sendall(requests)
        except OSError:
            pass  # the server has ended, and squall is about to end its driver
    os._exit(0)


def pass_replies():
    rest = b""
    with open(1, "wb") as output:
        try:
            while received := link.recv(1 << 16):
                lines, end, rest = (rest + received).rpartition(b"\n")  # a kill can tear the last
                output.write(lines + end)
                output.flush()
        except OSError:
            pass


_thread.start_new_thread(pass_replies, ())
pass_requests()
