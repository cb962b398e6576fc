# SPDX-License-Identifier: Apache-2.0
name: kvlab
description: a solution of the key-value lab of MIT 6.824 or 6.5840, with its Raft and its clerk
speaks: maelstrom
package: golang-go
# The switches that solutions commonly read.
inherits: ["*DEBUG*", "*VERBOSE*", "*VARIANT*", "RAFT_*", "LAB_*"]
warns_about: [LOG, "LOG_*", "*_LOG", "*_LOGS", "TRACE*", GOMAXPROCS, GOGC, GODEBUG, GOTRACEBACK]
argument: the folder of your solution
build: [env, SQUALL_LAB=service, sh, "{here}/lab/build.sh"]
command: ["false"]  # the build replaces both
clerks: ["false"]
lockstep: true
texts: true
sessions: true
hears_losses: true
names_leader: false
disk_faults: false  # the lab's persister is atomic
operations: [read, put, append]
settings: [snapshot_threshold]
ignores: [all]
serves: [message_types, terms]
evidence: [roles, applied, sizes]
time_scale: 3  # the lab's own scenarios then keep their times
caveats:
  even_cluster: Each cluster of the grader has an odd size. If the failure needs an even number of servers, the grader cannot notice this bug.
  delay: The lab's network holds no request back for long. If the failure needs that, the grader may not notice this bug.
  reorder: The lab's network holds no request back for long. If the failure needs that, the grader may not notice this bug.
  hold: The lab's network holds no request back for long. If the failure needs that, the grader may not notice this bug.
  clog: The lab's network holds no request back for long. If the failure needs that, the grader may not notice this bug.
  bandwidth: The lab's network holds no request back for long. If the failure needs that, the grader may not notice this bug.
  duplicate: The lab's network never copies an RPC of Raft. If the failure needs that, the grader may not notice this bug.
  pause: The lab never pauses a server. If the failure needs that, the grader may not notice this bug.
  slow: The lab never slows a server down. If the failure needs that, the grader may not notice this bug.
  one_way_partition: The lab always cuts both directions of a link. If the failure needs a cut of one, the grader may not notice this bug.
  election_safety: This is stricter than the grader of this lab, which looks at no terms.
  state_machine_safety: This is stricter than the grader of this lab, which sees only what the clerks get.
  convergence: This is stricter than the grader, which does not ask that all servers agree in the end.
  no_livelock: This is stricter than the grader, which notices such a loop only if a clerk waits for it.
