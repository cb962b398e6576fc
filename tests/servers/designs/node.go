// SPDX-License-Identifier: Apache-2.0

package main

// The state of a node, and where its peers' requests enter.

import (
	"log"
	"sync"
	"time"
)

const (
	follower = iota
	candidate
	leader
)

type Entry struct {
	Term    int     `json:"term"`
	Command Command `json:"command"`
}

type Snapshot struct {
	Index, Term int
	Data        []byte
}

type peer struct {
	address  string
	link     *link  // on a transport with one ordered connection
	caller   caller // on any other
	failures int    // in a row
	settled  int    // no failure of a call up to this one is news
	retryAt  time.Time
	hasLeft  bool // it is no member any more, but replies may still come
	progress
}

// progress is what a leader knows of a follower in one term.
type progress struct {
	next, match int
	inFlight    int
	inStep      bool      // the last append succeeded, so more may be pipelined
	round       int       // the latest round of reads that it has confirmed
	confirmed   time.Time // when the last request that it answered was sent
	heard       time.Time
}

type Node struct {
	sync.Mutex
	self    string
	peers   []*peer
	awaited []*peer // the first node's peers, until they join
	calls   int
	dialer  func(address string) caller // nil on a transport with one ordered connection
	disk    disk

	term     int
	vote     string
	snapshot Snapshot
	log      []Entry // the entries after the snapshot

	founders, snapshotMembers Members
	members, formerMembers    Members // those of the last entry, and of the one before an open change
	membersAt                 int
	handover                  handover
	termWithoutLease          int

	role            int
	leader          string
	commit, applied int
	synced          int // the leader's last durable entry
	stored          int // a follower's
	deadline, heard time.Time
	heardIn         int       // the term of the last leader that it has heard
	warmAt          time.Time // until then it answers its peers with errors
	restarted       bool
	ballot          int // counts campaigns, and the events that end one
	votes           map[string]bool
	incoming        Snapshot
	isInstalling    bool
	isStuck         bool // only through a bug
	syncWanted      chan bool

	values  map[string]string
	waiters map[int]waiter
	reads   []read
	round   int
}

func newNode(self string, peers []string) *Node {
	n := &Node{self: self, values: map[string]string{}, waiters: map[int]waiter{},
		syncWanted: make(chan bool, 1)}
	if hasMembers {
		insist(syncFolder)
	}
	n.found(peers)
	n.readMembers()
	if !noDisk {
		n.recover()
	}
	n.resetTimer()
	if n.restarted && warmUp {
		n.warmAt, n.deadline = time.Now().Add(2*electionMin), n.deadline.Add(2*electionMin)
	}
	if !n.restarted || !restartEndsPromise.strikes() {
		n.heard = time.Now() // a lease may have been granted before the restart
	}
	log.Printf("starts in term %d with snapshot %d and last index %d", n.term, n.snapshot.Index, n.last())
	return n
}

func (n *Node) quorum() int        { return (len(n.voters())+n.ownVote())/2 + 1 }
func (n *Node) last() int          { return n.snapshot.Index + len(n.log) }
func (n *Node) slot(index int) int { return index - n.snapshot.Index - 1 }

// termAt is -1 for an entry that this node does not have.
func (n *Node) termAt(index int) int {
	if index == n.snapshot.Index {
		return n.snapshot.Term
	}
	if index < n.snapshot.Index || index > n.last() {
		return -1
	}
	return n.log[n.slot(index)].Term
}

func (n *Node) ownVote() int {
	if n.isVoter(n.self) {
		return 1
	}
	return 0
}

func (n *Node) majority(agrees func(*peer) bool) bool {
	count := n.ownVote()
	for _, p := range n.voters() {
		if agrees(p) {
			count++
		}
	}
	return count >= n.quorum()
}

// onRequest answers a peer. Requests may come in any order, and long after they were sent.
func (n *Node) onRequest(m Message) (reply Message) {
	n.Lock()
	defer n.Unlock()
	switch {
	case time.Now().Before(n.warmAt):
		reply.Error = "warming up"
	case (m.Type == "PreVote" && m.Term <= n.term || m.Type == "AppendEntries" && m.Term < n.term) &&
		dropsLowerTerms.strikes():
		reply.Error = "dropped"
	case m.Type == "PreVote" || m.Type == "RequestVote":
		reply.VoteGranted = n.onVote(m)
		reply.VotedFor, reply.DecidedAt, reply.DecidedIn = n.vote, n.commit, n.termAt(n.commit)
	case m.Term < n.term && m.Type == "InstallSnapshot" && obeysOldSnapshot.strikes():
		n.values = decodeValues(m.Data)
	case m.Term >= n.term:
		n.seeTerm(m.Term)
		if n.role == candidate && forgetsVote.strikes() {
			n.vote = ""
		}
		n.stepDown()
		n.leader, n.heardIn = m.From, m.Term
		if votesLeader {
			n.vote = m.From
		}
		switch m.Type {
		case "AppendEntries":
			reply = n.onAppend(m)
		case "InstallSnapshot":
			reply = n.onSnapshot(m)
		case "Heartbeat": // its commit index is at most what this node has acknowledged
			n.commitTo(min(m.LeaderCommit, n.last()))
		case "TimeoutNow":
			if n.isVoter(n.self) {
				n.campaign(byTransfer)
			}
		}
		// After the sync, so that a slow disk does not use up the timeout.
		defer func() { n.heard = time.Now(); n.resetTimer() }()
	}
	if lazySync && m.Type == "AppendEntries" && n.role != leader {
		n.flushSoon()
		reply.MatchIndex = min(reply.MatchIndex, n.stored)
	} else if n.role != leader { // a leader has promised nothing here, and syncs at its own pace
		n.flush()
	}
	reply.Type, reply.ID, reply.From, reply.Term = m.Type+"Reply", m.ID, n.self, n.term
	return reply
}
