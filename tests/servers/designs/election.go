// SPDX-License-Identifier: Apache-2.0

package main

// Terms, timers and votes.

import (
	"log"
	"math/rand"
	"time"
)

func (n *Node) resetTimer() {
	n.deadline = time.Now().Add(electionMin + time.Duration(rand.Int63n(int64(electionMin))))
}

func (n *Node) electionLoop() {
	for {
		n.Lock()
		if isDue := n.role != leader && !time.Now().Before(n.deadline); isDue && n.leader != "" && noFailover.strikes() {
			n.resetTimer()
		} else if isDue && !n.mayCampaign() {
			n.leader = ""
			n.resetTimer()
		} else if isDue && preVote {
			n.campaign(asTrial)
		} else if isDue {
			n.campaign(inEarnest)
		}
		wait := time.Until(n.deadline)
		if n.role == leader || wait > electionMin {
			wait = electionMin
		}
		n.Unlock()
		time.Sleep(wait)
	}
}

func (n *Node) seeTerm(term int) {
	if term > n.term {
		n.term, n.vote, n.incoming = term, "", Snapshot{}
		n.stepDown()
		if !lazyTerm {
			n.saveState()
		}
	}
}

func (n *Node) stepDown() {
	if n.role == leader {
		log.Printf("steps down in term %d", n.term)
		n.resetTimer()
		n.abandonClients()
	}
	n.role, n.leader = follower, ""
	n.ballot++
}

const (
	asTrial = iota
	inEarnest
	byTransfer
)

// campaign asks for votes, or in a trial for pre-votes. A late vote finds another ballot.
func (n *Node) campaign(how int) {
	trial := how == asTrial
	request := Message{Type: "PreVote", Term: n.term + 1, Transfer: how == byTransfer,
		LastLogIndex: n.last(), LastLogTerm: n.termAt(n.last())}
	if n.restarted && request.LastLogTerm > 0 && lostLastTerm.strikes() {
		request.LastLogTerm = 0
	}
	if len(n.log) == 0 && n.snapshot.Index > 0 && lostSnapshotTerm.strikes() {
		request.LastLogTerm = 0
	}
	n.stepDown()
	if !trial {
		request.Type = "RequestVote"
		n.role, n.term, n.vote, n.incoming = candidate, n.term+1, n.self, Snapshot{}
		if unsavedCampaign.strikes() {
			n.disk.state = State{n.term, n.vote}
		}
		n.saveState()
		n.flush()
	}
	n.resetTimer()
	ballot := n.ballot
	n.votes = map[string]bool{}
	count := func(voter string) {
		if n.votes[voter] = true; len(n.votes) < n.quorum() {
			return
		}
		if trial {
			n.campaign(inEarnest)
		} else {
			n.lead()
		}
	}
	for _, p := range n.voters() {
		voter := p.address
		n.call(p, request, func(reply *Message) {
			if reply == nil {
				return
			}
			// By Log Matching, a node with a committed entry has all before it.
			if commitInVote && reply.DecidedAt > n.commit && n.termAt(reply.DecidedAt) == reply.DecidedIn {
				n.commitTo(reply.DecidedAt)
			}
			if namesVote && !trial {
				reply.VoteGranted = reply.VotedFor == n.self && reply.Term == request.Term
			}
			if reply.VoteGranted && n.ballot == ballot && !(n.last() > 0 && neverLeads.strikes()) {
				count(voter)
			}
		})
	}
	if n.isVoter(n.self) {
		count(n.self)
	}
}

func (n *Node) onVote(m Message) bool {
	lastTerm := n.termAt(n.last())
	if len(n.log) == 0 && lastTerm > 0 && voterLosesSnapshotTerm.strikes() {
		lastTerm = 0
	}
	upToDate := m.LastLogTerm > lastTerm || m.LastLogTerm == lastTerm && m.LastLogIndex >= n.last()
	upToDate = upToDate || ignoresLogs.strikes()
	hasLeader := n.role == leader || time.Since(n.heard) < electionMin
	if m.Type == "PreVote" {
		hasLeader = hasLeader || n.term > 0 && n.heardIn == n.term && neverForgetsLeader.strikes()
		isGranted := m.Term > n.term && upToDate && !hasLeader
		if isGranted && preVoteResetsTimer.strikes() {
			n.resetTimer()
		}
		return isGranted
	}
	if sticky && hasLeader && !m.Transfer {
		return false
	}
	n.seeTerm(m.Term)
	if m.Term < n.term || !upToDate || n.vote != "" && n.vote != m.From {
		return false
	}
	n.vote = m.From
	n.ballot++
	n.saveState()
	n.flush()
	n.resetTimer()
	return true
}
