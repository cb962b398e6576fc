# SPDX-License-Identifier: Apache-2.0
"""The YAML files of kinds, and the scenarios that they allow."""
from kit import HARNESS_ERROR, PASS, USAGE, Case


class Files(Case):
    def plain(self, **keys):
        return self.kind(speaks="maelstrom", command=["true"], **keys)

    def test_the_shipped_kinds_are_listed(self):
        self.squall(PASS, "kinds", says="file /.*example.yaml .*libraft: .* pysyncobj: .* "
                                        "squall-node: .* squall-raft: ")

    def test_a_misspelled_kind_gets_a_suggestion(self):
        self.squall(USAGE, "validate", self.scenario("libraf"), says="s.yaml:3:17: .*'libraft'")

    def test_an_error_in_a_kind_names_its_place(self):
        self.write("k.yaml", "name: k\nspeaks: log\nlibrary: k.so\nsettings: [prevote]\n")
        self.squall(USAGE, "validate", self.scenario("k.yaml"), says="k.yaml:4:12: .*'pre_vote'")
        self.squall(USAGE, "kinds", self.kind(speaks="log"), says="needs 'library'")

    def test_a_misspelled_protocol_is_the_only_error(self):
        self.write("k.yaml", "name: k\nspeaks: IP\ncommand: [db]\nevidence: [replicas]\n")
        self.squall(USAGE, "validate", "k.yaml", says=r"^k.yaml:2:9: .*did you mean 'ip'\?\s*$")

    def test_whatever_a_kind_lacks_is_refused_at_its_place(self):
        file = self.scenario(self.plain(), "{fault: kill, target: old_leader}, remove: n3",
                             "workload: {mix: {append: 1}}", "pre_vote: false")
        self.squall(USAGE, "validate", file,
                    says="3:28: 'pre_vote'.*4:23: 'target: old_leader'.* reports no roles.*"
                         "4:44: 'remove'.*5:18: 'append'")

    def test_ls_fails_if_it_can_read_no_scenario(self):
        self.write("broken.yaml", "version: 1\n")
        self.squall(USAGE, "ls", ".", says="invalid")
        self.scenario("squall-node")
        self.squall(PASS, "ls", ".", says="2 scenarios")

    def test_an_ignored_setting_is_named(self):
        kind = self.kind(speaks="log", library="builtin", ignores=["max_in_flight"])
        self.squall(PASS, "run", "--simulate", self.scenario(kind, cluster="max_in_flight: 3"),
                    says="ignores max_in_flight")
        self.squall(PASS, "validate", "runs/latest/scenario.yaml")

    def test_kinds_with_different_messages_do_not_mix(self):
        file = self.scenario("squall-node", cluster="node_settings: {n3: {kind: libraft}}")
        self.squall(USAGE, "validate", file, says="cannot talk to each other")

    def test_a_node_with_its_own_sockets_does_not_run_in_the_simulator(self):
        kind = self.kind(speaks="squall", command=["true"])
        self.squall(HARNESS_ERROR, "run", "--simulate", self.scenario(kind),
                    says="sockets of its own")
