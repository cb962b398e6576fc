// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"math/rand"
	"reflect"
	"sync"

	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// Tester has what differs between the course's testers.
type Tester struct {
	// Until 2020 it reads the apply channel before Make has returned.
	ReadsDuringMake bool
	// From 2022 on, a tester that takes snapshots demands exactly the next index.
	AppliesOnce bool
	// In 2021 and 2022 it calls CondInstallSnapshot.
	AsksBeforeInstall bool
}

// service serves clients from the solution's log. Like the course's tester, it holds no lock while
// it calls the solution, and takes its snapshots in the goroutine that reads the apply channel.
type service struct {
	node      *node
	tester    Tester
	threshold int // entries between snapshots; 0: none
	isSlow    bool

	sync.Mutex
	store   *store
	highest int            // as squall was told; an old snapshot sets only the store back
	digests map[int]uint64 // of the entries that this process has applied, each alone
	starts
}

func newService(n *node, settings *wire.Settings, saved []byte) *service {
	// Only the Raft tests forbid a leader's empty entry, since they count on each command's index.
	isRaftTest := !settings.NoopOnElection
	labrpc.LongDelays = isRaftTest
	snapshotsHoldCommands = isRaftTest && n.solution.Tester.AppliesOnce
	s := &service{node: n, tester: n.solution.Tester, threshold: settings.SnapshotThreshold,
		isSlow: !isRaftTest && rand.Intn(slowProcesses) == 0, store: newStore(),
		digests: map[int]uint64{}, starts: newStarts()}
	// A solution of 2020 or before may keep bytes of its own there. A node that takes no snapshots
	// may still have got one from its leader.
	if len(saved) > 0 && (s.threshold > 0 || loadStore(saved) != nil) {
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

// The message's fields differ between the editions.
func (s *service) onMessage(message reflect.Value) {
	field := message.FieldByName
	isSet := func(name string) bool { return field(name).IsValid() && field(name).Bool() }
	switch {
	case isSet("SnapshotValid") && (s.threshold > 0 || !isSet("CommandValid")):
		s.onSnapshot(int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int()),
			field("Snapshot").Bytes())
	case isSet("CommandValid"):
		s.onEntry(int(field("CommandIndex").Int()), field("Command").Interface())
	case !field("CommandValid").IsValid() && !isSet("UseSnapshot"):
		s.onEntry(int(field("Index").Int()), field("Command").Interface())
	}
}

func (s *service) onSnapshot(term, index int, snapshot []byte) {
	// A tester that takes no snapshots ignores these messages.
	if s.threshold == 0 && loadStore(snapshot) == nil {
		return
	}
	if s.tester.AsksBeforeInstall &&
		!s.node.call("CondInstallSnapshot", term, index, snapshot)[0].Bool() {
		return
	}
	what := fmt.Sprintf("the ApplyMsg with SnapshotIndex %d", index)
	loaded := mustLoad(snapshot, what)
	if loaded.Index != index {
		wire.Fail("%s has the snapshot that was taken at index %d", what, loaded.Index)
	}
	s.Lock()
	defer s.Unlock()
	s.restore(loaded)
}

// The testers accept an older snapshot, if the entries after it follow again.
func (s *service) restore(loaded *store) {
	if loaded.Index < s.store.Index { // the next entry may show the mistake much later
		noteLateGoroutine()
	}
	s.store = loaded
	if loaded.Index > s.highest {
		s.highest = loaded.Index
		wire.Report(wire.Fields{"type": "restored", "log_index": s.highest, "digest": loaded.Digest})
	}
}

func (s *service) onEntry(index int, entry interface{}) {
	text, _ := entry.(string) // any other command is a no-op of the solution's own
	if snapshot := s.apply(index, text); snapshot != nil {
		s.node.call("Snapshot", index, snapshot)
	}
}

// apply returns a snapshot if one is due: as in the testers, before each multiple of the threshold.
func (s *service) apply(index int, entry string) []byte {
	s.Lock()
	defer s.Unlock()
	digest, isKnown := s.digests[index]
	hasChanged := isKnown && digest != chain(0, entry)
	isNext := index == s.store.Index+1
	if !isNext && !hasChanged && s.ignores(index) {
		return nil
	}
	if !isNext {
		s.onDisorder(index)
	}
	s.digests[index] = chain(0, entry)
	s.store.Index, s.store.Digest = index, chain(s.store.Digest, entry)
	if index > s.highest || !isNext || hasChanged {
		s.highest = index
		wire.Report(wire.Fields{"type": "applied", "log_index": index, "digest": s.store.Digest})
	}
	s.execute(index, entry)
	if s.threshold == 0 || (index+1)%s.threshold != 0 {
		return nil
	}
	return s.store.snapshot()
}

// Unless the tester demands the next index, an entry may come again, and so may index 0.
func (s *service) ignores(index int) bool {
	return index <= s.store.Index && (s.threshold == 0 || !s.tester.AppliesOnce)
}

// An entry out of order is reported like any other one, and squall's checks judge it. This ends the
// node for those that the checks cannot see.
func (s *service) onDisorder(index int) {
	if index < 1 {
		wire.Fail("applyCh has a command with the index %d; the first index is 1", index)
	}
	noteLateGoroutine()
	if s.store.Index < s.highest {
		wire.Fail("applyCh has index %d where %d is next: a snapshot has set the service back from "+
			"index %d", index, s.store.Index+1, s.highest)
	}
	if len(s.digests) == 0 && index > s.store.Index && s.threshold == 0 {
		wire.Note("Most of the lab's testers remember what a server applied before its restart, so " +
			"the grader may not notice that this one leaves entries out. A service loses them.")
	}
}
