// SPDX-License-Identifier: Apache-2.0

package main

// Changes of members, one node at a time (thesis 4.1). A change takes effect when it is appended.

import (
	"encoding/json"
	"log"
	"sort"
	"time"
)

// A member is a voter, a learner, or a learner that becomes a voter once it has caught up.
const voter, learner, staged = "voter", "learner", "staged"

// Members has the part of each member, by its address.
type Members map[string]string

// The members that the applied entries name are among the values, and so in each snapshot.
const membersKey = "\x01members"

func decodeMembers(text string) (members Members) {
	if err := json.Unmarshal([]byte(text), &members); err != nil {
		log.Fatal("bad members: ", err)
	}
	return members
}

func (members Members) command() Command {
	text, _ := json.Marshal(members)
	return Command{Op: "members", Value: string(text)}
}

// with removes the node if its part is empty.
func (members Members) with(node, part string) Members {
	changed := Members{node: part}
	for other, itsPart := range members {
		if other != node {
			changed[other] = itsPart
		}
	}
	if part == "" {
		delete(changed, node)
	}
	return changed
}

func (members Members) those(parts ...string) []string {
	nodes := []string{}
	for node, itsPart := range members {
		for _, part := range parts {
			if part == itsPart {
				nodes = append(nodes, node)
			}
		}
	}
	sort.Strings(nodes)
	return nodes
}

// found saves the first members, because a later start may be told the members of its time.
func (n *Node) found(peers []string) {
	n.founders = Members{}
	if !*isOutsider {
		for _, node := range append(peers, n.self) {
			n.founders[node] = voter
		}
	}
	if hasMembers && !load("founders", &n.founders) {
		replaceFile("founders", encode(n.founders))
	}
	n.snapshotMembers = n.founders
}

func (n *Node) appliedMembers() Members {
	if text, found := n.values[membersKey]; found {
		return decodeMembers(text)
	}
	return n.founders
}

// membersAsOf also returns the index of their entry, or else that of the snapshot.
func (n *Node) membersAsOf(index int) (Members, int) {
	for ; index > n.snapshot.Index; index-- {
		if c := n.log[n.slot(index)].Command; c.Op == "members" {
			return decodeMembers(c.Value), index
		}
	}
	return n.snapshotMembers, n.snapshot.Index
}

// readMembers follows each change of the log or the snapshot that may concern them. A node that is
// being removed stays a peer until that is committed, so that it may learn of it.
func (n *Node) readMembers() {
	if !hasMembers && n.members != nil {
		return
	}
	n.members, n.membersAt = n.membersAsOf(n.last())
	if n.formerMembers = n.members; n.changeIsOpen() {
		n.formerMembers, _ = n.membersAsOf(n.membersAt - 1)
	}
	wanted := Members{}
	for _, members := range []Members{n.formerMembers, n.members} {
		for node := range members {
			wanted[node] = learner
		}
	}
	delete(wanted, n.self)
	var peers []*peer
	for _, p := range n.peers {
		if p.hasLeft = wanted[p.address] == ""; !p.hasLeft {
			peers = append(peers, p)
		} else if p.link != nil {
			p.link.close()
			p.link = nil
		}
		delete(wanted, p.address)
	}
	for _, node := range wanted.those(learner) {
		peers = append(peers, &peer{address: node, progress: progress{next: n.last(), heard: time.Now()}})
	}
	n.peers = peers
}

func (n *Node) changeIsOpen() bool { return n.membersAt > n.commit }

func (n *Node) isVoter(node string) bool { return n.members[node] == voter }

// voters are the peers that count towards a quorum.
func (n *Node) voters() (peers []*peer) {
	for _, p := range n.peers {
		if n.isVoter(p.address) {
			peers = append(peers, p)
		}
	}
	return peers
}

func (n *Node) isSoleVoter() bool { return n.isVoter(n.self) && len(n.voters()) == 0 }

// A node may have to lead once more to complete its own removal (thesis 4.2.2).
func (n *Node) mayCampaign() bool {
	return n.isVoter(n.self) || n.changeIsOpen() && n.formerMembers[n.self] == voter
}

func (n *Node) mayChangeMembers() bool {
	return !n.changeIsOpen() && !n.isHandingOver() &&
		(n.termAt(n.commit) == n.term || changesBeforeCommit.strikes())
}

// changeMembers gives a node its part. The answer comes when that is committed.
func (n *Node) changeMembers(node, part string, answer chan Result) {
	before := n.members[node]
	if part == voter && (before == "" || before == staged) {
		part = staged
	}
	changed := n.members.with(node, part)
	switch {
	case !n.mayChangeMembers() || len(changed.those(voter)) == 0:
		answer <- refused
	case part == before:
		answer <- Result{Status: "unchanged"}
	default:
		n.waiters[n.last()+1] = waiter{n.term, answer}
		n.propose(changed.command())
	}
}

func (n *Node) promoteIfCaughtUp(p *peer) {
	if n.members[p.address] != staged || p.match < max(n.commit, 1) {
		return
	}
	if n.changeIsOpen() && promotionAsserts.strikes() {
		log.Panic("the promotion was not appended")
	}
	if n.mayChangeMembers() {
		n.propose(n.members.with(p.address, voter).command())
	}
}

// staysAsOutsider reports whether a leader whose removal is committed leads on.
func (n *Node) staysAsOutsider() bool {
	return !n.isVoter(n.self) && len(n.voters()) == 1 && removedLeaderReads.strikes()
}

func (n *Node) resignIfRemoved() {
	if !n.isVoter(n.self) && !n.changeIsOpen() && !n.staysAsOutsider() {
		n.sendHeartbeats()
		n.stepDown()
	}
}
