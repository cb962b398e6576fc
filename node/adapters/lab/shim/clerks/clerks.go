// SPDX-License-Identifier: Apache-2.0

// Package clerks performs squall's operations with the student's clerks. All of them share one
// process, as in the lab: some take their ids from a counter in their package.
package clerks

import (
	"math/rand"
	"reflect"
	"sync"
	"time"

	"squalllab/shim/labrpc"
	tester "squalllab/shim/tester1"
	"squalllab/shim/wire"
)

// Maelstrom's error codes.
const (
	unknown  = 13
	mismatch = 22
)

// A Call takes almost no virtual time, and many clerks retry without a pause. So each further Call
// for one request waits longer, up to this time.
const longestPause = 25 * time.Millisecond

type Clerks struct {
	makeClerk reflect.Value
	nodes     []string
	byClient  map[string]*clerk
	ledger    *ledger
}

func New(makeClerk interface{}) *Clerks {
	return &Clerks{makeClerk: reflect.ValueOf(makeClerk), byClient: map[string]*clerk{},
		ledger: newLedger()}
}

// Handle never waits for the solution.
func (all *Clerks) Handle(message *wire.Message) {
	switch body := &message.Body; {
	case body.Type == "init":
		all.nodes = body.NodeIDs
		wire.SetSelf(body.NodeID)
		wire.Send(message.Src, wire.Fields{"type": "init_ok", "in_reply_to": body.MsgID}, "")
	case body.InReplyTo != 0:
		labrpc.Complete(body)
	default:
		c := all.byClient[message.Src]
		if c == nil || !c.begin(body.Operation) {
			c = &clerk{all: all, operation: body.Operation, isBusy: true, known: map[string]versioned{}}
			all.byClient[message.Src] = c
		}
		go c.perform(message.Src, body)
	}
}

type clerk struct {
	all   *Clerks
	own   reflect.Value        // what MakeClerk has returned
	known map[string]versioned // by key: what this clerk has seen last

	sync.Mutex
	operation   string
	calls       int // for the current method
	isBusy      bool
	isAbandoned bool
}

// A clerk cannot give up. If its client has done so, the clerk makes no further Call.
func (c *clerk) begin(operation string) bool {
	c.Lock()
	defer c.Unlock()
	if c.isBusy {
		c.isAbandoned = true
		return false
	}
	c.operation, c.isBusy = operation, true
	return true
}

func (c *clerk) beforeCall() (operation string) {
	c.Lock()
	c.calls++
	operation, isAbandoned := c.operation, c.isAbandoned
	pause := time.Duration(c.calls-len(c.all.nodes)) * time.Millisecond
	c.Unlock()
	if isAbandoned {
		select {}
	}
	if pause > longestPause {
		pause = longestPause
	}
	if pause > 0 {
		time.Sleep(pause)
	}
	return operation
}

func (c *clerk) make() {
	var ends []*labrpc.ClientEnd
	for _, node := range c.all.nodes {
		ends = append(ends, labrpc.EndOfClerk(node, c.beforeCall))
	}
	arguments := []reflect.Value{reflect.ValueOf(ends)}
	if c.all.hasVersions() {
		clnt, names := tester.SquallClnt(ends)
		arguments = []reflect.Value{reflect.ValueOf(clnt), reflect.ValueOf(names)}
	} else { // as the tester does until 2024, so that a server's number is no hint
		rand.Shuffle(len(ends), func(a, b int) { ends[a], ends[b] = ends[b], ends[a] })
	}
	c.own = reflect.ValueOf(c.all.makeClerk.Call(arguments)[0].Interface())
}

func (all *Clerks) hasVersions() bool { return all.makeClerk.Type().NumIn() == 2 }

func (c *clerk) call(name string, arguments ...interface{}) []reflect.Value {
	method := c.own.MethodByName(name)
	if !method.IsValid() || method.Type().NumIn() != len(arguments) {
		wire.Fail("the clerk has no method %s with %d parameters", name, len(arguments))
	}
	values := make([]reflect.Value, len(arguments))
	for i, argument := range arguments {
		values[i] = reflect.ValueOf(argument).Convert(method.Type().In(i))
	}
	c.Lock()
	c.calls = 0
	c.Unlock()
	results := method.Call(values)
	wire.Trace(wire.Facts{Type: "trace_return", Operation: c.operation}, "the clerk's %s",
		labrpc.ShowCall(name, values, results))
	return results
}

func (c *clerk) perform(client string, request *wire.Body) {
	if !c.own.IsValid() {
		c.make()
	}
	reply := wire.Fields{"type": request.Type + "_ok"}
	switch {
	case c.all.hasVersions():
		reply = c.performWithVersions(request)
	case request.Type == "read":
		reply["value"] = c.call("Get", request.Key)[0].String()
	case request.Type == "write":
		c.call("Put", request.Key, request.Value)
	default:
		c.call("Append", request.Key, request.Value)
	}
	c.Lock()
	c.isBusy = false
	c.Unlock()
	reply["in_reply_to"] = request.MsgID
	wire.Send(client, reply, c.operation+" ends")
}
