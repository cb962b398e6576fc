# SPDX-License-Identifier: Apache-2.0
"""The reference node with one bug. The argument names its class."""
import sys

from raft import Raft, serve


class AcknowledgesEarly(Raft):
    """Acknowledges a write before it has replicated it."""

    def on_client(self, request):
        if self.role != "leader" or request["type"] != "write":
            return super().on_client(request)
        self.reply(request, type="write_ok", log_index=len(self.log))
        self.propose(request)


class TwoLeaders(Raft):
    """Takes its own vote for a quorum."""

    def count_vote(self, voter):
        self.votes.update(self.nodes)
        super().count_vote(voter)


class ForgetsItsLog(Raft):
    """Recovers term and vote, but no entries."""

    def recover(self):
        super().recover()
        del self.log[1:]


class ReadsOnFollowers(Raft):
    """Answers a read from its own store, however old that is."""

    def on_client(self, request):
        if request["type"] != "read":
            return super().on_client(request)
        self.reply(request, log_index=self.commit_index, **self.execute(request))


serve(globals()[sys.argv[1]])
