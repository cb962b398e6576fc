// SPDX-License-Identifier: Apache-2.0

package node

import (
	"reflect"

	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// entries reports what a key-value service receives from its Raft. The commands and the snapshots
// are the student's own, so each entry has a digest of its own, and a snapshot has none.
type entries struct {
	hasSnapshots bool
	last         int  // the highest index so far
	mayLeap      bool // a snapshot may have covered the next indexes
	digests      map[int]uint64
	starts       map[int][]started // by the index that Start has returned
}

type started struct {
	operation string
	digest    uint64
}

func newEntries(hasSnapshots bool) entries {
	return entries{hasSnapshots: hasSnapshots, mayLeap: hasSnapshots, digests: map[int]uint64{},
		starts: map[int][]started{}}
}

func (e *entries) onStart(index int, own started) { e.starts[index] = append(e.starts[index], own) }

// Until 2020 each student chose a way to deliver snapshots, or none at all.
func (e *entries) onMessage(message reflect.Value) {
	field := message.FieldByName
	isSet := func(name string) bool { return field(name).Kind() == reflect.Bool && field(name).Bool() }
	index, isEntry := field("CommandIndex"), isSet("CommandValid")
	if !field("CommandValid").IsValid() {
		index, isEntry = field("Index"), !isSet("UseSnapshot")
	}
	hasOwnSnapshots := e.hasSnapshots && !field("SnapshotValid").IsValid()
	e.mayLeap = e.mayLeap || hasOwnSnapshots
	if !isEntry || !index.CanInt() || index.Int() < 1 {
		e.mayLeap = e.mayLeap || e.hasSnapshots
		return
	}
	command := field("Command")
	if command.Kind() == reflect.Interface {
		command = command.Elem()
	}
	if hasOwnSnapshots && mayBeSnapshot(command, message.Type()) {
		return
	}
	e.onEntry(int(index.Int()), command)
}

func mayBeSnapshot(command reflect.Value, message reflect.Type) bool {
	command = reflect.Indirect(command)
	return !command.IsValid() || command.Kind() == reflect.Slice ||
		command.Type().PkgPath() == message.PkgPath()
}

// An index that is too high is reported like any other one, and squall's checks judge it.
func (e *entries) onEntry(index int, command reflect.Value) {
	digest := digestOf(command)
	if known, isKnown := e.digests[index]; index <= e.last && (!isKnown || known == digest) {
		// Many services skip such an entry.
		if !e.mayLeap {
			wire.Trace(wire.Facts{Type: "repeated_delivery"}, "Raft delivers index %d after index %d",
				index, e.last)
		}
		return
	}
	if index > e.last+1 && e.mayLeap {
		wire.Report(wire.Fields{"type": "restored", "log_index": index - 1})
	}
	wire.Report(wire.Fields{"type": "applied", "log_index": index, "digest": digest})
	e.last, e.mayLeap, e.digests[index] = index, false, digest

	for _, own := range e.starts[index] {
		delivery := wire.Facts{Type: "trace_delivery", Operation: own.operation}
		if own.digest == digest {
			wire.Trace(delivery, "applyCh delivers this command at index %d", index)
		} else {
			wire.Trace(delivery, "applyCh delivers another command at index %d: %s", index,
				labrpc.Show(command))
		}
	}
	delete(e.starts, index)
}
