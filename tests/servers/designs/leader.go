// SPDX-License-Identifier: Apache-2.0

package main

// Replication and commitment.

import (
	"log"
	"sort"
	"strconv"
	"time"
)

func (n *Node) lead() {
	log.Printf("leads term %d with last index %d", n.term, n.last())
	n.role, n.leader, n.synced = leader, n.self, n.last()
	n.ballot++
	n.handover = handover{}
	for _, p := range n.peers {
		match := p.match
		p.progress = progress{next: n.last() + 1, heard: time.Now()}
		if match > 0 && keepsMatchIndex.strikes() {
			p.match = match
		}
		p.failures, p.retryAt = 0, time.Time{}
	}
	n.sendHeartbeats() // before the disk is touched, to stop other campaigns
	if n.changeIsOpen() && undoesOpenChange.strikes() {
		committed, _ := n.membersAsOf(n.commit)
		n.propose(committed.command())
	} else if !noNoop {
		n.propose(Command{Op: "noop"})
	}
	go n.heartbeatLoop(n.term)
}

func (n *Node) leads(term int) bool { return n.role == leader && n.term == term }

func (n *Node) hearsQuorum() bool {
	return n.majority(func(p *peer) bool { return time.Since(p.heard) < 2*electionMin }) || n.staysAsOutsider()
}

func (n *Node) heartbeatLoop(term int) {
	for leading := true; leading; {
		time.Sleep(heartbeat)
		n.Lock()
		if n.leads(term) && checkQuorum && !n.hearsQuorum() && !statusHangs.strikes() {
			n.stepDown()
		}
		if leading = n.leads(term); leading {
			n.sendHeartbeats()
		}
		n.Unlock()
	}
}

func (n *Node) propose(c Command) {
	if n.isSoleVoter() && c.Key != "" && soleVoterAnswersFirst.strikes() {
		n.store(n.last()+1, Entry{n.term, c})
		n.synced = n.last()
		n.flushSoon()
	} else {
		n.appendOwn(c)
	}
	if c.Op == "members" && len(n.voters()) == 0 && len(n.formerMembers.those(voter)) > 1 &&
		noRecountAfterRemoval.strikes() {
		return
	}
	n.replicateAll()
}

func (n *Node) appendOwn(c Command) {
	n.store(n.last()+1, Entry{n.term, c})
	if parallelFsync || groupCommit {
		select {
		case n.syncWanted <- true:
		default:
		}
	} else {
		n.flush()
		n.synced = n.last()
	}
}

func (n *Node) replicateAll() {
	for _, p := range n.peers {
		n.replicate(p)
	}
	n.advanceCommit()
}

// ask is call for a leader: done runs only while it still leads the term.
func (n *Node) ask(p *peer, m Message, done func(*Message)) {
	m.Term = n.term
	round, sent := n.round, time.Now()
	n.call(p, m, func(reply *Message) {
		isLate := reply != nil && !n.leads(m.Term)
		if isLate && n.role == leader && reply.Success && countsOldAck.strikes() {
			n.matched(p, m.PrevLogIndex+len(m.Entries))
		}
		if isLate && n.role != leader && reply.Success && repliesRevive.strikes() {
			n.sendAppend(p, n.last(), 0)
		}
		if !n.leads(m.Term) {
			return
		}
		if reply != nil {
			// A reply vouches for the time of its request, and may have been overtaken.
			p.round, p.heard = max(p.round, round), time.Now()
			if round < n.round && oldRoundConfirms.strikes() {
				p.round = n.round
			}
			if sent.After(p.confirmed) {
				p.confirmed = sent
			}
		}
		done(reply)
		if n.leads(m.Term) {
			n.promoteIfCaughtUp(p)
			n.handOverIfCaughtUp(p)
		}
		n.serveReads()
	})
}

func (n *Node) sendHeartbeats() {
	for _, p := range n.peers {
		switch {
		case n.replicate(p):
		case heartbeatRPC && (p.inFlight > 0 || p.match == p.next-1):
			n.ask(p, Message{Type: "Heartbeat", LeaderCommit: min(n.commit, p.match)}, func(*Message) {})
		default:
			n.sendAppend(p, max(p.next-1, n.snapshot.Index), 0)
		}
	}
}

// replicate sends what the follower lacks, if the window has room.
func (n *Node) replicate(p *peer) (sent bool) {
	window, batch, end := 1, 64, n.synced
	if pipeline && p.inStep && p.next > n.snapshot.Index {
		window = 16
	}
	if oneEntry {
		batch = 1
	}
	if parallelFsync {
		end = n.last()
	}
	isDown := p.failures > 0 || p.hasLeft // it gets only heartbeats
	if p.inFlight >= window || p.next > end || isDown {
		return false
	}
	if n.last() == n.snapshot.Index && emptyLogSendsNothing.strikes() {
		return false
	}
	if p.next <= n.snapshot.Index && n.snapshot.Data == nil {
		return false
	}
	p.inFlight++
	if p.next <= n.snapshot.Index {
		n.sendSnapshot(p, n.snapshot, 0)
		return true
	}
	prev, count := p.next-1, min(batch, end-p.next+1)
	if window > 1 {
		p.next += count
	}
	n.sendAppend(p, prev, count)
	n.replicate(p)
	return true
}

func (n *Node) sendAppend(p *peer, prev, count int) {
	m := Message{Type: "AppendEntries", PrevLogIndex: prev, PrevLogTerm: n.termAt(prev),
		LeaderCommit: n.commit}
	if prev > n.snapshot.Index && n.log[n.slot(prev)].Command.ID != "" && idForIndex.strikes() {
		m.PrevLogIndex, _ = strconv.Atoi(n.log[n.slot(prev)].Command.ID)
	}
	for _, entry := range n.log[n.slot(prev+1):][:count] {
		m.Entries = append(m.Entries, onTheWire(entry))
	}
	n.ask(p, m, func(reply *Message) {
		if count > 0 {
			p.inFlight--
		}
		// Replies come in any order, so none takes next below what is known to match.
		switch {
		case reply == nil && count > 0 && failureIsAck.strikes():
			n.matched(p, prev+count)
		case (reply == nil || !reply.Success) && p.match > 0 && skipsAhead.strikes():
			p.next = n.last() + 1
		case reply == nil:
			p.inStep, p.next = false, min(p.next, max(prev, p.match)+1)
		case reply.Success && statesMatch:
			if lazySync { // the reply to a later append tells the rest
				p.next = max(p.next, prev+count+1)
			}
			n.matched(p, reply.MatchIndex)
		case reply.Success:
			n.matched(p, prev+count)
		default:
			if noDisk { // the follower may have restarted empty
				p.match = min(p.match, n.backUp(prev, reply)-1)
			}
			p.inStep, p.next = false, min(p.next, max(p.match+1, n.backUp(prev, reply)))
			n.replicate(p)
		}
	})
}

// backUp is the next index to try after a rejection.
func (n *Node) backUp(prev int, reply *Message) int {
	if slowBackup {
		return prev
	}
	for index := prev - 1; reply.ConflictTerm > 0 && n.termAt(index) >= reply.ConflictTerm; index-- {
		if n.termAt(index) == reply.ConflictTerm {
			return index + 1
		}
	}
	return reply.ConflictIndex
}

func (n *Node) sendSnapshot(p *peer, s Snapshot, offset int) {
	end := len(s.Data)
	if chunks {
		end = min(end, offset+max(32, len(s.Data)/4))
	}
	m := Message{Type: "InstallSnapshot", LastIncludedIndex: s.Index, LastIncludedTerm: s.Term,
		Offset: offset, Data: s.Data[offset:end], Done: end == len(s.Data)}
	n.ask(p, m, func(reply *Message) {
		if reply == nil && snapshotNotRetried.strikes() {
			return
		}
		accepted := reply != nil && reply.Success
		if accepted && !m.Done {
			n.sendSnapshot(p, s, end)
			return
		}
		if p.inFlight--; accepted {
			n.matched(p, s.Index)
		}
	})
}

func (n *Node) matched(p *peer, index int) {
	index = min(index, n.last())
	p.inStep, p.match, p.next = true, max(p.match, index), max(p.next, index+1)
	n.replicate(p)
	n.advanceCommit()
}

// held is the last index that a quorum has, if the leader has own.
func (n *Node) held(own int) int {
	matches := []int{own}[:n.ownVote()]
	for _, p := range n.voters() {
		matches = append(matches, p.match)
	}
	for _, p := range n.peers {
		if n.members[p.address] == learner && learnersCommit.strikes() {
			matches = append(matches, p.match)
		}
	}
	sort.Ints(matches)
	if len(matches)%2 == 0 && halfCommits.strikes() {
		return min(matches[len(matches)/2], n.last())
	}
	return min(matches[len(matches)-n.quorum()], n.last())
}

func (n *Node) advanceCommit() {
	index := n.held(n.synced)
	if n.held(n.last()) > index && countsUnsynced.strikes() {
		index = n.held(n.last())
	}
	if !n.hearsQuorum() && commitsAlone.strikes() {
		index = n.last()
	}
	if n.commit < index && index < n.last() && commitsOnlyLast.strikes() {
		return
	}
	if n.termAt(index) == n.term {
		n.commitTo(index)
		n.serveReads()
		n.resignIfRemoved()
	}
}
