# SPDX-License-Identifier: Apache-2.0
"""Passes lines between squall and the server of its node."""
import contextlib
import os
import select
import socket

link, rest = socket.create_connection(("127.0.0.1", 7000)), b""
link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
with contextlib.suppress(OSError), open(1, "wb", closefd=False) as out:
    while True:
        source = select.select([link.fileno(), 0], [], [])[0][0]
        if not (data := os.read(source, 1 << 16)):
            break
        if source == 0:
            link.sendall(data)
        else:
            lines, end, rest = (rest + data).rpartition(b"\n")
            out.write(lines + end)
            out.flush()
while os.read(0, 1 << 16):  # the server has ended
    pass
