// SPDX-License-Identifier: Apache-2.0

package node

import (
	"math/rand"
	"runtime"
	"time"

	"squalllab/shim/clerks"
	"squalllab/shim/wire"
)

const (
	// A solution that polls every few microseconds would need as many steps.
	shortestStep = time.Millisecond

	longestWithoutRole = 100 * time.Millisecond

	stepsPerLookAtMemory = 128
	leastGarbage         = 8 << 20 // bytes
)

// program is a node, or the clerks.
type program interface {
	handle(message *wire.Message)
	finishStep(now time.Duration, hadMessages bool)
}

type clerksProgram struct{ *clerks.Clerks }

// No two clerks begin in the same nanosecond, since some take the time as their id.
func (c clerksProgram) handle(message *wire.Message) {
	c.Handle(message)
	settle()
}

func (clerksProgram) finishStep(time.Duration, bool) {}

// lockstep runs the program in the simulator's time. The program is built so that Go's clock moves
// only when all goroutines wait, and then jumps to the next timer.
type lockstep struct {
	program        program
	untilNextTimer func() time.Duration
	origin         time.Time // Go's time at the simulator's time 0
	steps          int
	collectAt      uint64
}

func newLockstep(p program, solution Solution) *lockstep {
	wire.Batch()
	return &lockstep{program: p, untilNextTimer: solution.UntilNextTimer, collectAt: leastGarbage}
}

// A timer of package time fires late, as a real one does. The build for virtual time replaces this.
var sleepExactly = time.Sleep

var reseedRuntime = func() {}

// settle returns when all other goroutines wait.
func settle() { sleepExactly(time.Nanosecond) }

// In the lab all peers and clerks read one clock, and some solutions order their messages by it.
func originAt(now time.Duration) time.Time {
	const (
		shared = 1257894010 // ten seconds after Go's virtual clock begins
		// Nodes that start together must not take the same seed from the clock. No message is as fast.
		mostAhead = 10 * time.Microsecond
		// Beside real nodes, the clerks get the machine's uptime: too far to go for a ticker.
		farthest = time.Hour
	)
	if now > farthest {
		return time.Now().Add(-now)
	}
	return time.Unix(shared, rand.Int63n(int64(mostAhead)))
}

func (l *lockstep) step(step *wire.Message) {
	now := time.Duration(step.Body.NowMicros) * time.Microsecond
	if l.steps == 0 {
		l.origin = originAt(now)
	}
	wire.DrawForPeers()
	l.steps++
	if l.steps%stepsPerLookAtMemory == 0 {
		l.collectGarbage() // first, so that its goroutines have ended when the step does
	}
	reseedRuntime()
	sleepExactly(time.Until(l.origin.Add(now)) + time.Microsecond) // past the timers that are due
	messages := step.Body.Messages
	for i := range messages {
		l.program.handle(&messages[i])
	}
	if len(messages) > 0 {
		settle()
	}
	l.program.finishStep(now, len(messages) > 0)

	wait := l.untilNextTimer()
	if wait < shortestStep {
		wait = shortestStep
	}
	wake := (time.Since(l.origin) + wait + time.Microsecond - 1).Microseconds()
	wire.EndStep(wake)
}

// A collection that began by itself would change the order of the solution's goroutines.
func (l *lockstep) collectGarbage() {
	var memory runtime.MemStats
	if runtime.ReadMemStats(&memory); memory.HeapAlloc < l.collectAt {
		return
	}
	runtime.GC()
	runtime.ReadMemStats(&memory)
	l.collectAt = 2*memory.HeapAlloc + leastGarbage
}
