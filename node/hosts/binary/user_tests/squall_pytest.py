# SPDX-License-Identifier: Apache-2.0
"""A plugin for pytest that reports each result at once, as an event of `go test -json`.

pytest writes its own report only at its end, which a test that hangs would prevent."""
import json
import os
from typing import Any

# A pytest that a test starts is not the suite, and xdist's workers report to their controller.
EVENTS = os.environ.pop("SQUALL_PYTEST_EVENTS", "")


def name_in_junit(node_id: str) -> str:
    address, bracket, parameters = node_id.partition("[")
    path, *names = address.split("::")
    module = path[:-3] if path.endswith(".py") else path
    return ".".join([module.replace("/", "."), *names]) + bracket + parameters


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
