// SPDX-License-Identifier: Apache-2.0

// Package wire writes the lines that squall reads. It starts before the solution's package does,
// and takes stdout away from it: whatever the solution prints goes to stderr.
package wire

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Fields is the body of a message to a client or to squall.
type Fields map[string]interface{}

// Body has the fields of all messages that a node receives, and of those to other nodes.
type Body struct {
	Type      string `json:"type"`
	MsgID     uint64 `json:"msg_id,omitempty"`
	InReplyTo uint64 `json:"in_reply_to,omitempty"`

	Method  string `json:"method,omitempty"`
	Data    string `json:"data,omitempty"`
	Term    uint64 `json:"term,omitempty"`
	Entries int    `json:"entries,omitempty"`

	Operation string `json:"operation,omitempty"` // of a clerk, such as "c3/17"

	ArgsType    string `json:"args,omitempty"`
	Unreachable bool   `json:"unreachable,omitempty"`

	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"`
	From  string `json:"from,omitempty"`
	To    string `json:"to,omitempty"`

	NodeID   string    `json:"node_id,omitempty"`
	NodeIDs  []string  `json:"node_ids,omitempty"`
	Settings *Settings `json:"squall,omitempty"`

	NowMicros int64     `json:"now_us,omitempty"`
	Messages  []Message `json:"messages,omitempty"`
}

type Settings struct {
	SnapshotThreshold int  `json:"snapshot_threshold"`
	NoopOnElection    bool `json:"noop_on_election"`
}

type Message struct {
	Src  string `json:"src"`
	Body Body   `json:"body"`
}

var out struct {
	sync.Mutex
	file    *os.File
	self    string
	unsent  []byte
	batches bool
}

var seeds *rand.Rand

func init() {
	own, err := syscall.Dup(syscall.Stdout)
	Check(err)
	Check(syscall.Dup3(syscall.Stderr, syscall.Stdout, 0))
	out.file = os.NewFile(uintptr(own), "stdout")

	seed, err := strconv.ParseUint(os.Getenv("SQUALL_SEED"), 10, 64)
	if err != nil {
		seed = uint64(time.Now().UnixNano())
	}
	seeds = rand.New(rand.NewSource(int64(seed)))
	Reseed()
	enterOwnFolder()
}

// Home is the node's folder, which outlives this process.
var Home string

// In the lab a restart does not start the package again. So a solution may expect that the log
// files which it creates there do not exist yet.
func enterOwnFolder() {
	var err error
	Home, err = os.Getwd()
	Check(err)
	for number := 1; ; number++ {
		name := "process" + strconv.Itoa(number)
		if err = os.Mkdir(name, 0o777); !os.IsExist(err) {
			Check(err)
			Check(os.Chdir(name))
			return
		}
	}
}

// Reseed gives math/rand a seed of this node's own. In the lab all peers share that generator, so
// their timeouts differ even if it has no seed, or a constant one.
func Reseed() { rand.Seed(seeds.Int63()) }

// DrawForPeers takes numbers from math/rand, as the other peers do in the lab. Nodes that seed it
// alike after Make, perhaps with the current second, would otherwise time out together for ever.
func DrawForPeers() {
	for seeds.Intn(2) == 0 {
		rand.Int63()
	}
}

// Fail ends the node. squall quotes its last line.
func Fail(format string, parts ...interface{}) {
	fmt.Fprintf(os.Stderr, "\n"+format+"\n", parts...)
	os.Exit(1)
}

// FailInLivelock ends the node, so that the check no_livelock fails, and no_crash does not.
func FailInLivelock(format string, parts ...interface{}) {
	Report(Fields{"type": "livelock", "text": fmt.Sprintf(format, parts...)})
	Flush()
	os.Exit(1)
}

func Check(err error) {
	if err != nil {
		Fail("%v", err)
	}
}

func SetSelf(name string) { out.self = name }
func Self() string        { return out.self }

// Batch keeps all later lines until the next Flush.
func Batch() { out.batches = true }

func Flush() {
	out.Lock()
	defer out.Unlock()
	flushLocked()
}

func HasUnsent() bool {
	out.Lock()
	defer out.Unlock()
	return len(out.unsent) > 0
}

// EndStep flushes, with step_ok as the last line.
func EndStep(wakeMicros int64) {
	out.Lock()
	defer out.Unlock()
	out.unsent = append(out.unsent, `{"dest":"squall","body":{"type":"step_ok","wake_us":`...)
	out.unsent = append(strconv.AppendInt(out.unsent, wakeMicros, 10), "}}\n"...)
	flushLocked()
}

func flushLocked() {
	_, err := out.file.Write(out.unsent)
	Check(err)
	out.unsent = out.unsent[:0]
}

// Send writes a message. If `shown` is not empty, the log has it in place of the body.
func Send(dest string, body interface{}, shown string) {
	line, err := json.Marshal(struct {
		Src   string      `json:"src"`
		Dest  string      `json:"dest"`
		Body  interface{} `json:"body"`
		Shown string      `json:"shown,omitempty"`
	}{out.self, dest, body, shown})
	Check(err)
	out.Lock()
	defer out.Unlock()
	out.unsent = append(append(out.unsent, line...), '\n')
	if !out.batches {
		flushLocked()
	}
}

func Report(body Fields) { Send("squall", body, "") }
