// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"math/rand"
	"time"
)

// LongDelays is the switch of the course's network. Its Raft tests set it, and its key-value tests
// do not. Set it before the first Call.
var LongDelays bool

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
