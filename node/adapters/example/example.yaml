name: example
speaks: ip
command: [/usr/bin/python3, -B, "{here}/example_server.py", "{address}", "{peers:{address}}"]
ready: {port: 7000}
wire: {port: 7000, proto: example.proto}
promises: {clocks: [rate]}
client:
  port: 7000
  read: {grpc: Get, body: {key: "{key}"}}
  write: {grpc: Put, body: {key: "{key}", value: "{value}"}}
  cas: {grpc: Swap, body: {key: "{key}", expected: "{from}", value: "{to}"}, mismatch: {error: mismatch}}
  refused: {error: not the leader}
time_scale: 2
inherits: []
package: [python3, python3-grpcio, python3-protobuf, protobuf-compiler]
description: a small Raft with gRPC, in Python. BUG=longer_log_wins plants a bug
