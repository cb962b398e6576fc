# The lab's checkOneLeader(): it looks after about half a second, and gives up after about five. Two
# leaders in one term fail any run.
- sleep: {min: 450ms, max: 549ms}
- wait_for: {leader: one, as: $as, timeout: 4500ms}
