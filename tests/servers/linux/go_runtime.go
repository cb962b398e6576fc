// SPDX-License-Identifier: Apache-2.0

// Programs that depend on the sysmon thread of Go's runtime, which the simulator lets doze. Each
// prints its longest delay in milliseconds. With the argument "idle", it only waits for timers.
package main

import (
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

const (
	rounds    = 7
	holdingMs = 2000
)

func sleepInSyscall(milliseconds int64) {
	left := syscall.NsecToTimespec(milliseconds * 1e6)
	for syscall.Nanosleep(&left, &left) == syscall.EINTR {
	}
}

func pollInSyscall() {
	epoll, _ := syscall.EpollCreate1(0)
	defer syscall.Close(epoll)
	var event syscall.EpollEvent
	syscall.Syscall6(syscall.SYS_EPOLL_PWAIT, uintptr(epoll), uintptr(unsafe.Pointer(&event)), 1,
		holdingMs, 0, 0)
}

func readInSyscall() {
	var pipe [2]int
	syscall.Pipe(pipe[:])
	time.AfterFunc(time.Millisecond, func() { syscall.Close(pipe[1]) })
	syscall.Read(pipe[0], make([]byte, 1))
	syscall.Close(pipe[0])
}

// longestDelay tells how long a goroutine waits for the only processor, which `hold` keeps right
// after an idle time.
func longestDelay(hold func(hasRun *atomic.Bool)) time.Duration {
	var longest time.Duration
	for round := 0; round < rounds; round++ {
		time.Sleep(130 * time.Millisecond)
		var hasRun atomic.Bool
		delay, start := make(chan time.Duration, 1), time.Now()
		go func() {
			hasRun.Store(true)
			delay <- time.Since(start)
		}()
		hold(&hasRun)
		if one := <-delay; one > longest {
			longest = one
		}
	}
	return longest
}

func main() {
	runtime.GOMAXPROCS(1)
	if len(os.Args) > 1 {
		for tick := 0; tick < 200; tick++ {
			time.Sleep(50500 * time.Microsecond)
		}
		return
	}
	show := func(name string, hold func(*atomic.Bool)) {
		fmt.Fprintf(os.Stderr, "%s: %d\n", name, longestDelay(hold).Milliseconds())
	}
	show("sleep", func(*atomic.Bool) { sleepInSyscall(holdingMs) })
	show("poll", func(*atomic.Bool) { pollInSyscall() })
	show("read", func(*atomic.Bool) { readInSyscall() })
	show("loop", func(hasRun *atomic.Bool) {
		for !hasRun.Load() {
			time.Now()
		}
	})
}
