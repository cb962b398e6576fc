// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"math/rand"
	"reflect"
	"runtime"
	"sync"
	"time"

	"squalllab/shim/hooks"
	"squalllab/shim/labrpc"
	tester "squalllab/shim/tester1"
	"squalllab/shim/wire"
)

const (
	// The lab's tests have a maxraftstate of 1,000 bytes, and squall's copies this threshold.
	usualMaxRaftState, usualThreshold = 1000, 14

	callsPerStall = 16
	shortestStall = time.Millisecond
	stallScales   = 7 // each doubles it
)

// kvServer runs the student's key-value server, and watches the interface between it and its Raft.
type kvServer struct {
	// A goroutine may lose the processor at any point, but in virtual time it never does. Outside
	// the lab's own tests squall therefore holds some of those that call Start.
	stalls bool

	sync.Mutex
	raft     reflect.Value
	applyCh  reflect.Value
	handlers map[string]string // by goroutine: the clerk's operation that it serves
	entries  entries
}

// start calls StartKVServer, and returns the receivers of RPCs. The first one is the Raft.
func (s *kvServer) start(function reflect.Value, peers []*labrpc.ClientEnd, me int,
	persister interface{}, settings *wire.Settings) []reflect.Value {
	maxRaftState := -1
	if settings.SnapshotThreshold > 0 {
		maxRaftState = settings.SnapshotThreshold * usualMaxRaftState / usualThreshold
	}
	tester.MaxRaftState = maxRaftState
	s.stalls = settings.NoopOnElection
	s.entries = newEntries(maxRaftState > 0)
	hooks.Current = s

	var services []reflect.Value
	if function.Type().NumIn() == 4 {
		services = callWith(function, peers, me, persister, maxRaftState)
	} else {
		list := callWith(function, peers, tester.GRP0, me, persister, maxRaftState)[0]
		for i := 0; i < list.Len(); i++ {
			services = append(services, reflect.ValueOf(list.Index(i).Interface()))
		}
	}
	s.Lock()
	defer s.Unlock()
	if !s.raft.IsValid() {
		wire.Fail("StartKVServer has returned without a call of Raft's Make")
	}
	return append([]reflect.Value{s.raft}, services...)
}

// The first line of a stack is "goroutine 17 [running]:".
func goroutineName() string {
	var line [32]byte
	name, _, _ := bytes.Cut(line[:runtime.Stack(line[:], false)], []byte(" ["))
	return string(name)
}

// serving returns the function to call when the handler has returned.
func (s *kvServer) serving(operation string) func() {
	goroutine := goroutineName()
	s.Lock()
	defer s.Unlock()
	s.handlers[goroutine] = operation
	return func() {
		s.Lock()
		defer s.Unlock()
		delete(s.handlers, goroutine)
	}
}

func (s *kvServer) Making(applyCh interface{}) func(raft interface{}) {
	s.Lock()
	defer s.Unlock()
	s.applyCh = reflect.ValueOf(applyCh)
	return func(raft interface{}) {
		s.Lock()
		defer s.Unlock()
		s.raft = reflect.ValueOf(reflect.ValueOf(raft).Elem().Interface())
	}
}

// operationOf is the one that this goroutine serves. Some services call Start in a goroutine of
// their own; it is then known only while a single handler runs.
func (s *kvServer) operationOf(goroutine string) string {
	s.Lock()
	defer s.Unlock()
	if operation, isHandler := s.handlers[goroutine]; isHandler {
		return operation
	}
	if len(s.handlers) == 1 {
		for _, operation := range s.handlers {
			return operation
		}
	}
	return "the service"
}

func (s *kvServer) Starting(command interface{}) func(index, term, leads interface{}) {
	operation := s.operationOf(goroutineName())
	own := started{operation, digestOf(reflect.ValueOf(command))}
	shown := labrpc.Show(reflect.ValueOf(command))
	time.Sleep(s.drawStall())
	return func(index, term, leads interface{}) {
		result := func(pointer interface{}) reflect.Value { return reflect.ValueOf(pointer).Elem() }
		if !result(leads).Bool() {
			return
		}
		at := int(result(index).Int())
		wire.Trace(wire.Facts{Type: "trace_start", Operation: operation, Index: at},
			"Start returns index %d in term %v for %s", at, result(term), shown)
		s.Lock()
		s.entries.onStart(at, own)
		s.Unlock()
		if stall := s.drawStall(); stall > 0 {
			wire.Trace(wire.Facts{Type: "trace", Operation: operation},
				"its goroutine rests for %v after Start, as on a busy machine", stall)
			time.Sleep(stall)
		}
	}
}

func (s *kvServer) drawStall() time.Duration {
	if !s.stalls || rand.Intn(callsPerStall) != 0 {
		return 0
	}
	return shortestStall << rand.Intn(stallScales)
}

func (s *kvServer) IsApplyMsg(value interface{}) bool {
	s.Lock()
	defer s.Unlock()
	return s.applyCh.IsValid() && reflect.TypeOf(value) == s.applyCh.Type().Elem()
}

// A service may pass an ApplyMsg on, through channels of its own.
func (s *kvServer) Received(channel, value interface{}) {
	s.Lock()
	defer s.Unlock()
	from, message := reflect.ValueOf(channel), reflect.Indirect(reflect.ValueOf(value))
	if from.Kind() == reflect.Chan && from.Pointer() == s.applyCh.Pointer() && message.IsValid() {
		s.entries.onMessage(message)
	}
}
