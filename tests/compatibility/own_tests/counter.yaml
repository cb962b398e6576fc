name: counter
speaks: ip
time_scale: 1
inherits: []
command: [/usr/bin/python3, -SB, "{here}/counter.py"]
environment: {FORGETS: "no", LEAKS: "no"}
ready: {port: 7000}
