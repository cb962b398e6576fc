// SPDX-License-Identifier: Apache-2.0

package main

// The messages between peers. The algorithm knows only Message. A transport sends the fields that
// the call has, under the names that the habits choose.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// Message has the fields of all calls and replies, so a decoder can read any of them into it.
type Message struct {
	Type  string
	ID    int
	From  string
	Term  int
	Error string

	LastLogIndex, LastLogTerm int
	VoteGranted, Denied       bool
	VotedFor                  string
	DecidedAt, DecidedIn      int

	PrevLogIndex, PrevLogTerm   int
	Entries                     []LogEntry
	LeaderCommit                int
	Success, Reject             bool
	MatchIndex                  int
	ConflictIndex, ConflictTerm int

	LastIncludedIndex, LastIncludedTerm int
	Offset                              int
	Data                                []byte
	Done                                bool

	Transfer bool // the leader has asked for this campaign
}

// What each call sends. gob also sends the names of these types.
type (
	RequestVoteArgs struct {
		From                            string
		Term, LastLogIndex, LastLogTerm int
	}
	TransferVoteArgs struct {
		From                            string
		Term, LastLogIndex, LastLogTerm int
		Transfer                        bool
	}
	TimeoutNowArgs struct {
		From string
		Term int
	}
	AppendEntriesArgs struct {
		From                            string
		Term, PrevLogIndex, PrevLogTerm int
		Entries                         []LogEntry
		LeaderCommit                    int
	}
	HeartbeatArgs struct {
		From               string
		Term, LeaderCommit int
	}
	InstallSnapshotArgs struct {
		From                                              string
		Term, LastIncludedIndex, LastIncludedTerm, Offset int
		Data                                              []byte
		Done                                              bool
	}

	RequestVoteReply struct {
		Term        int
		VoteGranted bool
	}
	AppendEntriesReply struct {
		Term                        int
		Success                     bool
		ConflictIndex, ConflictTerm int
	}
	InstallSnapshotReply struct {
		Term    int
		Success bool
	}
	BallotReply struct {
		Term     int
		VotedFor string
	}
	HeartbeatReply  struct{ Term int }
	TimeoutNowReply struct{ Term int }
	ErrorReply      struct{ Error string }

	// With the habit reject, a reply that says nothing says yes.
	RequestVoteResponse struct {
		Term   int
		Denied bool
	}
	AppendEntriesResponse struct {
		Term                        int
		Reject                      bool
		ConflictIndex, ConflictTerm int
	}
	InstallSnapshotResponse struct {
		Term   int
		Reject bool
	}
)

// shapes has, for each call, its request, its reply, and its reply with the habit reject.
var shapes = map[string][3]any{
	"PreVote":         {RequestVoteArgs{}, RequestVoteReply{}, RequestVoteResponse{}},
	"RequestVote":     {RequestVoteArgs{}, RequestVoteReply{}, RequestVoteResponse{}},
	"AppendEntries":   {AppendEntriesArgs{}, AppendEntriesReply{}, AppendEntriesResponse{}},
	"InstallSnapshot": {InstallSnapshotArgs{}, InstallSnapshotReply{}, InstallSnapshotResponse{}},
	"Heartbeat":       {HeartbeatArgs{}, HeartbeatReply{}, HeartbeatReply{}},
	"TimeoutNow":      {TimeoutNowArgs{}, TimeoutNowReply{}, TimeoutNowReply{}},
}

func shapeOf(m Message) reflect.Type {
	call := strings.TrimSuffix(m.Type, "Reply")
	switch {
	case m.Error != "":
		return reflect.TypeOf(ErrorReply{})
	case m.Transfer:
		return reflect.TypeOf(TransferVoteArgs{})
	case call == m.Type:
		return reflect.TypeOf(shapes[call][0])
	case namesVote && call == "RequestVote":
		return reflect.TypeOf(BallotReply{})
	case namesRejects:
		return reflect.TypeOf(shapes[call][2])
	}
	return reflect.TypeOf(shapes[call][1])
}

// as returns a struct of that type, with the fields of m.
func (m Message) as(shape reflect.Type) any {
	m.Reject, m.Denied = !m.Success, !m.VoteGranted
	to, from := reflect.New(shape).Elem(), reflect.ValueOf(m)
	for i := 0; i < shape.NumField(); i++ {
		to.Field(i).Set(from.FieldByName(shape.Field(i).Name))
	}
	return to.Interface()
}

// outcome is the reply as the algorithm reads it: nil for an error, which would otherwise pass for
// a reply that does not reject.
func outcome(reply Message, err error) *Message {
	if err != nil || reply.Error != "" {
		return nil
	}
	if namesRejects {
		reply.Success, reply.VoteGranted = !reply.Reject, !reply.Denied
	}
	return &reply
}

// A dialect is how a transport without an RPC library writes messages.
type dialect struct {
	envelope []string            // the fields that come before those of the call
	spell    func(string) string // the name of a field in JSON
	types    sync.Map            // by shape
}

var otherNames = map[string]string{"MatchIndex": "Flushed", "ConflictIndex": "NextIndex"}

// The envelope pairs the calls.
var keepsName = regexp.MustCompile("^(Type|ID|From|Error|VotedFor)$")

var wordBoundary = regexp.MustCompile("([a-z])([A-Z])")

func snakeCase(name string) string {
	return strings.ToLower(wordBoundary.ReplaceAllString(name, "${1}_$2"))
}

func camelCase(name string) string {
	if name == "ID" {
		return "id"
	}
	return strings.ToLower(name[:1]) + name[1:]
}

// typeFor adds the envelope and the tags for JSON to a shape.
func (d *dialect) typeFor(shape reflect.Type) reflect.Type {
	if known, found := d.types.Load(shape); found {
		return known.(reflect.Type)
	}
	names := append([]string{}, d.envelope...)
	for i := 0; i < shape.NumField(); i++ {
		names = append(names, shape.Field(i).Name)
	}
	if statesMatch && strings.HasPrefix(shape.Name(), "AppendEntriesRe") {
		names = append(names, "MatchIndex")
	}
	if commitInVote && (strings.HasPrefix(shape.Name(), "RequestVoteRe") || shape.Name() == "BallotReply") {
		names = append(names, "DecidedAt", "DecidedIn")
	}
	var fields []reflect.StructField
	seen := map[string]bool{}
	for _, name := range names {
		field, _ := reflect.TypeOf(Message{}).FieldByName(name)
		tag := d.spell(name)
		if odd, found := otherNames[name]; found && oddNames {
			tag = d.spell(odd)
		}
		if numbered && !keepsName.MatchString(name) {
			tag = fmt.Sprint("f", field.Index[0])
		}
		if !statesZeros && name != "Term" {
			tag += ",omitempty"
		}
		if !seen[name] {
			fields = append(fields, reflect.StructField{Name: name, Type: field.Type,
				Tag: reflect.StructTag(fmt.Sprintf("json:%q", tag))})
		}
		seen[name] = true
	}
	d.types.Store(shape, reflect.StructOf(fields))
	return d.typeFor(shape)
}

func (d *dialect) value(m Message) any { return m.as(d.typeFor(shapeOf(m))) }

func (d *dialect) marshal(m Message) []byte {
	text, _ := json.Marshal(d.value(m))
	return text
}

// read takes one value, and returns as soon as its last byte has come.
func (d *dialect) read(in *json.Decoder) (m Message, err error) {
	from := reflect.New(d.typeFor(reflect.TypeOf(m)))
	err = in.Decode(from.Interface())
	for i := 0; i < from.Elem().NumField(); i++ {
		name := from.Elem().Type().Field(i).Name
		reflect.ValueOf(&m).Elem().FieldByName(name).Set(from.Elem().Field(i))
	}
	return m, err
}

func (d *dialect) unmarshal(text []byte) (Message, error) {
	return d.read(json.NewDecoder(bytes.NewReader(text)))
}

// A LogEntry is an entry on the wire. It has a Command, or by the habits a Payload or Data.
type LogEntry struct {
	Term    int      `json:"term"`
	Command *Command `json:"command,omitempty"`
	Payload Payload  `json:"payload,omitempty"`
	Data    ByteList `json:"data,omitempty"`
}

type ByteList []byte

func (b ByteList) MarshalJSON() ([]byte, error) {
	text := []byte("[")
	for _, one := range b {
		text = append(strconv.AppendInt(text, int64(one), 10), ',')
	}
	text[len(text)-1] = ']'
	return text, nil
}

type Payload map[string]string

// MarshalJSON keeps the random order of a map, as gob does. encoding/json would sort it.
func (p Payload) MarshalJSON() ([]byte, error) {
	var members [][]byte
	for name, value := range p {
		text, _ := json.Marshal(value)
		members = append(members, fmt.Appendf(nil, "%q:%s", name, text))
	}
	return fmt.Appendf(nil, "{%s}", bytes.Join(members, []byte(","))), nil
}

func onTheWire(e Entry) LogEntry {
	c := e.Command
	if c.Value != "" && noValues.strikes() {
		c.Value = ""
	}
	if byteLists {
		text, _ := json.Marshal(c)
		return LogEntry{Term: e.Term, Data: text}
	}
	if commandMaps {
		payload := Payload{"op": c.Op, "key": c.Key, "value": c.Value, "expected": c.Expected}
		if c.ID != "" {
			payload["id"] = c.ID
		}
		return LogEntry{Term: e.Term, Payload: payload}
	}
	return LogEntry{Term: e.Term, Command: &c}
}

func (e LogEntry) entry() Entry {
	if e.Data != nil {
		e.Command = &Command{}
		json.Unmarshal(e.Data, e.Command)
	}
	if p := e.Payload; p != nil {
		return Entry{e.Term, Command{p["op"], p["key"], p["value"], p["expected"], p["id"]}}
	}
	return Entry{e.Term, *e.Command}
}
