# Each kind of member answers a read, in each size of quorum, at a moment when its own state is old.
# Fails with: sole_voter_ignores_reads, in one_voter-learner-up_to_date
version: 1
name: readers
description: The member answers with the latest write.
tags: [reads, combination]
needs: [reads]
cluster: {nodes: 3, voters: [n1], reads: read_index}
parts:
  voters:
    one_voter: {}
    two_voters:
      cluster: {voters: [n1, n2]}
  reader:
    learner:
      steps: [add: {nodes: n3, as: learner}]
    new_voter:
      steps: [add: n3]
  state:
    up_to_date: {}
    lagging:
      steps:
        - {fault: hold, dst: n3, messages: [append_entries], entries: some, duration: 200ms}
    restarted:
      steps:
        - {fault: kill, target: n3}
        - restart: n3
steps:
  - wait_for: {leader: one}
  - $reader
  - put: {key: x, value: old}
  - $state
  - put: {key: x, value: new}
  - get: {key: x, at: n3, timeout: 3s}
