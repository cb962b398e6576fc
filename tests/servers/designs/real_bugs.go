// SPDX-License-Identifier: Apache-2.0

package main

// Imitations of the bugs in tests/real_bugs. planted.tsv there has the source of each.
var (
	// A segment keeps the first entry that was overwritten, and a restart reads that copy.
	keepsOverwritten = newBug("101", "keeps_overwritten")
	// The leader sends the request's id of the previous entry in place of its index.
	idForIndex = newBug("102", "id_for_index")
	// Half of an even number of voters commit an entry.
	halfCommits = newBug("103", "half_commits")
	// A granted pre-vote counts as word from a leader.
	preVoteResetsTimer = newBug("104", "pre_vote_resets_timer")
	// A follower deletes the entries that it gets again, and all after them.
	rewritesHeldEntries = newBug("105", "rewrites_held_entries")
	// The leader tests only its last entry for a quorum.
	commitsOnlyLast = newBug("106", "commits_only_last")
	// A node refuses pre-votes for as long as its term has had a leader.
	neverForgetsLeader = newBug("107", "never_forgets_leader")
	// The only voter answers a write before it saves it.
	soleVoterAnswersFirst = newBug("108", "sole_voter_answers_first")
	// The leader crashes if a new node catches up while another change is open.
	promotionAsserts = newBug("109", "promotion_asserts")
	// After a snapshot has broken off, a follower takes no other.
	installNeverEnds = newBug("110", "install_never_ends")
	// A node does not tell its term to a leader or a pre-candidate of a lower one.
	dropsLowerTerms = newBug("111", "drops_lower_terms")
	// A heartbeat deletes the entries after its previous index.
	heartbeatTruncates = newBug("112", "heartbeat_truncates")
	// A relayed request that could not be sent keeps its place among those that await replies.
	unsentKeepsPlace = newBug("113", "unsent_keeps_place")
	// A follower crashes if it truncates while no entry after its snapshot is durable.
	truncationAsserts = newBug("114", "truncation_asserts")
	// The removed leader of two voters stays, and answers reads by itself.
	removedLeaderReads = newBug("115", "removed_leader_reads")
	// The leader does not count the copies again when the quorum shrinks.
	noRecountAfterRemoval = newBug("116", "no_recount_after_removal")
	// A restarted node has its state, but no snapshot to send until it takes the next.
	noSnapshotAfterRestart = newBug("117", "no_snapshot_after_restart")
	// A new leader drops the reads that come before its first commit.
	dropsEarlyReads = newBug("118", "drops_early_reads")
	// The commit index is saved ahead of the log. A node that restarts so never applies again.
	commitAheadOfLog = newBug("119", "commit_ahead_of_log")
	// A follower crashes if a snapshot conflicts with its log, and that has two open changes.
	dropsCommittedMembers = newBug("120", "drops_committed_members")
	// A new leader begins with a copy of the members that it knows to be committed.
	undoesOpenChange = newBug("121", "undoes_open_change")
	// The length of a relayed request has only 16 bits.
	shortRelayLength = newBug("122", "short_relay_length")
	// A relay uses a connection again on which a read has timed out.
	poolsLateLine = newBug("123", "pools_late_line")
	// A voter whose log is all in its snapshot takes its last term to be 0.
	voterLosesSnapshotTerm = newBug("124", "voter_loses_snapshot_term")
)
