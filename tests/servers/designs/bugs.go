// SPDX-License-Identifier: Apache-2.0

package main

// BUG=forgets_vote,03 plants bugs, by name or by number. TRACE=1 logs the first time that each
// bug's branch is reached, whether or not the bug is planted.

import (
	"log"
	"os"
	"sync"
)

// Public Rafts have had these.
var (
	// A candidate that yields to the leader of its term forgets its vote.
	forgetsVote = newBug("01", "forgets_vote")
	// A candidate does not save its new term and its own vote.
	unsavedCampaign = newBug("03", "unsaved_campaign")
	// A late append cuts off what follows it.
	lateAppendTruncates = newBug("05", "late_append_truncates")
	// A follower acknowledges its last index, with a stale tail. It needs a match index.
	acksStaleTail = newBug("07", "acks_stale_tail")
	// A follower commits entries that it has not compared.
	commitsUnchecked = newBug("09", "commits_unchecked")
	// The leader counts its copy before it is durable. It needs parallel_fsync.
	countsUnsynced = newBug("11", "counts_unsynced")
	// A restart applies the whole log, committed or not.
	restartAppliesAll = newBug("13", "restart_applies_all")
	// A late snapshot rolls the values back.
	loadsLateSnapshot = newBug("15", "loads_late_snapshot")
	// After a failed transfer, the follower stays paused.
	snapshotNotRetried = newBug("17", "snapshot_not_retried")
	// A new leader reads before it has committed an entry of its term.
	readsBeforeCommit = newBug("19", "reads_before_commit")
	// A client gets the result of another leader's entry.
	waiterByIndex = newBug("21", "waiter_by_index")
	// A deposed leader refuses writes that may still commit.
	refusesOpenWrites = newBug("23", "refuses_open_writes")
)

// Each of these resembles a legal habit, or hides behind one.
var (
	// The followers get the keys of the entries, but not their values.
	noValues = newBug("25", "no_values")
	// After a restart, a candidate sends its true last index with a last term of 0.
	lostLastTerm = newBug("26", "lost_last_term")
	// The leader waits for nobody: it answers a write before its commit, and a read from its copy.
	earlyReply = newBug("27", "early_reply")
	// A voter does not compare the logs.
	ignoresLogs = newBug("28", "ignores_logs")
	// Appends to the log are not synced.
	noSync = newBug("29", "no_sync")
	// The leader takes a failed call, or an error, for an acknowledgement.
	failureIsAck = newBug("30", "failure_is_ack")
	// A write that has not committed in time gets the reply of one that has.
	timeoutIsSuccess = newBug("31", "timeout_is_success")
	// A node that knows no leader says that the key is missing.
	missingWithoutLeader = newBug("32", "missing_without_leader")
	// A new leader keeps the match indexes of its last term.
	keepsMatchIndex = newBug("33", "keeps_match_index")
	// A candidate whose log is all in its snapshot sends a last term of 0.
	lostSnapshotTerm = newBug("34", "lost_snapshot_term")
	// A follower does not compare the term of the previous entry.
	ignoresPrevTerm = newBug("35", "ignores_prev_term")
	// A follower accepts any heartbeat.
	specialHeartbeats = newBug("36", "special_heartbeats")
	// The term in the reply to a pre-vote is ignored.
	ignoresPreVoteTerm = newBug("37", "ignores_pre_vote_term")
	// The reply to an earlier round confirms a read.
	oldRoundConfirms = newBug("38", "old_round_confirms")
	// Nothing is ever written to the disk.
	noFiles = newBug("39", "no_files")
	// After a failed call, the leader drops what the follower has missed, and never backs up.
	skipsAhead = newBug("40", "skips_ahead")
	// A leader that has heard no quorum for some time commits alone.
	commitsAlone = newBug("41", "commits_alone")
	// A node that has had a leader never campaigns.
	noFailover = newBug("42", "no_failover")
	// A leader that hears no quorum stays, and no longer answers a status request.
	statusHangs = newBug("43", "status_hangs")
	// A candidate does not count its votes, once it has an entry.
	neverLeads = newBug("44", "never_leads")
)

// Each of these syncs something, and leaves a promise volatile. All but the last need a log without
// mmap and dsync.
var (
	// It syncs the log, and then writes.
	syncsFirst = newBug("45", "syncs_first")
	// It syncs a file that has not changed, in place of the log.
	syncsOtherFile = newBug("46", "syncs_other_file")
	// It syncs the log while the records are in its own buffer.
	noFlush = newBug("47", "no_flush")
	// It writes and syncs a counter in another file, in place of the log.
	syncsCounter = newBug("48", "syncs_counter")
	// It renames its term and vote into place, and does not sync the folder. It needs state_file.
	noFolderSync = newBug("49", "no_folder_sync")
)

// Each of these needs one combination of the suite's parts, or a stronger kind.
var (
	// An installed snapshot is merged into the old values. It needs KIND=deletes.
	restoreMerges = newBug("50", "restore_merges")
	// A restored node has lost the ids of the requests. It needs KIND=sessions.
	forgetsRequests = newBug("51", "forgets_requests")
	// A leader whose log is all in its snapshot sends nothing to a follower that lags.
	emptyLogSendsNothing = newBug("52", "empty_log_sends_nothing")
	// A snapshot above 4 MiB cannot be restored.
	smallSnapshots = newBug("53", "small_snapshots")
	// After a restart it appends to a log that may be in the page cache alone. It needs exit_on_error.
	trustsTheCache = newBug("54", "trusts_the_cache")
	// A damaged record ends its log, whatever follows.
	cutsAtDamage = newBug("55", "cuts_at_damage")
)

// Each of these needs a message that meets a state which it was not sent for.
var (
	// A leader counts an acknowledgement from one of its earlier terms.
	countsOldAck = newBug("56", "counts_old_ack")
	// A deposed leader goes on replicating when a reply arrives.
	repliesRevive = newBug("57", "replies_revive")
	// A snapshot of an older term replaces the values.
	obeysOldSnapshot = newBug("58", "obeys_old_snapshot")
	// A node refuses the writes whose entries it cuts off, although another node may commit them.
	refusesCutWrites = newBug("59", "refuses_cut_writes")
	// A new leader changes the members before it has committed an entry of its term.
	changesBeforeCommit = newBug("60", "changes_before_commit")
	// A restarted node votes at once, although its leader may hold a lease.
	restartEndsPromise = newBug("61", "restart_ends_promise")
	// The copies of learners count towards a commit.
	learnersCommit = newBug("62", "learners_commit")
	// A follower keeps its members when it installs a snapshot.
	installKeepsMembers = newBug("63", "install_keeps_members")
)

var tracing = os.Getenv("TRACE") == "1"

type bug struct {
	number, name string
	planted      bool
	reached      sync.Once
}

func newBug(number, name string) *bug {
	byNumber, byName := listed("BUG", number), listed("BUG", name)
	return &bug{number: number, name: name, planted: byNumber || byName}
}

// strikes is asked only where the wrong code would differ from the right code.
func (b *bug) strikes() bool {
	if tracing {
		b.reached.Do(func() { log.Printf("branch %s reached: %s", b.number, b.name) })
	}
	return b.planted
}
