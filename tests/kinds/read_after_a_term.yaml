# With this seed, a node serves a read around a change of term. A read is no transition of
# Figure 2, so the check `conformance` must not judge it as one.
version: 1
name: read after a term
seed: 161
cluster: {nodes: 5, kind: squall-raft}
workload: {clients: 10, rate: 4, keys: 1}
steps:
  - {fault: delay, kind: reply, latency: 30ms, distribution: exponential, may_not_match: true}
  - transfer: {to: follower, timeout: 300ms, may_fail: true}
