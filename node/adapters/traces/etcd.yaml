# The events of go.etcd.io/raft with the build tag `with_tla`, each logged under the key `event`.
fields:
  event: event.name
  node: event.nid
  term: event.state.term
  role: event.role
  voted_for: event.state.vote
  commit_index: event.state.commit
  last_index: event.log
words:
  started: InitState
  leader: StateLeader
  other_roles: [StateFollower, StateCandidate, StatePreCandidate]
  nobody: "0"
