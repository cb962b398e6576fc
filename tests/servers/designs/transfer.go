// SPDX-License-Identifier: Apache-2.0

package main

// Transfers of leadership (thesis 3.10).

import "time"

// A handover is a transfer that a leader has begun.
type handover struct {
	heir    string
	until   time.Time // the leader accepts no write before then
	wasSent bool
}

func (n *Node) isHandingOver() bool { return time.Now().Before(n.handover.until) }

func (n *Node) transfer(heir string) Result {
	if !n.isVoter(heir) {
		return refused
	}
	for _, p := range n.peers {
		if p.address == heir {
			n.handover = handover{heir: heir, until: time.Now().Add(electionMin)}
			n.handOverIfCaughtUp(p)
		}
	}
	return Result{Status: "ok"}
}

// The heir may campaign at any later time, and its voters ignore their leases. So the leader has no
// lease for the rest of its term.
func (n *Node) handOverIfCaughtUp(p *peer) {
	if h := &n.handover; n.isHandingOver() && h.heir == p.address && !h.wasSent && p.match == n.last() {
		h.wasSent, n.termWithoutLease = true, n.term
		n.ask(p, Message{Type: "TimeoutNow"}, func(*Message) {})
	}
}
