// SPDX-License-Identifier: Apache-2.0

package node

import (
	"math/rand"
	"time"

	"squalllab/shim/wire"
)

// Maelstrom's error codes.
const (
	notLeader = 11
	unknown   = 13
	mismatch  = 22
)

// The tests call Start in loops that end before any RPC returns. squall's requests arrive one by
// one, so a leader gathers them for this long.
const burstTime = 100 * time.Microsecond

// starts is what the service knows of its calls of Start. The service's lock guards it.
type starts struct {
	term       int // as GetState has last returned it
	leads      bool
	burst      []command
	lastTicket uint32
	waiting    map[string]uint64 // by client: the id of its request
	acceptors  map[int][]command // by the index that Start returned
	promised   map[string]int    // the same indexes, by entry
}

func newStarts() starts {
	return starts{lastTicket: rand.Uint32(), waiting: map[string]uint64{},
		acceptors: map[int][]command{}, promised: map[string]int{}}
}

func (s *service) onRole(term int, leads bool) {
	s.Lock()
	defer s.Unlock()
	s.term, s.leads = term, leads
	if leads && term == 0 {
		wire.Note("A leader has the term 0, but by Figure 2 the first election is for term 1. " +
			"Until 2018 the grader does not notice this.")
	}
}

// submit never waits for the solution.
func (s *service) submit(c command) {
	s.Lock()
	defer s.Unlock()
	s.waiting[c.client] = c.id
	s.lastTicket++
	c.ticket = s.lastTicket
	if s.burst = append(s.burst, c); len(s.burst) > 1 {
		return
	}
	if s.leads {
		time.AfterFunc(burstTime, s.startBurst)
	} else {
		go s.startBurst()
	}
}

func (s *service) startBurst() {
	s.Lock()
	burst := s.burst
	s.burst = nil
	s.Unlock()
	for _, c := range burst {
		s.start(c)
	}
}

func (s *service) start(c command) {
	s.Lock()
	termBefore := s.term
	s.Unlock()
	entry := c.String()
	result := s.node.call("Start", entry)
	index, term, leads := int(result[0].Int()), int(result[1].Int()), result[2].Bool()
	if leads && term != termBefore {
		if after := int(s.node.call("GetState")[0].Int()); term < termBefore || term > after {
			wire.Fail("Start returned the term %d, but GetState returned %d before it and %d after it",
				term, termBefore, after)
		}
	}

	s.Lock()
	defer s.Unlock()
	if !leads {
		s.reply(c, wire.Fields{"type": "error", "code": notLeader})
		return
	}
	s.promised[entry] = index
	if s.waiting[c.client] == c.id {
		s.acceptors[index] = append(s.acceptors[index], c)
		wire.Send(c.client,
			wire.Fields{"type": "accepted", "in_reply_to": c.id, "log_index": index}, "")
	}
}

// execute answers the client of an entry, and those whose commands it has displaced.
func (s *service) execute(index int, entry string) {
	if promised, isOwn := s.promised[entry]; isOwn && promised != index {
		wire.Fail("Start returned the index %d for a command that applyCh has with the index %d",
			promised, index)
	}
	delete(s.promised, entry)
	if c, ok := parseCommand(entry); ok {
		if body := s.store.execute(c); body != nil {
			body["log_index"] = index
			s.reply(c, body)
		}
	}
	for _, displaced := range s.acceptors[index] {
		s.reply(displaced, wire.Fields{"type": "error", "code": unknown})
	}
	delete(s.acceptors, index)
}

func (s *service) reply(c command, body wire.Fields) {
	if s.waiting[c.client] != c.id {
		return
	}
	delete(s.waiting, c.client)
	body["in_reply_to"] = c.id
	wire.Send(c.client, body, "")
}
