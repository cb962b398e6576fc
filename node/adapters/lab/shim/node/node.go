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

	"squalllab/shim/clerks"
	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// How often a node in real time asks the solution for its role, and also after each RPC.
const roleInterval = 10 * time.Millisecond

type Solution struct {
	Make   interface{}
	Tester Tester
	// Of a key-value service, in place of the two above.
	StartServer, MakeClerk interface{}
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
	service  *service      // squall's own, on the solution's Raft; or else:
	kvServer *kvServer     // the solution's
	askedAt  time.Duration // for the role, in lockstep
	watchdog watchdog
}

func Run(solution Solution) {
	n := &node{solution: solution, handlers: labrpc.Handlers{}, made: make(chan struct{}),
		poke: make(chan struct{}, 1)}
	handle := n.handle
	if len(os.Args) > 1 && os.Args[1] == "clerks" {
		handle = newLockstep(clerksProgram{clerks.New(solution.MakeClerk)}, solution).step
	} else if solution.UntilNextTimer != nil {
		handle = newLockstep(n, solution).step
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
		// Some services take the time as the id of a command.
		if body.Operation != "" && n.solution.UntilNextTimer != nil {
			settle()
		}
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
	n.disk = openDisk(n.solution.UntilNextTimer != nil)
	go n.watchdog.run()
	go n.reportRoles()
	if n.solution.StartServer != nil {
		n.startServer(peers, me, init.Settings)
	} else {
		n.startRaft(peers, me, init.Settings)
	}
}

// persisterAs takes the type of the parameter, which differs between the editions.
func (n *node) persisterAs(pointer reflect.Type) interface{} {
	persister := reflect.New(pointer.Elem()).Interface()
	persister.(interface {
		SquallAttach(state, snapshot, empty []byte, saved func(_, _ []byte))
	}).SquallAttach(n.disk.state, n.disk.snapshot, n.solution.NoBytes, n.disk.save)
	return persister
}

func (n *node) startRaft(peers []*labrpc.ClientEnd, me int, settings *wire.Settings) {
	makeRaft := reflect.ValueOf(n.solution.Make)
	persister := n.persisterAs(makeRaft.Type().In(2))
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	n.service = newService(n, settings, n.disk.snapshot)
	go n.service.applyFrom(applied)
	go func() {
		defer n.watchdog.watch("Make")()
		made := callWith(makeRaft, peers, me, persister, applied.Interface())
		n.open(reflect.ValueOf(made[0].Interface()))
	}()
}

func (n *node) startServer(peers []*labrpc.ClientEnd, me int, settings *wire.Settings) {
	function := reflect.ValueOf(n.solution.StartServer)
	persister := n.persisterAs(function.Type().In(function.Type().NumIn() - 2))
	n.kvServer = &kvServer{handlers: map[string]string{}}
	go func() {
		defer n.watchdog.watch("StartKVServer")()
		n.open(n.kvServer.start(function, peers, me, persister, settings)...)
	}()
}

// open lets RPCs reach these receivers. The first one is the Raft.
func (n *node) open(receivers ...reflect.Value) {
	n.methods = methodsOf(receivers[0])
	for _, receiver := range receivers {
		n.handlers.Add(receiver)
	}
	wire.Reseed()
	close(n.made)
}

// finishStep runs in lockstep, when all goroutines wait.
func (n *node) finishStep(now time.Duration, hadMessages bool) {
	n.disk.flush()
	// In most steps a ticker of the solution wakes up, and finds nothing to do.
	if hadMessages || wire.HasUnsent() || now >= n.askedAt+longestWithoutRole {
		n.askedAt = now
		n.askForRole()
		settle()
		n.disk.flush()
	}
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
	if request.Operation != "" {
		defer n.kvServer.serving(request.Operation)()
	}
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
		if n.service != nil {
			n.service.onRole(int(term), leads)
		}
		report := wire.Fields{"type": "role", "role": "follower", "term": term}
		if leads {
			report["role"], report["leader"] = "leader", wire.Self()
		}
		wire.Report(report)
	}
}
