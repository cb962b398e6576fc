# SPDX-License-Identifier: Apache-2.0
"""The suite of a user, for own_suites_test.py."""
import pathlib
import socket
import time


def ask(word):
    with socket.create_connection(("10.77.0.1", 7000), 1) as link:
        link.send(word)
        return int(link.recv(9))


def test_adds():
    pathlib.Path("checks/written").write_text(str(ask(b"add")))


def test_answers_quickly():
    for _ in range(20):
        ask(b"get")
        time.sleep(0.3)


def test_keeps_writes():
    time.sleep(5)
    assert ask(b"get") == 1, "lost a write"
