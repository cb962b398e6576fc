# No new entry reminds the leader of `gone`, and it must still bring it up to date.
- include: comes_back.yml
- wait_for: {entry: {client: clerk, in: gone}, timeout: 10s}
