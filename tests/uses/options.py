# SPDX-License-Identifier: Apache-2.0
"""All that a use can add to its command: flags, keys of the kind and of the scenario, and faults.

tables.py gives the names, and the values where a range or a default says enough. The rest is here:
which values are true of a system, and which make sense in a short run."""
import enum
import functools
import pathlib
from collections.abc import Callable
from typing import NamedTuple

import tables
from refusals import BEYOND
from use import SUBCOMMANDS, Project, put


class Effect(enum.Enum):
    NONE = "leaves the run as it is"
    UNRELATED = "changes the run, but hides no bug"
    WEAKER = "promises less"
    ANY = "may hide a bug"


NONE, UNRELATED, WEAKER, ANY = Effect


class Option(NamedTuple):
    values: Callable  # for a use without options. Empty if it does not apply
    write: Callable  # takes the project and the value
    effect: Effect


def always(*values):
    return lambda use: values


def where(applies, *values):
    return lambda use: values if applies(use) else ()


def of(*families):
    return lambda use: use.system.family in families


def is_server(use):
    return use.system.is_server


def has_client(use):
    return use.system.family == "designs" and not use.system.has("KIND", "no_client")


def speaks_http(use):
    return has_client(use) and use.system.has("CLIENT", "http")


def has_wire(use):
    return of("designs")(use) and not use.system.has("WIRE", "off")


def sends(*transports):
    return lambda use: has_wire(use) and use.system.words.get("PEERS", "lines") in transports


def keeps_state(use):
    return of("designs")(use) and not use.system.has("DESIGN", "no_disk")


NOT_DRAWN = {
    **dict.fromkeys(["--gdb", "--dlv", "--core"], "it needs a debugger"),
    "--race": "it needs a solution of the labs, and Go's race detector",
    "--port": "`serve` and `play` run until they are stopped",
    **dict.fromkeys(["--all", "--part"], "`squall test` runs this test"),
    "--end": "a test calls it, inside a run",
    "--list": "it runs nothing",
    "--as": "no system here writes another tool's trace",
    **dict.fromkeys(["request.grpc", "request.redis", "request.frame", "request.command",
                     "client.proto", "wire.proto", "wire.messages", "wire.protocol",
                     "wire.decoder", "wire.first_byte"], "no system here speaks that protocol"),
    **dict.fromkeys(["client.add_member", "client.remove_member", "request.unchanged",
                     "request.voters"], "no server here changes its members"),
    **dict.fromkeys(["clerks", "argument"], "only the kinds of the labs have it"),
}

# A fault may have n1 down as the test begins.
REACHES_A_NODE = ("bash -c 'until : </dev/tcp/n1/7001 || : </dev/tcp/n1/7101; do sleep 0.2; done; "
                  "sleep 3'")
# The flags of the commands that run something. Any other switch is drawn as it is.
FLAGS = {
    "--log-level": (NONE, always("debug", "off")),
    "--filter": (ANY, lambda use: [] if use.shipped else ["mine"]),
    "--tag": (ANY, where(lambda use: use.shipped, "election,replication,reads,crash,blackbox")),
    "--seed": (ANY, always(0, 2 ** 64 - 9)),
    "--seeds": (UNRELATED, always(2, 1)),
    "--repeat": (UNRELATED, always(1, 2)),
    "--resume": (UNRELATED, always(None)),
    "--until-fail": (ANY, lambda use: [None] * (use.command == "soak")),
    "--time-limit": (ANY, lambda use: ["25h" if use.command == "idle" else "10m", BEYOND]),
    "--jobs": (NONE, always(2, 256)),
    "--test": (ANY, where(of("designs"), REACHES_A_NODE, "true")),
    "--alias": (ANY, where(of("designs"), "db0=n1,db1=n2")),
    "--test-timeout": (ANY, where(of("designs"), "24h", "1ms", BEYOND)),
    "--log-network": (NONE, always("all", "capped")),
    "--pcap": (NONE, where(is_server, None)),
    "--known": (ANY, always("liveness.unavailable", "no_crash.crashed,linearizable.no_order")),
    "--known-panic": (ANY, always("out of range")),
    "--known-file": (ANY, always("known.txt")),
    "--out": (NONE, always("results", "the runs/of <today>")),
    "--keep": (NONE, always("always", "failed", "never")),
    "--fail-fast": (UNRELATED, always(None)),
    "--keep-going": (UNRELATED, always(None)),
    "--for": (ANY, always("10m")),
    "--grace": (ANY, always("10m")),
    "--shard": (ANY, always("1/1", "1/2")),
    "--without": (ANY, always("clog", "power_loss,partition")),
    "--disk-faults": (ANY, always("yes", "no")),
    "--workload": (ANY, lambda use: ["register", *["set,queue", "locks"] * of("toy")(use)]),
    "--nodes": (ANY, lambda use: [3, 5] if use.command == "verify" else ["3", "1", "2", "3,5"]),
    "--rate": (ANY, always(2, 300)),
    "--checks": (ANY, always("linearizable", "no_crash,liveness")),
    "--time-scale": (ANY, always(7)),
    "--fails-over": (UNRELATED, always(None)),
    "--start-date": (UNRELATED, always("1980-01-01", "2099-12-31")),
    "--length": (ANY, lambda use: ["3s", "1ms", *["1m"] * of("raft")(use)]),
    "--fault-interval": (ANY, always("300ms", "1s")),
    "--max-down": (ANY, always(1, 2, 101)),
    "--down-for": (ANY, always("1ms", "200ms..2s")),
    "--upgrade-from": (ANY, where(of("designs"), "older")),
    "--vary": (ANY, always(3)),
    "--guided": (ANY, always(None)),
    "--coverage": (NONE, always("coverage.json")),
    "--shrink-for": (UNRELATED, always("1ms", "300ms")),
    "--confirm": (UNRELATED, always(0)),
}
# Each use has these, or they come from the other options.
IMPLIED_FLAGS = {"--help", "--simulate", "--kind", "--verify", "--json", "--junit", "--markdown",
                 "--faults", "--set", "--no-shrink"}

# The commands that read a result, and the values of their flags.
LATER_FLAGS = {
    "logs": {"--node": ["n1", "n1.1"], "--event": ["step"], "--just": ["leader,fault"],
             "--ignore": ["client"], "--term": [1], "--client": ["c1"], "--grep": ["lead|kill"],
             "--level": ["debug", "error"], "--field": ["role=leader"], "--from": ["0", "20ms"],
             "--to": ["1h"], "--around": ["0.01"], "--context": [0, 3], "--tail": [1],
             "--why": ["outages", "leaders", "n1"], "--format": ["sqlite", "perfetto", "shiviz"]},
    "check": {},
    "report": {"--out": ["page.html"], "--around": ["1ms", "240h"]},
    "check-history": {"--model": ["kv"], "--initial": [""], "--budget": [1, 10 ** 6],
                      "--failed-cas": ["no-effect"], "--consistency": ["read-committed"],
                      "--memory": ["512MB"]},
    "debug": {"--at": ["1ms"], "--node": ["n1"], "--process": ["server"]},
    "merge": {"--coverage": ["merged.json"], "--known": ["liveness.unavailable"],
              "--known-panic": ["out of range"], "--known-file": ["known.txt"]},
    "confirm": {"--failed": ["5/5"], "--binary": ["older"]},
    "shrink": {"--jobs": [2], "--confirm": [0], "--out": ["shrunk"], "--keep": ["always", "never"]},
    "explain": {},
}


def reads(command, use):
    if command == "merge":
        return use.command == "soak"
    if command in ("debug", "confirm"):
        return of("designs")(use) and use.command == "run"
    return use.command in ("run", "idle", "suite", "soak")


def write_flag(flags, project, flag, value):
    flags[flag] = value
    if value == "known.txt":
        project.files[value] = b"# our tracker has these\nliveness.unavailable\npanic: index\n"
    if value == "older":  # another build of the same program
        project.files[value] = pathlib.Path(project.system.kind()["command"][0]).read_bytes() + b"1"
    if flag in ("--alias", "--test-timeout"):
        flags.setdefault("--test", REACHES_A_NODE)
    if flag == "--ignore-case":
        flags.setdefault("--grep", "LEAD")


def flag_options():
    runners = set(SUBCOMMANDS.values())
    names = {flag: kind for command in runners for flag, kind in tables.flags()[command].items()}
    for flag in sorted(names.keys() - IMPLIED_FLAGS - NOT_DRAWN.keys()):
        if flag not in FLAGS and names[flag]:
            continue  # the test of the tables asks for its values
        effect, values = FLAGS.get(flag, (NONE, always(None)))

        def of_command(use, flag=flag, values=values):
            return values(use) if flag in tables.flags()[SUBCOMMANDS[use.command]] else ()

        yield flag, Option(of_command, lambda project, value, flag=flag: write_flag(
            project.flags, project, flag, value), effect)
    for command, known in LATER_FLAGS.items():
        for flag, kind in tables.flags()[command].items():
            is_taken = flag in names and command in ("confirm", "debug") or flag == "--log-level"
            if flag in IMPLIED_FLAGS | NOT_DRAWN.keys() or is_taken or (kind and flag not in known):
                continue
            yield f"{command} {flag}", Option(
                where(functools.partial(reads, command), *known.get(flag, [None])),
                lambda project, value, command=command, flag=flag: write_flag(
                    project.later.setdefault(command, {}), project, flag, value),
                UNRELATED if command == "merge" else NONE)  # it adds a seed


def from_table(applies):
    """Any value of the key's row is true of the system."""
    return lambda use, key: key.values() if applies(use) else ()


def own(name):
    """Another key with the value of this one."""
    return lambda use, key: [use.system.kind()[name]] if of("designs")(use) else ()


def true_of(applies, *values):
    return lambda use, key: values if applies(use) else ()


def any_kind(use):
    return not of("raft")(use)


def starts_processes(use):
    return is_server(use) or of("program")(use)


def is_weakened(use):
    return use.system.is_correct and is_server(use)


def time_scales(use, key):
    """None leaves it to be measured. A smaller one would be a false statement."""
    stated = use.system.kind().get("time_scale") if is_server(use) else None
    if stated is None:
        return ()
    return key.values()[-1:] if use.command == "idle" else [stated - 0.5, stated + 1, None]


TRANSPORTS = {"lines": ("lines", "json"), "length_prefix": ("length_prefix", "json"),
              "gob_stream": ("stream", "gob"), "http": ("http", "json"), "gob": ("net_rpc", "gob")}


def transport(part):
    return lambda use, key: ([TRANSPORTS[use.system.words.get("PEERS", "lines")][part]]
                             if sends(*TRANSPORTS)(use) else ())


def has_plain_lines(use):
    return sends("lines")(use) and not {"envelope", "numbered"} & set(
        use.system.words.get("HABIT", "").split(","))


def starts_in_any_order(use):
    return is_server(use) and not use.system.has("SETUP", "joins")


def is_on_loopback(use):
    return has_client(use) and use.system.has("SETUP", "loopback")


def names_its_vote(use):
    return (sends("http")(use) and use.system.has("HABIT", "names_vote")
            and not use.system.has("HABIT", "numbered") and not use.system.has("HABIT", "reject"))


# A key that is neither here nor in a system's own kind is drawn with its default.
KEYS = {
    "name": (NONE, true_of(any_kind, "a <b>|*raft*")),
    "description": (NONE, true_of(any_kind, "the `best` & only")),
    "package": (NONE, true_of(any_kind, "bash", ["bash", "coreutils"])),
    "caveats": (NONE, true_of(any_kind, {"kill": "a slow start", "linearizable": "a <note>"})),
    "messages": (NONE, true_of(any_kind, "version 2")),
    "ignores": (UNRELATED, true_of(any_kind, ["all"])),
    "operations": (ANY, true_of(lambda use: has_client(use) or of("program")(use),
                                ["read", "put"])),
    "time_scale": (ANY, time_scales),
    "start_date": (UNRELATED, true_of(starts_processes, "1980-01-01", "2099-12-31T12:00:00Z")),
    "serves": (ANY, true_of(of("toy"), ["few_voters"])),
    "inherits": (NONE, true_of(starts_processes, ["NOBODY_SETS_*"])),
    "warns_about": (NONE, true_of(starts_processes, ["PATH"])),
    "sysmon_doze": (UNRELATED, from_table(is_server)),
    "version_command": (NONE, true_of(starts_processes, ["echo", "version 1.2.3"])),
    "stop_timeout": (UNRELATED, from_table(starts_processes)),
    "lockstep": (UNRELATED, from_table(of("program"))),
    "lockstep_command": (NONE, lambda use, key: ([use.system.kind()["command"]]
                                                 if of("program")(use) else ())),
    "names_leader": (ANY, from_table(of("program"))),
    "disk_faults": (ANY, from_table(of("program"))),
    "build": (NONE, true_of(of("program"), ["echo", "description: built"])),
    "files": (UNRELATED, true_of(is_server, {"node.conf": "{name} {members:{address}}"})),
    "private_dirs": (UNRELATED, true_of(is_server, ["/var/lib/mine"])),
    **{name: (UNRELATED, true_of(is_server, [["true"]]))
       for name in ("setup", "setup_of_first", "initiate", "setup_to_join")},
    **{name: (UNRELATED, true_of(is_server, ["true"]))
       for name in ("after_start", "formed", "final_check")},
    **{name: (UNRELATED, own("command")) for name in ("command_of_first", "bootstrap", "join")},
    "starts": (UNRELATED, true_of(starts_in_any_order, "together", "in_order", "joining")),
    "user": (UNRELATED, true_of(of("designs"), "nobody")),
    "left": (NONE, true_of(is_server, "has left the cluster")),
    "stop_removed": (ANY, from_table(is_server)),
    "actions": (ANY, true_of(of("designs"), {
        "note": {"command": ["true"], "target": "follower", "weight": 1000},
        "stop": {"signal": "SIGTERM", "stops": True, "weight": 0}})),
    "recoveries": (UNRELATED, true_of(of("designs"), {
        "again": {"setup": [["true"]], "flags": ["--address={address}"]}})),
    "forbidden": (UNRELATED, true_of(is_server, [{"text": "never printed"}], [
        {"assertion": "*", "explained_by": ["disk_error", "power_loss"]}])),
    "restart_on": (UNRELATED, true_of(is_server, [{"exit_code": 255, "text": "never printed"}])),
    "data_files": (ANY, true_of(keeps_state, ["*"])),
    "ready.timeout": (UNRELATED, true_of(is_server, "5s", "600s")),
    "ready.serves_within": (UNRELATED, true_of(is_server, "2m", "1h")),
    "wire.framing": (NONE, transport(0)),
    "wire.encoding": (NONE, transport(1)),
    "wire.prefix": (NONE, true_of(sends("length_prefix"), ["length32"])),
    "wire.length_counts": (NONE, true_of(sends("length_prefix"), "body")),
    "wire.call_field": (NONE, true_of(has_plain_lines, "type")),
    "wire.id_field": (NONE, true_of(has_plain_lines, "id")),
    "wire.mapping": (NONE, true_of(names_its_vote,
                                   {"request_vote_reply": {"success": "voted_for"}})),
    "wire.ignore": (NONE, true_of(has_wire, ["/metrics*"])),
    "wire.log_files": (NONE, true_of(lambda use: has_wire(use) and keeps_state(use), ["*"])),
    "wire.leases": (WEAKER, from_table(lambda use: has_wire(use) and is_weakened(use))),
    "wire.departs_from": (WEAKER, true_of(has_wire, ["conformance.up_to_date"])),
    "client.host": (NONE, true_of(is_on_loopback, "localhost")),
    "client.encoding": (NONE, true_of(has_client, "json")),
    "client.timeout": (ANY, true_of(has_client, "1s", "600s")),
    "client.headers": (UNRELATED, true_of(speaks_http, {"Authorization": "Bearer s3cr3t-t0k3n"})),
    "client.key_encoding": (UNRELATED, true_of(has_client, "hex")),
    "client.value_encoding": (UNRELATED, from_table(has_client)),
    "fixed.nodes": (UNRELATED, true_of(lambda use: is_server(use) and "nodes" not in (
        use.system.kind().get("fixed", {})), 3)),
    "fixed.max_value_size": (ANY, from_table(is_server)),
    "fixed.election_tick": (UNRELATED, from_table(is_server)),
    **{f"promises.{name}": (WEAKER, from_table(is_weakened))
       for name in ("stale", "writes", "isolation", "events", "deposed_within", "expiry_timer")},
    "promises.survives": (WEAKER, true_of(is_weakened, [], ["failover"])),
    "promises.available": (WEAKER, from_table(starts_processes)),
    "promises.recovers_within": (ANY, true_of(is_server, "6s", "1h")),
    "promises.by_default": (ANY, from_table(lambda use: of("toy")(use) and is_weakened(use))),
    "promises.clocks": (ANY, from_table(lambda use: of("designs")(use) and not use.system.has(
        "DESIGN", "lease"))),
    "promises.network": (ANY, true_of(is_server, [])),
    "promises.disk_model": (ANY, true_of(is_server, "linux")),
}


def write_key(project, name, value):
    put(project.kind, name, value)
    if value is None:
        del project.kind[name]


def as_processes(project, has_first):
    main = {name: project.kind.pop(name) for name in ("command", "command_of_first", "bootstrap")
            if name in project.kind}
    main = dict.fromkeys(["command_of_first", "bootstrap"] * has_first, main["command"]) | main
    main["ready"] = {"port": project.kind["ready"].pop("port")}
    if not project.kind["ready"]:
        del project.kind["ready"]
    project.kind["processes"] = {"server": main, "sidecar": {
        "command": ["sh", "-c", "echo up; exec sleep 9999999"], "ready": {"text": "up"}}}


def with_threshold_setting(project, _):
    del project.kind["fixed"]["snapshot_threshold"]
    project.kind["settings"] = ["snapshot_threshold"]
    project.kind["command"][1] = "--snapshot-threshold={snapshot_threshold}"


def with_thresholds(project, _):
    project.kind["environment"]["TRACE"] = "0"
    project.kind["thresholds"] = {"TRACE": [1, 2]}


def with_option(project, is_chosen):
    project.kind["options"] = {"UNUSED=yes": {"description": "with an option"}}
    project.after_colon += ["UNUSED=yes"] * is_chosen


def with_stated_replies(project, _):
    client = project.kind["client"]
    client["read"] |= {"port": client["port"], "value": "value", "ok": client["ok"],
                       "refused": client["refused"]}
    client["create"] = client["cas"]


def sends_lines_with_cas(use):
    return has_client(use) and not speaks_http(use) and not use.system.has("KIND", "no_cas")


def kind_options():
    known = tables.kind_keys()
    for name, key in known.items():
        is_nested = name.partition(".")[0] in ("process", "action", "recovery", "request")
        if name in KEYS:
            effect, values = KEYS[name]
        elif key.defaults() and not is_nested and name not in NOT_DRAWN:
            effect, values = NONE, stated_default(name)
        else:
            continue
        yield name, Option(functools.partial(values, key=key), functools.partial(
            lambda name, project, value: write_key(project, name, value), name), effect)
    yield "settings", Option(where(of("designs"), True), with_threshold_setting, ANY)
    yield "thresholds", Option(where(of("designs"), True), with_thresholds, UNRELATED)
    yield "options", Option(where(is_server, True, False), with_option, UNRELATED)
    yield "client.create", Option(where(sends_lines_with_cas, True),
                                  with_stated_replies, UNRELATED)
    yield "processes", Option(where(of("designs"), True, False), as_processes, UNRELATED)


def stated_default(name):
    is_of_program = name in {key.name for key in tables.keys("kinds", "a program")}

    def values(use, key):
        *above, last = name.split(".")
        tree = use.system.kind() if (of("program") if is_of_program else is_server)(use) else None
        for part in above:
            tree = tree and tree.get(part)
        return key.defaults() if tree is not None and last not in tree else ()
    return values


# The ends of these ranges cost minutes, or leave a correct Raft no time to elect a leader. Only an
# idle cluster gets them.
WORKING_VALUES = {
    "cluster.nodes": [3, 1, 2, 4, 5],
    "cluster.election_timeout": [{"min": f"{least}ms", "max": f"{2 * least}ms"}
                                 for least in (60, 1000, 5000)],
    "cluster.snapshot_threshold": [20, 0, 1],
    "cluster.heartbeat_interval": ["10ms", "40ms"],
    "workload.clients": [1, 30], "workload.rate": [0.5, 200], "workload.keys": [1, 100],
    "workload.value_size": [0, 3000],
    "workload.request_timeout": ["50ms", "1h"], "workload.give_up_after": ["100ms", "1m"],
    "time_scale": [1, 2], "scaled_by": [], "seed": [], "version": [], "time_limit": ["10m"],
}


def scenario_options():
    for prefix, section in ("", "the scenario"), ("cluster.", "cluster"), ("workload.", "workload"):
        for key in tables.keys("scenario-keys", section):
            path = prefix + key.name

            def values(use, path=path, key=key):
                if use.command in ("suite", "verify") or use.system.has_scenario:
                    return ()
                if use.command == "soak" and (is_server(use) and path.startswith("cluster.")):
                    return ()
                if path == "promises" and not (use.system.is_correct and not is_server(use)):
                    return ()
                is_idle = use.command == "idle" and WORKING_VALUES.get(path, True)
                return key.values() if is_idle else WORKING_VALUES.get(path, key.values())

            yield f"scenario {path}", Option(values, functools.partial(
                lambda path, project, value: project.set(path, value), path), ANY)


def is_short(fault):
    """A run waits for these times, and simulates each hour of them."""
    return not any(fault.get(key, "").endswith("h") for key in ("restart_after", "interval"))


def is_survived(fault):
    """No server here finds a peer at another address."""
    return fault.get("address", "same") == "same"


def fault_options():
    def values(steps, use):
        """A soak takes only the name."""
        if use.command not in ("run", "soak") or use.system.has_scenario:
            return ()
        return steps[:1] if use.command == "soak" else [
            step for step in steps if is_short(step) and is_survived(step)]

    for name, steps in tables.faults().items():
        yield f"fault {name}", Option(functools.partial(values, steps),
                                      lambda project, step: project.faults.append(step), ANY)


def extend(project, base):
    project.grammar = {"grammar": "mine", "extends": base}


def compare(project, values):
    project.flags["--set"] = values


def comparisons(use):
    if use.command not in ("run", "suite") or use.shipped:
        return ()
    return ["deliver_stale=false,true", *["cluster.nodes=3,5"] * (not is_server(use))]


def grammars(use):
    """Those that the reference recommends for the kind."""
    by_family = {"raft": ["default", "gentle", "brutal"], "library": ["default", "gentle"],
                 "program": ["programs", "blackbox"]}
    return by_family.get(use.system.family, ["servers"]) if use.command == "soak" else ()


@functools.cache
def options():
    """By name, in the order in which they are written."""
    return dict([
        *flag_options(), *kind_options(), *scenario_options(), *fault_options(),
        ("grammar", Option(grammars, extend, ANY)),
        ("comparison", Option(comparisons, compare, UNRELATED))])


def project_of(use):
    project = Project(use)
    for name, option in options().items():
        if name in use.options:
            option.write(project, use.options[name])
    return project
