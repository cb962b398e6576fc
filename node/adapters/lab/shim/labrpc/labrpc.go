// SPDX-License-Identifier: Apache-2.0

// Package labrpc carries a solution's RPCs as messages of squall.
package labrpc

import (
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"time"

	"squalllab/shim/wire"
)

type ClientEnd struct{ peer string }

func EndOf(peer string) *ClientEnd { return &ClientEnd{peer} }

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
	request := describe(method, reflect.ValueOf(args))
	answer := make(chan *wire.Body, 1)
	calls.Lock()
	calls.lastID++
	request.MsgID = calls.lastID
	calls.open[request.MsgID] = answer
	calls.Unlock()
	sent := time.Now()
	wire.Send(end.peer, request, show(method, reflect.ValueOf(args)))

	body := <-answer
	if body.Type == "lost" {
		time.Sleep(failureDelay(body.Unreachable, time.Since(sent)))
		return false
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
	wire.Send(from, &wire.Body{
		Type:      request.Type + "_reply",
		InReplyTo: request.MsgID,
		Data:      wire.Text(encode(reply, "the reply of "+request.Method)),
		Term:      termIn(reply),
		Entries:   request.Entries,
	}, show(request.Method+" returns", reply))
}

func shortName(method string) string { return method[strings.LastIndex(method, ".")+1:] }
