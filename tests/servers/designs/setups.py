# SPDX-License-Identifier: Apache-2.0
"""Builds the server, draws its switches, and writes the kind file that its author would write.

A setup is a text such as 'DESIGN=pipeline,mmap PEERS=gob CLIENT=http'. switches.go, cluster.go and
bugs.go have the variables of the server. Three more are the author's:

  CLIENT    lines or http: the protocol that the kind's client uses. With FEATURE=members, the kind
            has the server's driver instead
  SNAPSHOT  the entries between two snapshots
  KIND      no_status, no_cas, no_refused: the client leaves that out. states_missing: it repeats
            the default of `missing`. no_client: the author has only elections so far.
            deletes, sessions: the kind says that the server has those
"""
import fcntl
import json
import os
import pathlib
import random
import subprocess
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILT = pathlib.Path(os.environ.get("SQUALL_BUILD", ROOT / "build")).resolve() / "tests/designs"

# How often each switch is drawn. Those that hide others, or skip many scenarios, are rare.
DESIGNS = {
    **dict.fromkeys(["no_noop", "heartbeat_rpc", "pipeline", "parallel_fsync", "group_commit",
                     "one_entry", "slow_backup", "pre_vote", "check_quorum", "forward", "redirect",
                     "state_file", "dsync", "mmap", "chunks", "exit_on_error", "save_commit",
                     "lazy_term", "cut_on_mismatch", "commit_in_vote", "recovers_temp",
                     "votes_leader"], 0.3),
    **dict.fromkeys(["lease", "sticky", "backoff", "slow_timers", "lazy_sync"], 0.15),
    "no_disk": 0.05}
HABITS = {**dict.fromkeys(["warm_up", "reject", "maps", "no_match_index"], 0.3),
          "upgrade": 0.3, "head": 0.3, "json_errors": 0.5, "zeros": 0.5, "short_deadline": 0.08,
          "envelope": 0.5, "odd_names": 0.2, "numbered": 0.2, "names_vote": 0.2,
          "byte_lists": 0.1}
KIND_HABITS = {"no_status": 0.4, "no_cas": 0.3, "no_refused": 0.5, "states_missing": 0.3,
               "deletes": 0.5, "sessions": 0.3}
PEERS = ["lines", "length_prefix", "gob_stream", "one_shot", "http", "http_query", "gob", "jsonrpc",
         "posts"]
BATCHES = ["lines", "list", "envelope"]
REPLY_STYLES = {"LATE": ["504", "202", "uncommitted", "text", "copies", "xml"],
                "NO_LEADER": ["503", "404", "one_error"],
                "VALUE": ["field", "string", "text", "keyed", "counted"]}
ADDRESSES = ["", "", "", "loopback", "loopback,from_zero", "names", "names,from_zero"]
# A chroot gives a node no host names.
if " / " not in pathlib.Path("/proc/self/mounts").read_text():
    ADDRESSES = [one.replace("names", "loopback") for one in ADDRESSES]
AUTHORS_VARIABLES = ("CLIENT", "SNAPSHOT", "KIND")


def server() -> pathlib.Path:
    """Builds it unless that is done. Tests that run side by side wait for one build."""
    program = BUILT / "server"
    BUILT.mkdir(parents=True, exist_ok=True)
    with open(BUILT / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        changed = max(file.stat().st_mtime for file in HERE.glob("*.go"))
        if not program.exists() or program.stat().st_mtime < changed:
            subprocess.run(["go", "build", "-buildvcs=false", "-o", BUILT / "new"],
                           cwd=HERE, check=True,
                           env={"HOME": str(pathlib.Path.home()), **os.environ, "CGO_ENABLED": "0"})
            (BUILT / "new").replace(program)  # a run may be using the old one
    return program


def draw(dice: random.Random) -> str:
    def some(chances: dict[str, float]) -> list[str]:
        return [name for name, chance in chances.items() if dice.random() < chance]

    design, habits, kind = some(DESIGNS), some(HABITS), some(KIND_HABITS)
    words = {"PEERS": dice.choice(PEERS), "CLIENT": dice.choice(["lines", "http", "http"]),
             "SNAPSHOT": dice.choice(["20", "50", "100"])}
    if words["PEERS"] == "posts":
        words["BATCH"] = dice.choice(BATCHES)
    if words["CLIENT"] == "http":
        words |= {name: dice.choice(styles) for name, styles in REPLY_STYLES.items()}
    # Where most nodes refuse most requests, an author soon learns to say so.
    if "no_refused" in kind and not {"forward", "redirect"} & set(design):
        kind.remove("no_refused")
    words |= {"DESIGN": ",".join(design), "HABIT": ",".join(habits), "KIND": ",".join(kind)}
    words["SETUP"] = ",".join(filter(None, [dice.choice(ADDRESSES),
                                            *some({"joins": 0.1, "local_reads": 0.1})]))
    return " ".join(f"{name}={value}" for name, value in words.items() if value)


def client_in_lines() -> dict[str, Any]:
    return {
        "port": 7001, "ok": {"status": "ok"},
        "refused": [{"status": "not_leader"}, {"status": "moved"}],
        "read": {"line": {"op": "get", "key": "{key}"}, "missing": {"status": "missing"}},
        "write": {"line": {"op": "put", "key": "{key}", "value": "{value}"}},
        "cas": {"line": {"op": "cas", "key": "{key}", "expected": "{from}", "value": "{to}"},
                "mismatch": {"status": "mismatch"}},
        "status": {"line": {"op": "status"}, "leader": "leader"}}


def client_in_http(habits: set[str]) -> dict[str, Any]:
    """It has no `ok`. Its author has seen the replies of a healthy cluster, and no others."""
    client: dict[str, Any] = {
        "port": 8000,
        "read": {"http": "GET /kv/{key}"},
        "write": {"http": "PUT /kv/{key}", "body": "{value}"},
        "cas": {"http": "POST /kv/{key}", "body": {"expected": "{from}", "value": "{to}"},
                "mismatch": {"$status": 409}},
        "status": {"http": "GET /status", "leader": "leader"}}
    if "no_refused" not in habits:
        client["refused"] = [{"error": "no leader"}, {"$status": 307}]
    if "states_missing" in habits:
        client["read"]["missing"] = {"$status": 404}
    return client


def with_state_machine(client: dict[str, Any], habits: set[str]) -> dict[str, Any]:
    """It leaves to the survey what the delete of a missing key answers."""
    if "deletes" in habits:
        client["delete"] = ({"http": "DELETE /kv/{key}"} if "http" in client["read"]
                            else {"line": {"op": "delete", "key": "{key}"}})
    if "sessions" in habits:
        for request in (client[name] for name in ("write", "cas", "delete") if name in client):
            if "http" in request:
                request["headers"] = {"Request-Id": "r{id}"}
            else:
                request["line"]["id"] = "r{id}"
    return client


def wire(peers: str, design: set[str], habits: set[str]) -> dict[str, Any]:
    """JSON that omits its zeros shows no outcome until a peer says no. Nobody can guess that field,
    so the author names it."""
    if ("reject" not in habits or {"zeros", "numbered"} & habits or "gob" in peers
            or peers == "jsonrpc"):
        return {"port": 7000}
    votes = (["request_vote_reply"] * ("names_vote" not in habits)
             + ["pre_vote_reply"] * ("pre_vote" in design))
    in_envelope = peers == "lines" and "envelope" in habits
    replies = {"request_vote_reply": "RequestVote", "pre_vote_reply": "PreVote",
               "append_entries_reply": "AppendEntries", "install_snapshot_reply": "InstallSnapshot"}

    def outcome(reply: str, flag: str) -> dict[str, str]:
        path = f"msg.{replies[reply]}Reply.{flag}" if in_envelope else flag
        return {"success": f"{path} == false"}

    return {"port": 7000,
            "mapping": {**{reply: outcome(reply, "denied") for reply in votes},
                        **{reply: outcome(reply, "reject")
                           for reply in ("append_entries_reply", "install_snapshot_reply")}}}


def with_setup(plain: dict[str, Any], setup: set[str]) -> dict[str, Any]:
    """The keys for the switches of cluster.go."""
    if setup & {"loopback", "names"}:
        plain["command"][-2:] = ["--number={number}"]
        plain["fixed"]["nodes"] = 5 if "five" in setup else 3
    if "loopback" in setup:
        own = {7000: "5005{number}", 7001: "710{number}", 8000: "800{number}"}
        plain["loopback"] = True
        for key in plain.keys() & {"ready", "wire", "client"}:
            plain[key]["port"] = own[plain[key]["port"]]
    if "names" in setup:
        plain["hosts"] = "raft-{number}.raft"
    if "from_zero" in setup:
        plain["names_from"] = 0
    if "joins" in setup:
        plain["starts"] = "joining"
    if "local_reads" in setup:
        plain["promises"]["stale"] = ["read"]
    return plain


def with_driver(plain: dict[str, Any], habits: set[str]) -> dict[str, Any]:
    """The keys for FEATURE=members."""
    del plain["client"]
    plain["wire"].setdefault("ignore", []).append("*imeout*ow*eply")
    return plain | {
        "driver": [str(server()), "driver"], "join": [*plain["command"], "--outsider"],
        "operations": ["read", "put", "cas"] + ["delete"] * ("deletes" in habits),
        "serves": ["members", "learners", "transfer"], "stop_removed": True, "ignores": ["all"],
        "evidence": ["leader", "terms", "replicas"]}


def kind(setup: str) -> dict[str, Any]:
    """Each of its statements is true of the server without its bugs."""
    words = dict(word.split("=") for word in setup.split())
    design, habits, kind_habits = (set(words.get(name, "").split(","))
                                   for name in ("DESIGN", "HABIT", "KIND"))
    threshold = int(words.get("SNAPSHOT", 50))
    client = client_in_http(kind_habits) if words.get("CLIENT") == "http" else client_in_lines()
    for request in ("status", "cas"):
        if f"no_{request}" in kind_habits:
            del client[request]
    if "states_missing" in kind_habits and words.get("NO_LEADER") == "404":
        # The status alone would be a false statement.
        client["read"]["missing"] = {"error": "no such key"}
    promises: dict[str, Any] = {}
    if "lease" not in design:
        promises["clocks"] = ["rate"]
    if design & {"check_quorum", "sticky", "lease"}:
        promises["leader_resigns"] = True
    if "backoff" in design:
        promises["recovers_within"] = "6s"
    if "no_disk" in design:
        promises["survives"] = ["failover"]
    plain = {
        "name": "designs", "speaks": "ip", "inherits": [],
        "command": [str(server()), f"--snapshot-threshold={threshold}", "--address={address}",
                    "--peers={peers:{address}}"],
        "environment": {name: words[name] for name in words if name not in AUTHORS_VARIABLES},
        "ready": {"port": 7001}, "wire": wire(words.get("PEERS", "lines"), design, habits),
        "client": with_state_machine(client, kind_habits), "sessions": "sessions" in kind_habits,
        "promises": promises, "persists": "no_disk" not in design,
        "fixed": {"snapshot_threshold": threshold, "pre_vote": "pre_vote" in design},
        "time_scale": 7 if "slow_timers" in design or "short_deadline" in habits else 1}
    if "members" in words.get("FEATURE", ""):
        plain = with_driver(plain, kind_habits)
    if "no_client" in kind_habits:
        del plain["client"]
    return with_setup(plain, set(words.get("SETUP", "").split(",")))


def write_kind(setup: str, file: pathlib.Path) -> pathlib.Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(f"# {setup}\n{json.dumps(kind(setup), indent=1)}\n")
    return file
