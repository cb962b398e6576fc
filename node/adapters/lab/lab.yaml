# SPDX-License-Identifier: Apache-2.0
name: lab
description: a solution of the Raft lab of MIT 6.824 or 6.5840, unchanged
speaks: maelstrom
package: golang-go
# The switches that solutions commonly read.
inherits: ["*DEBUG*", "*VERBOSE*", "*VARIANT*", "RAFT_*", "LAB_*"]
warns_about: [LOG, "LOG_*", "*_LOG", "*_LOGS", "TRACE*", GOMAXPROCS, GOGC, GODEBUG, GOTRACEBACK]
argument: the folder of your solution
build: [sh, "{here}/lab/build.sh"]
command: ["false"]  # the build replaces it
lockstep: true
texts: true
sessions: true
hears_losses: true
names_leader: false
disk_faults: false  # the lab's persister is atomic
settings: [snapshot_threshold]
ignores: [all]
serves: [message_types, log_indexes, terms]
evidence: [roles, applied, sizes]
time_scale: 3  # the lab's own scenarios then keep their times
caveats:
  even_cluster: >-
    Each cluster of the grader has an odd size. If the failure needs an even number of servers, the
    grader cannot notice this bug.
  delay: >-
    The lab's network delays a request by less than 27 ms, but Raft must survive any delay. If the
    failure needs a longer one, the grader may not notice this bug.
  reorder: >-
    The lab's network reorders requests only within 27 ms, but Raft must survive any order. If the
    failure needs more, the grader may not notice this bug.
  hold: >-
    The lab's network never holds a request back for long, but Raft must survive that. If the
    failure needs it, the grader may not notice this bug.
  duplicate: >-
    The lab's network never delivers a request twice, but Raft must survive that. If the failure
    needs it, the grader may not notice this bug.
  pause: >-
    The lab never pauses a server, but Raft must survive that. If the failure needs it, the grader
    may not notice this bug.
  slow: >-
    The lab never slows a server down, but Raft must survive that. If the failure needs it, the
    grader may not notice this bug.
  bandwidth: >-
    The lab's network has no limit of bandwidth. If the failure needs one, the grader may not notice
    this bug.
  clog: >-
    The lab's network never holds a request back for long, but Raft must survive that. If the
    failure needs it, the grader may not notice this bug.
  one_way_partition: >-
    The lab always cuts both directions of a link, but Raft must survive a cut of one. If the
    failure needs that, the grader may not notice this bug.
  election_safety: >-
    This is stricter than the grader, which looks at terms and leaders only now and then. Raft must
    keep this rule at all times.
  convergence: >-
    This is stricter than the grader, which does not end each test with all servers connected and
    in agreement. Raft must be able to get there.
  no_livelock: >-
    This is stricter than the grader, which notices such a loop only if it prevents an agreement.
  state_machine_safety: >-
    This can be stricter than the grader, which has the same rule but other timings in each run.
  expectations: >-
    This can be stricter than the grader, which has other timings in each run. Add --repeat 20 to
    `squall run` to see how often it fails.
