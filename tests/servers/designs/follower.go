// SPDX-License-Identifier: Apache-2.0

package main

// What a follower does with its leader's entries and snapshots.

import (
	"log"
)

func (n *Node) onAppend(m Message) Message {
	if len(m.Entries) == 0 && n.termAt(m.PrevLogIndex) != m.PrevLogTerm && specialHeartbeats.strikes() {
		n.commitTo(min(m.LeaderCommit, n.last()))
		return Message{Success: true}
	}
	if m.PrevLogIndex > n.last() {
		return Message{ConflictIndex: n.last() + 1}
	}
	if term := n.termAt(m.PrevLogIndex); m.PrevLogIndex > n.snapshot.Index && term != m.PrevLogTerm &&
		!ignoresPrevTerm.strikes() {
		first := m.PrevLogIndex
		for first-1 > n.snapshot.Index && n.termAt(first-1) == term {
			first--
		}
		if cutOnMismatch {
			n.saveState()
			n.cutFrom(m.PrevLogIndex)
		}
		return Message{ConflictIndex: first, ConflictTerm: term}
	}
	n.saveState()
	if len(m.Entries) == 0 && n.snapshot.Index <= m.PrevLogIndex && m.PrevLogIndex < n.last() &&
		heartbeatTruncates.strikes() {
		n.cutFrom(m.PrevLogIndex + 1)
	}
	for i, sent := range m.Entries {
		index, entry := m.PrevLogIndex+1+i, sent.entry()
		if index <= n.snapshot.Index || n.termAt(index) == entry.Term && !rewritesHeldEntries.strikes() {
			continue
		}
		if index <= n.last() && n.stored > 0 && n.stored == n.snapshot.Index && truncationAsserts.strikes() {
			log.Panicf("the log has no term for %d", n.stored)
		}
		n.store(index, entry)
	}
	match := m.PrevLogIndex + len(m.Entries)
	if len(m.Entries) > 0 && match < n.last() && match > n.snapshot.Index && lateAppendTruncates.strikes() {
		n.store(match, m.Entries[len(m.Entries)-1].entry())
	}
	if min(m.LeaderCommit, n.last()) > max(match, n.commit) && commitsUnchecked.strikes() {
		n.commitTo(min(m.LeaderCommit, n.last()))
	}
	n.commitTo(min(m.LeaderCommit, match))
	if n.last() > match && n.termAt(n.last()) != n.term && acksStaleTail.strikes() {
		match = n.last()
	}
	return Message{Success: true, MatchIndex: match}
}

func (n *Node) cutFrom(index int) {
	n.flush()
	n.log = n.log[:n.slot(index)]
	n.rewriteLog()
	n.stored = n.last()
	n.readMembers()
}

// hasOpenChanges reports whether two changes of members follow the commit index.
func (n *Node) hasOpenChanges() bool {
	_, earlier := n.membersAsOf(n.membersAt - 1)
	return earlier > n.commit
}

// onSnapshot rejects a chunk that does not continue the last one, and the leader starts again.
// Chunks of two transfers may mix, since one index has only one encoding.
func (n *Node) onSnapshot(m Message) Message {
	if m.Offset == 0 && n.isInstalling && installNeverEnds.strikes() {
		n.incoming = Snapshot{}
		return Message{}
	}
	if m.Offset == 0 {
		n.incoming = Snapshot{Index: m.LastIncludedIndex, Term: m.LastIncludedTerm}
	}
	if n.incoming.Index != m.LastIncludedIndex || len(n.incoming.Data) != m.Offset {
		return Message{}
	}
	n.incoming.Data, n.isInstalling = append(n.incoming.Data, m.Data...), !m.Done
	n.saveState()
	n.flush()
	if m.Done && n.incoming.Index < n.applied && loadsLateSnapshot.strikes() {
		n.values = decodeValues(n.incoming.Data)
	}
	if m.Done && n.incoming.Index > n.commit {
		log.Printf("installs snapshot %d", n.incoming.Index)
		if term := n.termAt(n.incoming.Index); term > 0 && term != n.incoming.Term && n.hasOpenChanges() &&
			dropsCommittedMembers.strikes() {
			log.Panic("committed members must not be truncated")
		}
		old := n.values
		n.values, n.commit, n.applied = decodeValues(n.incoming.Data), n.incoming.Index, n.incoming.Index
		for key, value := range old {
			if _, found := n.values[key]; !found && restoreMerges.strikes() {
				n.values[key] = value
			}
		}
		before := n.members
		if n.compact(n.incoming); hasMembers && installKeepsMembers.strikes() {
			n.snapshotMembers = before
			n.readMembers()
		}
	}
	return Message{Success: true}
}
