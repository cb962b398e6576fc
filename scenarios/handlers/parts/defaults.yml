# What the files of this folder share. Each has a `receiver`, a `sender` and a `third` node.
cluster: {nodes: 3}
variables:
  silence: 100  # the share of the old leader's heartbeats that the third node misses
  raft: [pre_vote, pre_vote_reply, request_vote, request_vote_reply, append_entries, append_entries_reply,
         install_snapshot, install_snapshot_reply, timeout_now]
