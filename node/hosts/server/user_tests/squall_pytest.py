# SPDX-License-Identifier: Apache-2.0
"""A plugin for pytest that reports each result at once, as an event of `go test -json`.

pytest writes its own report only at its end, which a test that hangs would prevent.
The plugin also names the test for `squall step`, and has its faults healed when it ends."""
import json
import os
import socket
from typing import Any

# A pytest that a test starts is not the suite, and xdist's workers report to their controller.
EVENTS = os.environ.pop("SQUALL_PYTEST_EVENTS", "")
STEPS = os.environ.get("SQUALL_STEP_SOCKET", "")
IS_INSIDE_A_TEST = "SQUALL_TEST" in os.environ
# A test may still have replaced these with mocks when it ends.
new_socket, connect = socket.socket, socket.socket.connect


def name_in_junit(node_id: str) -> str:
    address, bracket, parameters = node_id.partition("[")
    path, *names = address.split("::")
    module = path[:-3] if path.endswith(".py") else path
    return ".".join([module.replace("/", "."), *names]) + bracket + parameters


def name_steps(test: str) -> None:
    if not IS_INSIDE_A_TEST:
        os.environ["SQUALL_TEST"] = test


def pytest_fixture_setup(fixturedef: Any, request: Any) -> None:
    """The faults of a fixture that several tests share belong to none of them."""
    name_steps(name_in_junit(request.node.nodeid) if fixturedef.scope == "function" else "")


def pytest_runtest_call(item: Any) -> None:
    name_steps(name_in_junit(item.nodeid))


def pytest_runtest_makereport(item: Any, call: Any) -> None:
    if call.when != "teardown" or IS_INSIDE_A_TEST or not os.path.exists(STEPS):
        return
    folder = os.open(os.path.dirname(STEPS), os.O_PATH)
    try:
        with new_socket(socket.AF_UNIX) as steps:
            steps.settimeout(None)
            connect(steps, "/proc/self/fd/%d/%s" % (folder, os.path.basename(STEPS)))
            steps.sendall(name_in_junit(item.nodeid).encode(errors="replace") + b"\0\0")
            steps.recv(4096)
    finally:
        os.close(folder)


def pytest_runtest_logreport(report: Any) -> None:
    # An attempt that a plugin retries has another outcome.
    action = {"passed": "pass", "failed": "fail", "skipped": "skip"}.get(report.outcome)
    if not EVENTS or not action or (action == "pass" and report.when != "call"):
        return
    crash = getattr(report.longrepr, "reprcrash", None)
    texts = [crash and crash.message, report.longreprtext, *(text for _, text in report.sections)]
    events = [{"Action": "run"},
              {"Action": "output", "Output": "\n".join(filter(None, texts))},
              {"Action": action, "Elapsed": report.duration}]
    with open(EVENTS, "a", encoding="utf-8", errors="replace") as file:
        for event in events:
            event["Test"] = name_in_junit(report.nodeid)
            print(json.dumps(event, ensure_ascii=False), file=file)
