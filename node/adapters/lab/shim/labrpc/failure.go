// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"math/rand"
	"time"

	"squalllab/shim/wire"
)

// LongDelays is the switch of the course's network. Its Raft tests set it, and its key-value tests
// do not. Set it before the first Call.
var LongDelays bool

// awaitFailure blocks a Call whose message is lost.
func (end *ClientEnd) awaitFailure(unreachable bool, sent time.Time, request string) {
	elapsed := time.Since(sent)
	delay := failureDelay(unreachable, elapsed)
	// Long delays keep a pile slow, so the course's tests pass it.
	if end.backlog != nil && !(unreachable && LongDelays) {
		var pile int
		delay, pile = end.backlog.onLoss(sent.Add(elapsed), delay)
		defer end.backlog.onReturn()
		if pile > 0 {
			wire.FailInLivelock("Retries pile up: %d lost calls from %s to %s are open at once, and their "+
				"number keeps growing. Does each heartbeat start a loop that retries for ever? The last "+
				"request is %.300s", pile, wire.Self(), end.peer, request)
		}
	}
	time.Sleep(delay)
}

// failureDelay is how much longer a Call blocks once its message is known to be lost. It is never
// 0, because callers retry in tight loops.
func failureDelay(unreachable bool, elapsed time.Duration) time.Duration {
	longest := 27 * time.Millisecond // the delay of a request on the unreliable network
	if unreachable && LongDelays {
		longest = 7 * time.Second
	} else if unreachable {
		longest = 100 * time.Millisecond
	}
	if rest := time.Duration(rand.Int63n(int64(longest))) - elapsed; rest > 0 {
		return rest
	}
	return time.Microsecond
}
