// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// Go's build tag faketime gives a clock that moves only when all goroutines wait. An overlay adds
// the rest, without a change to the installed Go: the time of the next timer, and a seed for all
// that the runtime draws, such as the order of a select or of a map.
const virtualRuntime = `package runtime

import "unsafe"

// The runtime also draws for its caches and profiles, as often as addresses and collections have it.
// So timers and selects have a generator of their own, and each step renews the other one.
var squallState, squallSchedule uint64

func SquallBeginStep() { squallState = squallDraw(&squallSchedule) }

//go:nosplit
func squallRandom() uint64 { return squallDraw(&squallState) }

//go:nosplit
func squallDraw(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	x := (*state ^ *state>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

var squallSeeded bool

// The scheduler draws numbers too, on its own stack, and as often as threads happen to wake.
//
//go:nosplit
func squallInGoroutine() bool { return squallSeeded && getg() == getg().m.curg }

func init() {
	for _, digit := range gogetenv("SQUALL_SEED") {
		squallState = squallState*10 + uint64(digit)
	}
	squallSeeded, squallSchedule = true, squallRandom()
	// Solutions take the clock as a seed, some of them while their package starts. The first step
	// then moves it on to the time of all nodes.
	faketime += int64(squallRandom() % 1e9)
}

var squallLastNow int64

// No two readings of a real clock are equal, and solutions compare them with After and Before.
func squallNow() int64 {
	if squallLastNow++; squallLastNow < faketime {
		squallLastNow = faketime
	}
	return squallLastNow
}

var squallIsExact bool

// A real timer fires after its deadline, on Linux by up to a millisecond.
func SquallLate(wait int64) int64 {
	if squallIsExact || wait <= 0 || wait > 1<<62 {
		squallIsExact = false
		return wait
	}
	return wait + 50e3 + int64(squallDraw(&squallSchedule)%950e3)
}

func SquallSleepExactly(wait int64) {
	squallIsExact = true
	timeSleep(wait)
}

// SquallOnGo may replace the function of a go statement of the solution.
var SquallOnGo func(func()) func()

func squallOnGo(fn *funcval) *funcval {
	const ofSolution = "squalllab/solution/"
	if SquallOnGo == nil || fn == nil || !squallInGoroutine() {
		return fn
	}
	name := funcname(findfunc(fn.fn))
	if len(name) < len(ofSolution) || name[:len(ofSolution)] != ofSolution {
		return fn
	}
	replaced := SquallOnGo(*(*func())(unsafe.Pointer(&fn)))
	return *(**funcval)(unsafe.Pointer(&replaced))
}

// A goroutine may have woken in the same nanosecond as the caller, and not have run yet.
func SquallUntilNextTimer() int64 {
	if !runqempty(getg().m.p.ptr()) || !sched.runq.empty() {
		return 0
	}
	return timeSleepUntil() - faketime
}
`

const virtualTime = `package time

import "runtime"

func squallLate(wait Duration) Duration { return Duration(runtime.SquallLate(int64(wait))) }
`

const virtualMain = `//go:build faketime

package main

import (
	"runtime"
	"time"
)

func init() {
	untilNextTimer = func() time.Duration { return time.Duration(runtime.SquallUntilNextTimer()) }
}
`

const virtualCryptoRand = `//go:build faketime

package wire

import (
	crypto "crypto/rand"
	"math/rand"
)

type seededReader struct{}

func (seededReader) Read(bytes []byte) (int, error) { return rand.Read(bytes) }

func init() { crypto.Reader = seededReader{} }
`

// A patch puts `addition` directly after `anchor`.
type patch struct{ file, anchor, addition string }

var patchesOfAll = []patch{
	// No other goroutine runs while one is in a system call, or has run for long.
	{"runtime/proc.go", "func retake(now int64) uint32 {", "if faketime != 0 { return 0 };"},
	// It would wake after a collection, at a moment of real time, and look like work for a step.
	{"runtime/mgcscavenge.go", "func (s *scavengerState) wake() {", "if faketime != 0 { return };"},
	{"runtime/select.go", "randn(uint32(norder + 1))",
		"; j = uint32(squallDraw(&squallSchedule) % uint64(norder+1))"},
	// With faketime, each write to stderr would begin with a binary header.
	{"runtime/time_fake.go", "if !(fd == 1 || fd == 2)", " || true"},
	// Each RPC has a goroutine, whose stack would be copied three times while it grows.
	{"runtime/stack.go", "var startingStackSize uint32 =", " 8 *"},
	{"runtime/time_fake.go", "func time_now() (sec int64, nsec int32, mono int64) {",
		"faketime := squallNow();"},
	{"runtime/proc.go", "func newproc(fn *funcval) {", "fn = squallOnGo(fn);"},
	{"time/time.go", "func Since(t Time) Duration {", "return Now().Sub(t);"},
	{"time/time.go", "func Until(t Time) Duration {", "return t.Sub(Now());"},
	{"runtime/time.go", "func timeSleep(ns int64) {", "ns = SquallLate(ns);"},
	{"time/sleep.go", "func when(d Duration) int64 {", "d = squallLate(d);"},
}

var patchesUntil21 = []patch{
	{"runtime/stubs.go", "func fastrand() uint32 {", drawInGoroutine("uint32")},
	{"runtime/stubs.go", "func fastrand64() uint64 {", drawInGoroutine("uint64")},
	{"runtime/os_linux.go", "func getRandomData(r []byte) {",
		"if faketime != 0 { for i := range r { r[i] = byte(squallRandom()) }; return };"},
}

var patchesFrom22 = []patch{
	{"runtime/rand.go", "func rand() uint64 {", drawInGoroutine("uint64")},
	{"runtime/rand.go", "func cheaprand() uint32 {", drawInGoroutine("uint32")},
	{"runtime/rand.go", "func cheaprand64() int64 {",
		"if squallInGoroutine() { return int64(squallRandom() >> 1) };"},
	{"runtime/alg.go", "= bootstrapRand()", "&0 | squallRandom()"},
}

func (t *toolchain) patches() []patch {
	if t.version < 22 {
		return append(patchesUntil21, patchesOfAll...)
	}
	return append(patchesFrom22, patchesOfAll...)
}

func drawInGoroutine(result string) string {
	return fmt.Sprintf("if squallInGoroutine() { return %s(squallRandom()) };", result)
}

// writeOverlay returns the file for `go build -overlay`. A missing patch would compile, and give
// runs that do not repeat, or a clock that accuses a correct solution.
func (t *toolchain) writeOverlay(folder string) (string, error) {
	changed := workspace{
		"runtime/squall.go": []byte(virtualRuntime),
		"time/squall.go":    []byte(virtualTime),
	}
	for _, patch := range t.patches() {
		text := changed[patch.file]
		if text == nil {
			text, _ = os.ReadFile(filepath.Join(t.root, "src", patch.file))
		}
		anchor := []byte(patch.anchor)
		if !bytes.Contains(text, anchor) {
			return "", fmt.Errorf("squall cannot give %s a virtual clock: its %s has no `%s`. "+
				"Put a Go from 1.19 to 1.26 on PATH.", t.name, patch.file, patch.anchor)
		}
		changed[patch.file] = bytes.ReplaceAll(text, anchor, []byte(patch.anchor+patch.addition))
	}
	files := workspace{}
	replace := map[string]string{}
	for name, text := range changed {
		files["_overlay/"+name] = text
		replace[filepath.Join(t.root, "src", name)] = filepath.Join(folder, "_overlay", name)
	}
	files["overlay.json"], _ = json.Marshal(map[string]interface{}{"Replace": replace})
	return filepath.Join(folder, "overlay.json"), files.write(folder)
}
