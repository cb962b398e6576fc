# The kind does not say what a refusal looks like, so those replies are indeterminate.
name: unclear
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
