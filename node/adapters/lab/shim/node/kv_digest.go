// SPDX-License-Identifier: Apache-2.0

package node

import (
	"hash/fnv"
	"math"
	"reflect"
)

const deepestDigested = 12

// digestOf gives a command and its copy from gob the same digest. gob follows pointers, leaves out
// lower-case fields, channels and functions, and does not tell nil from empty. All of those are 0.
func digestOf(command reflect.Value) uint64 { return digestAt(command, 0) | 1 }

func digestAt(value reflect.Value, depth int) (digest uint64) {
	switch kind := value.Kind(); {
	case depth > deepestDigested:
	case kind == reflect.Ptr || kind == reflect.Interface:
		return digestAt(value.Elem(), depth+1)
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if value.Type().Field(i).IsExported() {
				digest += placed(uint64(i), digestAt(value.Field(i), depth+1))
			}
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < value.Len(); i++ {
			digest += placed(uint64(i), digestAt(value.Index(i), depth+1))
		}
	case kind == reflect.Map:
		for pair := value.MapRange(); pair.Next(); {
			digest += placed(digestAt(pair.Key(), depth+1), digestAt(pair.Value(), depth+1))
		}
	case kind == reflect.String && value.Len() > 0:
		hash := fnv.New64a()
		hash.Write([]byte(value.String()))
		return hash.Sum64()
	case kind == reflect.Bool && value.Bool():
		return 1
	case value.CanInt():
		return uint64(value.Int())
	case value.CanUint():
		return value.Uint()
	case value.CanFloat():
		return math.Float64bits(value.Float())
	}
	return digest
}

// placed mixes a digest with its place, so that the sum of several depends on their order.
func placed(place, digest uint64) uint64 {
	if digest == 0 {
		return 0
	}
	mixed := (digest + (place+1)*0x9e3779b97f4a7c15) * 0xbf58476d1ce4e5b9
	mixed = (mixed ^ mixed>>29) * 0x94d049bb133111eb
	return mixed ^ mixed>>32
}
