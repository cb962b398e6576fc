# The lab's checkOneLeader(): it looks after about half a second, and gives up after about five. Two
# leaders in one term fail any run. Unlike the lab, this also waits for the followers. Otherwise a
# rival that is already a candidate could depose a correct leader before the next step.
- sleep: {min: 450ms, max: 549ms}
- wait_for: {leader: stable, as: $as, timeout: 4500ms}
