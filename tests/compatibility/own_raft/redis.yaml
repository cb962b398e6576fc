# The defaults of Redis say what is written, and what is missing.
name: redis
speaks: ip
command: [/usr/bin/python3, -B, "{here}/transports/server.py", "{address}", "{peers:{address}}", http, json, redis]
ready: {port: 7002}
promises: {clocks: [rate]}
time_scale: 2
inherits: []
wire: {port: 7001}
client:
  port: 7002
  read: {redis: [GET, "{key}"]}
  write: {redis: [SET, "{key}", "{value}"]}
  refused: {$text: not the leader}
