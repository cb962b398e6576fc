# SPDX-License-Identifier: Apache-2.0
"""The toy with PEERS=names, and the bugs that need a new address or a failed lookup."""
import os
import socket
import threading
import time

from node import Node

LOOKUP_INTERVAL = 0.3


class ByName(Node):
    """A thread for each peer looks up its name. A failed lookup keeps the last address."""

    def __init__(self, name, ledger, peers):
        super().__init__(name, ledger, peers)
        self.names, self.addresses = peers, {}
        for peer in peers:
            threading.Thread(target=self.keep_resolving, args=[peer], daemon=True).start()

    def keep_resolving(self, peer):
        while self.resolve(peer):
            time.sleep(LOOKUP_INTERVAL)

    def resolve(self, peer):
        """Returns whether to look again."""
        try:
            self.addresses[peer] = socket.gethostbyname(peer)
        except socket.gaierror as error:
            return self.on_failed_lookup(peer, error)
        return True

    def on_failed_lookup(self, peer, error):
        return True

    def tick(self):
        self.peers = list(self.addresses.values())
        super().tick()


class CachesAddress(ByName):
    def resolve(self, peer):
        return super().resolve(peer) and peer not in self.addresses


class CachesMissingName(ByName):
    def on_failed_lookup(self, peer, error):
        if error.errno != socket.EAI_NONAME:
            return True
        self.addresses.pop(peer, None)
        return False


class DiesOfLookup(ByName):
    def on_failed_lookup(self, peer, error):
        os._exit(1)


class BlocksOnLookup(ByName):
    def tick(self):
        self.resolve(self.names[0])
        super().tick()
