// SPDX-License-Identifier: Apache-2.0

// Package labrpc carries a solution's RPCs as messages of squall.
package labrpc

import (
	"fmt"
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"time"

	"squalllab/shim/wire"
)

type ClientEnd struct {
	peer       string
	beforeCall func() (operation string) // nil for a Raft
	backlog    *backlog                  // nil for a clerk, which has one call open
}

func EndOf(peer string) *ClientEnd { return &ClientEnd{peer: peer, backlog: new(backlog)} }

// EndOfClerk traces each Call as a part of the operation that beforeCall returns.
func EndOfClerk(server string, beforeCall func() string) *ClientEnd {
	return &ClientEnd{peer: server, beforeCall: beforeCall}
}

var calls = struct {
	sync.Mutex
	lastID uint64
	open   map[uint64]chan *wire.Body
}{
	// A reply to an earlier process of this node must not fit a call of this one.
	lastID: uint64(rand.Int31()),
	open:   map[uint64]chan *wire.Body{},
}

// Call blocks until the reply arrives, or until the network says that it has lost a message.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	request, shown := describe(method, reflect.ValueOf(args)), show(method, reflect.ValueOf(args))
	if end.beforeCall == nil {
		return end.exchange(request, shown, reply)
	}
	request.Type, request.Operation = "client", end.beforeCall()
	wire.Trace(wire.Facts{Type: "trace_call", Operation: request.Operation, Peer: end.peer},
		"calls %s: %s", end.peer, shown)
	ok := end.exchange(request, request.Operation, reply)
	step := wire.Facts{Type: "trace", Operation: request.Operation}
	if ok {
		wire.Trace(step, "%s returns %s", end.peer, Show(reflect.ValueOf(reply)))
	} else {
		wire.Trace(step, "the call to %s fails", end.peer)
	}
	return ok
}

func (end *ClientEnd) exchange(request *wire.Body, shown string, reply interface{}) bool {
	method := request.Method
	answer := make(chan *wire.Body, 1)
	calls.Lock()
	calls.lastID++
	request.MsgID = calls.lastID
	calls.open[request.MsgID] = answer
	calls.Unlock()
	sent := time.Now()
	wire.Send(end.peer, request, shown)

	body := <-answer
	if body.Type == "lost" {
		end.awaitFailure(body.Unreachable, sent, shown)
		return false
	}
	if end.backlog != nil {
		end.backlog.onReply()
	}
	noteUsedReply(method, reflect.ValueOf(reply))
	decode(body.Data, reflect.ValueOf(reply), "the reply of "+method)
	return true
}

// Complete ends the Call that this reply or notice of loss is for.
func Complete(body *wire.Body) {
	calls.Lock()
	defer calls.Unlock()
	if answer, isOpen := calls.open[body.InReplyTo]; isOpen {
		delete(calls.open, body.InReplyTo)
		answer <- body
	}
}

// Serve calls the method that the request names, and sends the reply.
func Serve(handlers Handlers, from string, request *wire.Body) {
	handler := handlers.find(request)
	args := reflect.New(handler.Type().In(0))
	decode(request.Data, args, "the arguments of "+request.Method)
	reply := reflect.New(handler.Type().In(1).Elem())
	handler.Call([]reflect.Value{args.Elem(), reply})
	shown := show(request.Method+" returns", reply)
	if request.Operation != "" {
		shown = request.Operation + ": " + shown
	}
	wire.Send(from, &wire.Body{
		Type:      request.Type + "_reply",
		InReplyTo: request.MsgID,
		Data:      wire.Text(encode(reply, "the reply of "+request.Method)),
		Term:      termIn(reply),
		Entries:   request.Entries,
	}, shown)
}

func shortName(method string) string { return method[strings.LastIndex(method, ".")+1:] }

// Show gives "{Key:k1 Value:x}".
func Show(value reflect.Value) string { return strings.TrimPrefix(show("", value), " ") }

// ShowCall gives `Put("k1", "x", 3) returns "ErrMaybe"`.
func ShowCall(method string, arguments, results []reflect.Value) string {
	list := func(values []reflect.Value) string {
		var texts []string
		for _, value := range values {
			if value.Kind() == reflect.String {
				texts = append(texts, fmt.Sprintf("%.60q", value.String()))
			} else {
				texts = append(texts, Show(value))
			}
		}
		return strings.Join(texts, ", ")
	}
	return method + "(" + list(arguments) + ") returns " + list(results)
}
