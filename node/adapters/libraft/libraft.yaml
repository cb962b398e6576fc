name: libraft
description: Canonical's C Raft 0.15, the Raft of dqlite
speaks: log
library: libraft_kind.so
package: libraft-dev
# libraft draws its election timeout between the minimum and twice the minimum.
settings: [election_timeout, heartbeat_interval, pre_vote, noop_on_election, snapshot_threshold, trailing_entries,
           max_sessions]
ignores: [max_append_entries, max_append_bytes, max_in_flight, max_in_flight_bytes]
serves: [transfer, message_types, log_indexes]
evidence: [roles, applied, commits]
