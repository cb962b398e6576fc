// SPDX-License-Identifier: Apache-2.0

package node

import (
	"math/rand"
	"path"
	"reflect"
	"runtime"
	"time"

	"squalllab/shim/wire"
)

// In the lab an RPC is a chain of goroutines, and often returns before an older goroutine gets its
// first turn. In virtual time a node would always finish all its work between two messages.
const (
	lateGoroutines = 16 // one in so many
	latestStart    = time.Millisecond
)

// Only a build for virtual time writes this, and there one goroutine runs at a time.
var lastLate struct {
	code uintptr
	at   time.Time
}

func sometimesLate(work func()) func() {
	if rand.Intn(lateGoroutines) != 0 {
		return work
	}
	return func() {
		lastLate.code, lastLate.at = reflect.ValueOf(work).Pointer(), time.Now()
		sleepExactly(time.Duration(rand.Int63n(int64(latestStart))))
		work()
	}
}

// noteLateGoroutine names the likely cause of a mistake that has just shown.
func noteLateGoroutine() {
	if time.Since(lastLate.at) > 2*latestStart {
		return
	}
	file, line := runtime.FuncForPC(lastLate.code).FileLine(lastLate.code)
	wire.Note("The goroutine of %s:%d began late, as any may. In the lab that is chance, so the "+
		"grader may not notice this bug.", path.Base(file), line)
}
