// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"reflect"

	"squalllab/shim/wire"
)

// Handlers has the methods that peers can call, by names such as "Raft.RequestVote".
type Handlers map[string]reflect.Value

// Add takes the methods that the course's labrpc would: (args, *reply) without results.
func (h Handlers) Add(receiver reflect.Value) {
	service := reflect.Indirect(receiver).Type().Name()
	for i := 0; i < receiver.NumMethod(); i++ {
		method := receiver.Method(i)
		if t := method.Type(); t.NumIn() == 2 && t.In(1).Kind() == reflect.Ptr && t.NumOut() == 0 {
			h[service+"."+receiver.Type().Method(i).Name] = method
		}
	}
}

// find ends the node where the course's labrpc ends the test.
func (h Handlers) find(request *wire.Body) reflect.Value {
	handler, exists := h[request.Method]
	if !exists {
		wire.Fail("a peer calls %s, but there is no such exported method with args, *reply and no "+
			"result", request.Method)
	}
	if wanted := handler.Type().In(0).String(); wanted != request.ArgsType {
		wire.Fail("a peer calls %s with %s, but the method takes %s", request.Method,
			request.ArgsType, wanted)
	}
	return handler
}

func noteUsedReply(method string, reply reflect.Value) {
	if reply = reflect.Indirect(reply); reply.IsValid() && !reply.IsZero() {
		wire.Note("A Call of %s was given a reply that already had values. gob sends no 0 or false, "+
			"so the old values stay in their place.", method)
	}
}
