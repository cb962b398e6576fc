# No follower accepts the entry after a client's write.
version: 1
name: id for index
steps:
  - put: {key: x, times: 3}
