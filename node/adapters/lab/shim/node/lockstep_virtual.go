// SPDX-License-Identifier: Apache-2.0

//go:build faketime

package node

import (
	"runtime"
	"time"
)

func init() {
	sleepExactly = func(wait time.Duration) { runtime.SquallSleepExactly(int64(wait)) }
	reseedRuntime = runtime.SquallBeginStep
	runtime.SquallOnGo = sometimesLate
}
