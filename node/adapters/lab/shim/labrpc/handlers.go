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

// hasValues looks through pointers and empty containers, as gob does. depth bounds a cycle.
func hasValues(value reflect.Value, depth int) bool {
	if !value.IsValid() || depth == 0 {
		return false
	}
	switch value.Kind() {
	case reflect.Ptr, reflect.Interface:
		return hasValues(value.Elem(), depth-1)
	case reflect.Slice, reflect.Map:
		return value.Len() > 0
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if value.Type().Field(i).IsExported() && hasValues(value.Field(i), depth-1) {
				return true
			}
		}
		return false
	}
	return !value.IsZero()
}

func noteUsedReply(method string, reply reflect.Value) {
	if hasValues(reply, 8) {
		wire.Note("A Call of %s was given a reply that already had values. gob sends no 0 or false, "+
			"so the old values stay in their place.", method)
	}
}
