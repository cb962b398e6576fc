# What all black-box scenarios share. They expect nothing of roles or logs, so they apply to any kind:
# the checks judge the clients' history. Where a kind reports no roles, `leader` is a guess.
needs: [time_scale]
cluster: {nodes: 3}
workload:
  clients: 8
  rate: 100
  keys: 4
  reads_from: any  # a follower may refuse a read, pass it on, or serve it
  request_timeout: 200ms
  give_up_after: 1s
