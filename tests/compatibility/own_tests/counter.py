# SPDX-License-Identifier: Apache-2.0
"""Answers each connection with the number of connections so far."""
import contextlib
import os
import socket

listener = socket.create_server(("", 7000))
listener.settimeout(0.25)
with open("count", "w" if os.environ["FORGETS"] == "yes" else "a", buffering=1) as file:
    while True:
        if os.environ["LEAKS"] == "yes":
            os.dup(1)
        with contextlib.suppress(OSError), listener.accept()[0] as link:
            file.write("\n")
            link.send(b"%d\n" % os.path.getsize("count"))
