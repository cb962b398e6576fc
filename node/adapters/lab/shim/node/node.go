// SPDX-License-Identifier: Apache-2.0

// Package node runs one peer of a solution as a program for squall, in the place of the course's
// tester. It knows the solution by reflection alone, so that one source fits all editions.
package node

import (
	"encoding/json"
	"io"
	"os"
	"reflect"
	"time"

	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// How often a node in real time asks the solution for its role, and also after each RPC.
const roleInterval = 10 * time.Millisecond

type Solution struct {
	Make   interface{}
	Tester Tester
	// What the persister returns for no bytes. It is nil until 2020.
	NoBytes []byte
	// The time until the next timer of any goroutine. Nil in real time.
	UntilNextTimer func() time.Duration
}

type node struct {
	solution Solution
	methods  map[string]reflect.Value // valid once `made` is closed
	handlers labrpc.Handlers          // the same
	made     chan struct{}
	poke     chan struct{}
	disk     *disk
	service  *service
	watchdog watchdog
}

func Run(solution Solution) {
	n := &node{solution: solution, handlers: labrpc.Handlers{}, made: make(chan struct{}),
		poke: make(chan struct{}, 1)}
	handle := n.handle
	if solution.UntilNextTimer != nil {
		handle = newLockstep(n).step
	} else {
		go func() {
			for range time.Tick(roleInterval) {
				n.askForRole()
			}
		}()
	}
	for input := json.NewDecoder(os.Stdin); ; {
		message := new(wire.Message)
		err := input.Decode(message)
		if err == io.EOF {
			return
		}
		wire.Check(err)
		handle(message)
	}
}

// handle never waits for the solution.
func (n *node) handle(message *wire.Message) {
	switch body := &message.Body; {
	case body.Type == "init":
		n.start(message.Src, body)
	case body.InReplyTo != 0:
		labrpc.Complete(body)
	case body.Method != "":
		go n.serve(message.Src, body)
	default:
		n.service.submit(command{client: message.Src, id: body.MsgID, op: body.Type, key: body.Key,
			before: body.From, value: body.Value + body.To})
	}
}

func (n *node) start(src string, init *wire.Body) {
	wire.SetSelf(init.NodeID)
	wire.Send(src, wire.Fields{"type": "init_ok", "in_reply_to": init.MsgID}, "")
	wire.Flush()

	var peers []*labrpc.ClientEnd
	me := 0
	for i, name := range init.NodeIDs {
		peers = append(peers, labrpc.EndOf(name))
		if name == init.NodeID {
			me = i
		}
	}
	makeRaft := reflect.ValueOf(n.solution.Make)
	n.disk = openDisk(n.solution.UntilNextTimer != nil)
	persister := reflect.New(makeRaft.Type().In(2).Elem())
	persister.Interface().(interface {
		SquallAttach(state, snapshot, empty []byte, saved func(_, _ []byte))
	}).SquallAttach(n.disk.state, n.disk.snapshot, n.solution.NoBytes, n.disk.save)
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)

	n.service = newService(n, init.Settings, n.disk.snapshot)
	go n.service.applyFrom(applied)
	go n.watchdog.run()
	go n.reportRoles()
	go func() {
		defer n.watchdog.watch("Make")()
		made := callWith(makeRaft, peers, me, persister.Interface(), applied.Interface())
		raft := reflect.ValueOf(made[0].Interface())
		n.methods = methodsOf(raft)
		n.handlers.Add(raft)
		wire.Reseed()
		close(n.made)
	}()
}

func methodsOf(raft reflect.Value) map[string]reflect.Value {
	methods := map[string]reflect.Value{}
	for i := 0; i < raft.NumMethod(); i++ {
		methods[raft.Type().Method(i).Name] = raft.Method(i)
	}
	return methods
}

func callWith(function reflect.Value, arguments ...interface{}) []reflect.Value {
	values := make([]reflect.Value, len(arguments))
	for i, argument := range arguments {
		values[i] = reflect.ValueOf(argument).Convert(function.Type().In(i))
	}
	return function.Call(values)
}

// call returns nil if the solution has no such method.
func (n *node) call(name string, arguments ...interface{}) []reflect.Value {
	<-n.made
	method := n.methods[name]
	if !method.IsValid() {
		return nil
	}
	defer n.watchdog.watch(name)()
	return callWith(method, arguments...)
}

func (n *node) serve(peer string, request *wire.Body) {
	<-n.made
	defer n.watchdog.watch(request.Method)()
	labrpc.Serve(n.handlers, peer, request)
	if n.solution.UntilNextTimer == nil {
		n.askForRole()
	}
}

func (n *node) askForRole() {
	select {
	case n.poke <- struct{}{}:
	default:
	}
}

// The lab's interface does not distinguish a candidate from a follower.
func (n *node) reportRoles() {
	var lastTerm int64
	var led bool
	for range n.poke {
		state := n.call("GetState")
		term, leads := state[0].Int(), state[1].Bool()
		if term < 0 || (term == lastTerm && leads == led) {
			continue
		}
		lastTerm, led = term, leads
		n.service.onRole(int(term), leads)
		report := wire.Fields{"type": "role", "role": "follower", "term": term}
		if leads {
			report["role"], report["leader"] = "leader", wire.Self()
		}
		wire.Report(report)
	}
}
