name: store
speaks: ip
command: [server, "{address}", "{member_args:{address}}"]  # CMake puts its target in place of `server`
ready: {port: 7000}
persists: true
time_scale: 1
client:
  ok: {status: ok}
  refused: {status: not_leader}
  read: {line: "get {key}", missing: {status: missing}}
  write: {line: "put {key} {value}"}
  status: {line: status, leader: leader}
