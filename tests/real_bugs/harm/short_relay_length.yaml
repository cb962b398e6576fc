# A write of 70 KB never succeeds through a follower.
version: 1
name: short relay length
steps:
  - elect: n1
  - put: {key: y, at: n2}
  - put: {key: x, value_size: 70000, at: n2, may_fail: true}
  - expect: {operation: {is: ok}}
