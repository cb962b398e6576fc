# The clients of the lab's GenericTest: each appends to a key of its own and reads it, and retries
# without end. `list_append` asserts that each read has all appends once and in order. The lab's
# network reports a lost request at once, hence the short timeout.
include: raft.yml
workload:
  type: list_append
  private_keys: true
  through_proxy: true
  request_timeout: 100ms
  give_up_after: 120s
