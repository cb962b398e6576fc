# The lab's checkOneLeader(): it looks after about half a second, and gives up after about five. Two
# leaders in one term fail any run.
- sleep: {min: 450ms, max: 549ms}
- wait_for: {leader: one, timeout: 4500ms}
# Unlike the lab, this gives the followers some time. Otherwise a rival that is already a candidate
# could depose a correct leader before the next step. They need not follow: a solution's RPC to a
# node that was cut off may block for seven seconds.
- wait_for: {leader: stable, timeout: 1s, may_fail: true}
- wait_for: {leader: one, as: $as, timeout: 4500ms}
