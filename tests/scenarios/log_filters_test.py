# SPDX-License-Identifier: Apache-2.0
"""The filters of `squall logs` on drawn runs, beside a plain selection from all their events."""
import random

from daily import Daily
from kit import PASS

NODES = ["n1", "n2", "n3"]
TOPICS = ["fault", "leader", "vote", "term", "client"]


def drawn_step(draw):
    target = draw.choice(["leader", *NODES])
    fault = draw.choice([f"kill, target: {target}, restart_after: 400ms",
                         f"pause, target: {target}, duration: 500ms",
                         f"partition, isolate: {target}, duration: 600ms",
                         f"loss, percent: 50, src: n1, dst: {draw.choice(NODES[1:])}, "
                         "duration: 300ms, may_not_match: true"])
    return f"{{wait_for: {{leader: stable}}}}, {{fault: {fault}}}, {{sleep: 700ms}}"


def with_subjects(events):
    """Adds the nodes that each event concerns, and whether it is a fault that strikes a leader."""
    hit, leaders = {}, set()
    for event in events:
        name = event["event"]
        if name == "fault_started":
            hit[event["id"]] = {*event["targets"], *event.get("src", []), *event.get("dst", []),
                                *(end for link in event.get("links", []) for end in link)}
        nodes = hit[event["id"]] if name.startswith("fault_") else {event.get("node")}
        struck = set(event.get("targets") or nodes) if name != "fault_ended" else set()
        yield event, nodes, event["topic"] == "fault" and bool(struck & leaders)
        if event.get("role") == "leader":
            leaders |= nodes
        elif "role" in event or name == "node_killed":
            leaders -= nodes


class Filters(Daily):
    def logs(self, *words):
        lines = self.events("logs", *words)
        return [{**line["evidence"], "topic": line["topic"]} for line in lines]

    def test_they_compose(self):
        for seed in range(3):
            draw = random.Random(seed)
            self.write("s.yaml", "version: 1\nname: s\nworkload: {rate: 5}\nsteps: ["
                       + ", ".join(drawn_step(draw) for _ in range(4)) + "]")
            self.squall(PASS, "run", "--simulate", "--seed", seed, "s.yaml")
            events = list(with_subjects(self.logs()))
            for _ in range(12):
                topics = draw.sample(TOPICS, draw.randint(1, 2))
                nodes = set(draw.sample(NODES, draw.randint(0, 2)))
                words = ["--just", ",".join(topics), *(f"--node={node}" for node in nodes)]
                wanted = [event for event, subjects, strikes_leader in events
                          if (event["topic"] in topics or ("leader" in topics and strikes_leader))
                          and (not nodes or nodes & subjects)]
                self.assertEqual(self.logs(*words), wanted, (seed, words))

    def test_a_leader_is_seen_to_lose_its_role(self):
        self.write("s.yaml", "version: 1\nname: s\n"
                             "steps: [{elect: n3}, {fault: partition, isolate: n3}, {sleep: 1s}]")
        self.squall(PASS, "run", "--simulate", "s.yaml")
        shown = self.logs("--node", "n3", "--just", "leader")
        self.assertEqual([event.get("fault") or event.get("from_role") for event in shown][-2:],
                         ["partition", "leader"])
