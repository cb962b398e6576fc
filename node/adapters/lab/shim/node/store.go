// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"strconv"
	"strings"

	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// command is a client's request. The solution gets it as a string, which every solution can
// compare, print and encode.
type command struct {
	client        string
	id            uint64
	op            string
	key           string
	before, value string // before: the value that a cas expects
	ticket        uint32 // tells apart the calls of Start for one request
}

const commandStart, commandEnd = "«", "»"

func (c command) String() string {
	text := fmt.Sprintf("%s %d %s %q %q", c.client, c.id, c.op, c.key, c.value)
	if c.op == "cas" {
		text += " " + strconv.Quote(c.before)
	}
	return commandStart + text + " " + strconv.FormatUint(uint64(c.ticket), 36) + commandEnd
}

// sizeWithLabCommands is the size that a persisted state would have with the commands of the lab's
// tests, which are integers. The lab's limits on the size of the log are made for those.
func sizeWithLabCommands(state []byte) int {
	const largestCounted, integerBytes = 64 << 10, 6
	size := len(state) - excessOfSnapshotIn(state)
	for len(state) <= largestCounted {
		_, rest, _ := bytes.Cut(state, []byte(commandStart))
		text, rest, isCommand := bytes.Cut(rest, []byte(commandEnd))
		if !isCommand {
			break
		}
		size -= len(commandStart) + len(text) + len(commandEnd) - integerBytes
		state = rest
	}
	return size
}

// From 2022 on, the snapshots of the Raft tests hold every command. Others have only a few bytes.
var snapshotsHoldCommands bool

// Some solutions keep the snapshot in their state. This is how much larger it is than the lab's.
func excessOfSnapshotIn(state []byte) int {
	const commandBytes = 16 // a random integer within an interface
	_, rest, _ := bytes.Cut(state, []byte(labrpc.SnapshotMark))
	heading, text, _ := bytes.Cut(rest, []byte("\n"))
	var snapshot json.RawMessage
	if json.NewDecoder(bytes.NewReader(text)).Decode(&snapshot) != nil {
		return 0
	}
	if index, _ := strconv.Atoi(string(heading)); snapshotsHoldCommands {
		return len(snapshot) - index*commandBytes
	}
	return len(snapshot)
}

func parseCommand(text string) (c command, ok bool) {
	parts := strings.SplitN(strings.TrimPrefix(text, commandStart), " ", 4)
	if len(parts) < 4 {
		return c, false
	}
	c.client, c.op = parts[0], parts[2]
	c.id, _ = strconv.ParseUint(parts[1], 10, 64)
	rest := parts[3]
	for _, field := range []*string{&c.key, &c.value, &c.before} {
		quoted, _ := strconv.QuotedPrefix(rest)
		*field, _ = strconv.Unquote(quoted)
		rest = strings.TrimPrefix(rest[len(quoted):], " ")
	}
	return c, c.id != 0
}

// store is the replicated state machine: keys, and one session for each client (section 8).
type store struct {
	Index    int
	Digest   uint64 // of all entries up to Index
	Values   map[string]string
	Sessions map[string]uint64 // the id of each client's last write
	Found    map[string]string // the value that this write found, if it was a cas
}

func newStore() *store {
	return &store{Values: map[string]string{}, Sessions: map[string]uint64{},
		Found: map[string]string{}}
}

func chain(digest uint64, entry string) uint64 {
	hash := fnv.New64a()
	fmt.Fprintf(hash, "%d %s", digest, entry)
	return hash.Sum64()
}

// execute returns the reply, or nil if the client has gone on to a later request.
func (s *store) execute(c command) wire.Fields {
	last := s.Sessions[c.client]
	if c.id < last {
		return nil
	}
	if c.op == "read" {
		return wire.Fields{"type": "read_ok", "value": s.Values[c.key]}
	}
	if c.id > last {
		s.write(c)
	}
	if c.op != "cas" {
		return wire.Fields{"type": c.op + "_ok"}
	}
	if found := s.Found[c.client]; found != c.before {
		return wire.Fields{"type": "error", "code": mismatch, "value": found}
	}
	return wire.Fields{"type": "cas_ok", "value": c.before}
}

func (s *store) write(c command) {
	s.Sessions[c.client] = c.id
	delete(s.Found, c.client)
	switch c.op {
	case "write":
		s.Values[c.key] = c.value
	case "append":
		s.Values[c.key] += c.value
	case "cas":
		s.Found[c.client] = s.Values[c.key]
		if s.Values[c.key] == c.before {
			s.Values[c.key] = c.value
		}
	}
}

func (s *store) snapshot() []byte {
	text, err := json.Marshal(s)
	wire.Check(err)
	return append([]byte(fmt.Sprintf("%s%d\n", labrpc.SnapshotMark, s.Index)), text...)
}

// indexOfSnapshot is 0 for bytes that are no snapshot of the store.
func indexOfSnapshot(snapshot []byte) int {
	heading, _, _ := bytes.Cut(snapshot, []byte("\n"))
	index, _ := strconv.Atoi(string(bytes.TrimPrefix(heading, []byte(labrpc.SnapshotMark))))
	return index
}

// loadStore returns nil for bytes that are no snapshot of the store.
func loadStore(snapshot []byte) *store {
	_, text, _ := bytes.Cut(snapshot, []byte("\n"))
	loaded := newStore()
	if indexOfSnapshot(snapshot) == 0 || json.Unmarshal(text, loaded) != nil {
		return nil
	}
	return loaded
}
