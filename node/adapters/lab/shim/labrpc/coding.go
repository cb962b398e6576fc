// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"sync"

	"squalllab/shim/labgob"
	"squalllab/shim/wire"
)

func encode(value reflect.Value, what string) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).EncodeValue(value); err != nil {
		wire.Fail("cannot encode %s: %v", what, err)
	}
	return buffer.Bytes()
}

// Each message begins with the definitions of its types, and compiling those costs more than all
// else that a node does with it. So a decoder that knows them is kept.
type warmDecoder struct {
	input   bytes.Reader
	decoder *gob.Decoder
}

var decoders = struct {
	sync.Mutex
	byDefinitions map[string]*warmDecoder
}{byDefinitions: map[string]*warmDecoder{}}

func decode(text string, into reflect.Value, what string) {
	data := wire.Bytes(text)
	definitions := data[:lengthOfDefinitions(data)]
	decoders.Lock()
	defer decoders.Unlock()
	if warm := decoders.byDefinitions[string(definitions)]; warm != nil {
		// This fails if the value defines further types, within an interface.
		if warm.input.Reset(data[len(definitions):]); warm.decoder.DecodeValue(into) == nil {
			return
		}
	}
	fresh := new(warmDecoder)
	fresh.input.Reset(data)
	fresh.decoder = gob.NewDecoder(&fresh.input)
	if err := fresh.decoder.DecodeValue(into); err != nil {
		wire.Fail("cannot decode %s: %v", what, err)
	}
	decoders.byDefinitions[string(definitions)] = fresh
}

// A gob stream has parts that begin with their length and a type's id. The id of a definition is
// negative, which makes its encoding odd.
func lengthOfDefinitions(data []byte) int {
	for at := 0; ; {
		length, start := readUint(data, at)
		if id, _ := readUint(data, start); id%2 == 0 {
			return at
		}
		at = start + length
	}
}

// A number below 128 is one byte. A larger one has the negated count of its bytes first.
func readUint(data []byte, at int) (number, next int) {
	if data[at] < 128 {
		return int(data[at]), at + 1
	}
	next = at + 1 - int(int8(data[at]))
	for _, b := range data[at+1 : next] {
		number = number<<8 | int(b)
	}
	return number, next
}
