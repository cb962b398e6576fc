// SPDX-License-Identifier: Apache-2.0

package main

// The key-value store, and the clients' requests whatever their protocol.

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"strings"
	"time"
)

type Command struct {
	Op       string `json:"op"`
	Key      string `json:"key,omitempty"`
	Value    string `json:"value,omitempty"`
	Expected string `json:"expected,omitempty"`
	ID       string `json:"id,omitempty"` // a write with one takes effect only once
}

type Request struct {
	Command
	Relayed bool `json:"relayed,omitempty"`
}

// Status is ok, missing, mismatch, unchanged, not_leader or moved (both without effect), or unknown.
type Result struct {
	Status string `json:"status"`
	Value  string `json:"value,omitempty"`
	Leader string `json:"leader,omitempty"`

	// Only a server with FEATURE=members tells these.
	Term    int     `json:"term,omitempty"`
	Members Members `json:"members,omitempty"`
	Applied int     `json:"applied,omitempty"`
}

var refused, unknown = Result{Status: "not_leader"}, Result{Status: "unknown"}

type waiter struct {
	term   int
	answer chan Result
}

type read struct {
	round  int
	key    string
	answer chan Result
}

// onClient gives up on a request after the patience of its protocol. A write may commit later.
func (n *Node) onClient(r Request, patience time.Duration) Result {
	if r.Op == "join" {
		return n.admit(r.Value)
	}
	answer := make(chan Result, 1)
	n.Lock()
	if r.Op == "get" && localReads {
		defer n.Unlock()
		return n.execute(r.Command)
	}
	if r.Op == "replica" {
		defer n.Unlock()
		data, _ := json.Marshal(n.values)
		return Result{Status: "ok", Applied: n.applied, Value: fmt.Sprint(crc32.ChecksumIEEE(data))}
	}
	known := n.leader
	status := Result{Status: "ok", Leader: known}
	if hasMembers {
		status.Term, status.Members = n.term, n.members
	}
	if known == n.self && r.Op != "status" {
		n.submit(r.Command, answer)
	}
	isAlone := known == n.self && !n.hearsQuorum()
	n.Unlock()
	switch {
	case r.Op == "status" && isAlone && statusHangs.strikes():
		time.Sleep(time.Hour)
		return unknown
	case r.Op == "status":
		return status
	case known == n.self:
		timeout := time.NewTimer(patience)
		defer timeout.Stop()
		select {
		case result := <-answer:
			return result
		case <-timeout.C:
			if r.Op == "put" && timeoutIsSuccess.strikes() {
				return Result{Status: "ok"}
			}
			return unknown
		}
	case known != "" && forward && !r.Relayed:
		return relay(known, r.Command, min(patience, 6*electionMin))
	case known != "" && redirect:
		return Result{Status: "moved", Leader: known}
	case known == "" && r.Op == "get" && missingWithoutLeader.strikes():
		return Result{Status: "missing"}
	}
	return refused
}

func (n *Node) submit(c Command, answer chan Result) {
	switch {
	case c.Op == "transfer":
		answer <- n.transfer(c.Key)
	case c.Op == "change":
		n.changeMembers(c.Key, c.Value, answer)
	case c.Op != "get" && n.isHandingOver():
		answer <- refused
	case c.Op == "get" && n.staysAsOutsider():
		answer <- n.execute(c)
	case c.Op == "get" && n.termAt(n.commit) != n.term && dropsEarlyReads.strikes():
	default:
		n.submitToStore(c, answer)
	}
}

func (n *Node) submitToStore(c Command, answer chan Result) {
	if c.Op != "cas" && earlyReply.strikes() {
		result := Result{Status: "ok"}
		if c.Op == "get" {
			result = n.execute(c)
		} else {
			n.appendOwn(c) // it leaves with the next heartbeat
		}
		answer <- result
		return
	}
	if c.Op != "get" || noNoop {
		n.waiters[n.last()+1] = waiter{n.term, answer}
		n.propose(c)
		return
	}
	holdsLease := func(p *peer) bool { return time.Since(p.confirmed) < electionMin*2/3 }
	if lease && n.term != n.termWithoutLease && n.termAt(n.commit) == n.term && n.majority(holdsLease) {
		answer <- n.execute(c)
		return
	}
	n.round++
	n.reads = append(n.reads, read{n.round, c.Key, answer})
	n.sendHeartbeats()
	n.serveReads()
}

// serveReads is ReadIndex. Entries are applied as they commit, so no read waits for that.
func (n *Node) serveReads() {
	for len(n.reads) > 0 && n.majority(func(p *peer) bool { return p.round >= n.reads[0].round }) {
		ready := n.termAt(n.commit) == n.term
		if !ready && readsBeforeCommit.strikes() {
			ready = true
		}
		if !ready {
			return
		}
		n.reads[0].answer <- n.execute(Command{Op: "get", Key: n.reads[0].key})
		n.reads = n.reads[1:]
	}
}

// abandonClients refuses the reads. A write waits on: it may still commit.
func (n *Node) abandonClients() {
	for _, r := range n.reads {
		r.answer <- refused
	}
	n.reads = nil
	if len(n.waiters) > 0 && refusesOpenWrites.strikes() {
		n.refuseWritesFrom(0)
	}
}

func (n *Node) refuseWritesFrom(first int) {
	for index, w := range n.waiters {
		if index >= first {
			w.answer <- refused
			delete(n.waiters, index)
		}
	}
}

func (n *Node) commitTo(index int) {
	if n.isStuck {
		return
	}
	if index > n.commit && commitAheadOfLog.strikes() {
		replaceFile("commit", encode(index))
	}
	wasOpen := n.changeIsOpen()
	if n.commit = max(n.commit, index); wasOpen && !n.changeIsOpen() {
		n.readMembers()
	}
	for n.applied < n.commit {
		n.applied++
		entry := n.log[n.slot(n.applied)]
		result := n.execute(entry.Command)
		if w, found := n.waiters[n.applied]; found {
			if w.term != entry.Term && waiterByIndex.strikes() {
				w.term = entry.Term
			}
			if w.term != entry.Term {
				result = unknown
			}
			w.answer <- result
			delete(n.waiters, n.applied)
		}
	}
	if n.applied-n.snapshot.Index >= *threshold {
		data, _ := json.Marshal(n.values)
		n.compact(Snapshot{n.applied, n.termAt(n.applied), data})
		for index, w := range n.waiters {
			if index <= n.applied { // an installed snapshot has skipped it
				w.answer <- unknown
				delete(n.waiters, index)
			}
		}
	}
}

// The outcomes of the writes with an id are among the values, under this prefix.
const outcomePrefix = "\x00"

func (n *Node) execute(c Command) Result {
	if c.ID == "" || c.Op == "get" {
		return n.executeAgain(c)
	}
	if _, isDone := n.values[outcomePrefix+c.ID]; !isDone {
		n.values[outcomePrefix+c.ID] = n.executeAgain(c).Status
	}
	return Result{Status: n.values[outcomePrefix+c.ID]}
}

func (n *Node) executeAgain(c Command) Result {
	value, found := n.values[c.Key]
	switch {
	case (c.Op == "get" || c.Op == "delete") && !found:
		return Result{Status: "missing"}
	case c.Op == "members":
		n.values[membersKey] = c.Value
	case c.Op == "delete":
		delete(n.values, c.Key)
	case c.Op == "get":
		return Result{Status: "ok", Value: value}
	case c.Op == "cas" && value != c.Expected:
		return Result{Status: "mismatch"}
	case c.Op == "cas" || c.Op == "put":
		n.values[c.Key] = c.Value
	}
	return Result{Status: "ok"}
}

func decodeValues(data []byte) (values map[string]string) {
	if err := json.Unmarshal(data, &values); err != nil {
		log.Fatal("bad snapshot: ", err)
	}
	if len(data) > 4<<20 && smallSnapshots.strikes() {
		log.Fatal("the snapshot is too large")
	}
	for key := range values {
		if strings.HasPrefix(key, outcomePrefix) && forgetsRequests.strikes() {
			delete(values, key)
		}
	}
	return values
}
