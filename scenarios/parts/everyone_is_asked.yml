# Any node may refuse the read, or pass it on. The history says which answers are right.
- for_each: up
  as: asked
  steps:
    - get: {client: asker, key: x, at: asked, retry: false, may_fail: true, timeout: 20ms}
