# The survey finds the wire, and the client has no `ok`.
name: http
speaks: ip
command: [/usr/bin/python3, -B, "{here}/transports/server.py", "{address}", "{peers:{address}}", net_rpc, gob, http]
ready: {port: 7002}
promises: {clocks: [rate]}
time_scale: 2
inherits: []
wire: {port: 7001}
client:
  port: 7002
  read: {http: "GET /{key}"}
  write: {http: "PUT /{key}", body: "{value}"}
  refused: {error: not the leader}
