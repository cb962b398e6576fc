# The kind states the whole wire, and what each reply to its client means.
name: mapped
speaks: ip
command: [/usr/bin/python3, -B, "{here}/transports/server.py", "{address}", "{peers:{address}}", lines, json, line]
ready: {port: 7002}
promises: {clocks: [rate]}
time_scale: 2
inherits: []
wire:
  port: 7001
  framing: lines
  encoding: json
  call_field: type
  ignore: [Gossip*]
  mapping:
    request_vote: {call: VoteRequest, term: body.term, log_index: body.last_log_index, log_term: body.last_log_term}
    request_vote_reply: {call: VoteReply, term: body.term, success: body.granted}
    append_entries:
      {call: AppendRequest, term: body.term, log_index: body.prev_index, log_term: body.prev_term,
       commit_index: body.leader_commit, entries: body.entries, entry_term: term, entry_content: command}
    append_entries_reply: {call: AppendReply, term: body.term, success: body.success}
client:
  port: 7002
  timeout: 5s
  value_encoding: hex
  ok: {$text: "OK *"}
  refused: {$text: not the leader}
  read: {line: "Get {key}", value: {$text: "OK *"}}
  write: {line: "Put {key} {value}"}
