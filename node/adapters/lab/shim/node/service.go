// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"reflect"
	"sync"

	"squalllab/shim/wire"
)

// Maelstrom's error codes.
const (
	notLeader = 11
	unknown   = 13
	mismatch  = 22
)

// service serves clients from the solution's log. Like the course's tester, it holds no lock while
// it calls the solution, and takes its snapshots in the goroutine that reads the apply channel.
type service struct {
	node      *node
	threshold int // entries between snapshots; 0: none

	sync.Mutex
	store     *store
	snapshot  int               // the index of the latest one
	next      int               // the index after the channel's last entry or snapshot
	digests   map[int]uint64    // of the entries that this process has applied, each alone
	waiting   map[string]uint64 // by client: the id of its request
	acceptors map[int][]command // by the index that Start returned
}

func newService(n *node, threshold int, saved []byte) *service {
	s := &service{node: n, threshold: threshold, store: newStore(), next: 1,
		digests: map[int]uint64{}, waiting: map[string]uint64{}, acceptors: map[int][]command{}}
	// A solution of 2020 or before may keep bytes of its own there. A node that takes no snapshots
	// may still have got one from its leader.
	if len(saved) > 0 && (threshold > 0 || loadStore(saved) != nil) {
		s.restore(mustLoad(saved, "the persister's snapshot"))
	}
	return s
}

func mustLoad(snapshot []byte, what string) *store {
	loaded := loadStore(snapshot)
	if loaded == nil {
		wire.Fail("%s has %d bytes that the service never gave to Snapshot", what, len(snapshot))
	}
	return loaded
}

func (s *service) submit(c command) {
	s.Lock()
	s.waiting[c.client] = c.id
	s.Unlock()
	result := s.node.call("Start", c.String())
	index, leads := int(result[0].Int()), result[2].Bool()

	s.Lock()
	defer s.Unlock()
	if !leads {
		s.reply(c, wire.Fields{"type": "error", "code": notLeader})
	} else if s.waiting[c.client] == c.id {
		s.acceptors[index] = append(s.acceptors[index], c)
		wire.Send(c.client,
			wire.Fields{"type": "accepted", "in_reply_to": c.id, "log_index": index}, "")
	}
}

func (s *service) reply(c command, body wire.Fields) {
	if s.waiting[c.client] != c.id {
		return
	}
	delete(s.waiting, c.client)
	body["in_reply_to"] = c.id
	wire.Send(c.client, body, "")
}

func (s *service) applyFrom(channel reflect.Value) {
	for {
		message, isOpen := channel.Recv()
		if !isOpen {
			return
		}
		s.onMessage(reflect.Indirect(message))
	}
}

// The message's fields differ between the editions.
func (s *service) onMessage(message reflect.Value) {
	field := message.FieldByName
	isSet := func(name string) bool { return field(name).IsValid() && field(name).Bool() }
	switch {
	case isSet("SnapshotValid"):
		s.onSnapshot(int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int()),
			field("Snapshot").Bytes())
	case isSet("CommandValid"):
		s.onEntry(int(field("CommandIndex").Int()), field("Command").Interface())
	case !field("CommandValid").IsValid() && !isSet("UseSnapshot"):
		s.onEntry(int(field("Index").Int()), field("Command").Interface())
	}
}

func (s *service) onSnapshot(term, index int, snapshot []byte) {
	agrees := s.node.call("CondInstallSnapshot", term, index, snapshot)
	if (agrees != nil && !agrees[0].Bool()) || (index <= 0 && len(snapshot) == 0) {
		return
	}
	what := fmt.Sprintf("the ApplyMsg with SnapshotIndex %d", index)
	loaded := mustLoad(snapshot, what)
	if loaded.Index != index {
		wire.Fail("%s has the snapshot that was taken at index %d", what, loaded.Index)
	}
	s.Lock()
	defer s.Unlock()
	s.next = index + 1
	// The testers accept an older snapshot, if the entries after it follow again.
	if index > s.store.Index {
		s.restore(loaded)
	}
}

func (s *service) restore(loaded *store) {
	s.store, s.snapshot, s.next = loaded, loaded.Index, loaded.Index+1
	wire.Report(wire.Fields{"type": "restored", "log_index": loaded.Index, "digest": loaded.Digest})
}

func (s *service) onEntry(index int, entry interface{}) {
	if index < 1 { // the placeholder at index 0, which the testers ignore
		return
	}
	text, _ := entry.(string) // any other command is a no-op of the solution's own
	if snapshot := s.apply(index, text); snapshot != nil {
		s.node.call("Snapshot", index, snapshot)
	}
}

// apply returns a snapshot if one is due. An entry out of order is reported like any other one, and
// squall's checks judge it.
func (s *service) apply(index int, entry string) []byte {
	s.Lock()
	defer s.Unlock()
	isRepeat := s.isHarmlessRepeat(index, entry)
	s.next = index + 1
	if isRepeat {
		return nil
	}
	s.digests[index] = chain(0, entry)
	s.store.Index, s.store.Digest = index, chain(s.store.Digest, entry)
	wire.Report(wire.Fields{"type": "applied", "log_index": index, "digest": s.store.Digest})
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

	if s.threshold == 0 || index < s.snapshot+s.threshold {
		return nil
	}
	s.snapshot = index
	return s.store.snapshot()
}

func (s *service) isHarmlessRepeat(index int, entry string) bool {
	digest, isKnown := s.digests[index]
	if index > s.store.Index || (isKnown && digest != chain(0, entry)) {
		return false
	}
	return index == s.next || s.threshold == 0 || !s.node.solution.AppliesOnce
}
