// SPDX-License-Identifier: Apache-2.0

package labgob

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"sync"

	"squalllab/shim/wire"
)

var searched sync.Map // the types that noteLowerCase has seen

// noteLowerCase names the fields within a type that gob silently leaves out.
func noteLowerCase(within reflect.Type) {
	if _, isKnown := searched.LoadOrStore(within, true); isKnown || within == nil {
		return
	}
	switch reflect.New(within).Interface().(type) {
	case gob.GobEncoder, encoding.BinaryMarshaler: // such as time.Time
		return
	}
	switch within.Kind() {
	case reflect.Map:
		noteLowerCase(within.Key())
		noteLowerCase(within.Elem())
	case reflect.Array, reflect.Ptr, reflect.Slice:
		noteLowerCase(within.Elem())
	case reflect.Struct:
		for i := 0; i < within.NumField(); i++ {
			if field := within.Field(i); field.IsExported() {
				noteLowerCase(field.Type)
			} else {
				wire.Note("The field %s of %v is in lower case, so it is neither sent nor persisted.",
					field.Name, within)
			}
		}
	}
}
