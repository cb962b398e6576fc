// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"

	"squalllab/shim/wire"
)

// SnapshotMark begins each snapshot of the service. An RPC that has it installs a snapshot,
// whatever its name is.
const SnapshotMark = "squall snapshot "

const (
	longestShown = 450 // bytes; the log cuts at 500
	deepestShown = 6
)

// describe encodes a request, and names it as Figure 2 does where its own names allow that. Faults
// select messages by this type; no check judges it.
func describe(method string, args reflect.Value) *wire.Body {
	data := encode(args, "the arguments of "+method)
	body := &wire.Body{Type: "rpc", Method: method, Data: wire.Text(data), Term: termIn(args),
		ArgsType: args.Type().String()}
	name := strings.ToLower(shortName(method))
	entries := fieldIn(args, "entries", "logentries", "logs", "log")
	switch {
	case bytes.Contains(data, []byte(SnapshotMark)) || strings.Contains(name, "snap"):
		body.Type = "install_snapshot"
	case strings.Contains(name, "prevote"):
		body.Type = "pre_vote"
	case strings.Contains(name, "vote"):
		body.Type = "request_vote"
	case entries.Kind() == reflect.Slice:
		body.Type, body.Entries = "append_entries", entries.Len()
	case strings.Contains(name, "append") || strings.Contains(name, "heartbeat"):
		body.Type = "append_entries"
	}
	return body
}

func fieldIn(value reflect.Value, names ...string) reflect.Value {
	value = reflect.Indirect(value)
	if value.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	for _, name := range names {
		for i := 0; i < value.NumField(); i++ {
			if strings.EqualFold(value.Type().Field(i).Name, name) {
				return value.Field(i)
			}
		}
	}
	return reflect.Value{}
}

func termIn(value reflect.Value) uint64 {
	term := fieldIn(value, "term", "currentterm", "leaderterm", "candidateterm")
	if term.CanUint() {
		return term.Uint()
	}
	if term.CanInt() && term.Int() > 0 {
		return uint64(term.Int())
	}
	return 0
}

// show gives "RequestVote {Term:2 CandidateId:0}". Unlike fmt, it stops at the limit, and calls no
// String method of the solution.
func show(title string, value reflect.Value) string {
	var text strings.Builder
	text.WriteString(shortName(title) + " ")
	showValue(&text, value, 0)
	return text.String()
}

func showValue(text *strings.Builder, value reflect.Value, depth int) {
	switch kind := value.Kind(); {
	case depth > deepestShown || kind == reflect.Map:
		text.WriteString("...")
	case kind == reflect.Invalid:
		text.WriteString("nil")
	case kind == reflect.Ptr || kind == reflect.Interface:
		showValue(text, value.Elem(), depth+1)
	case kind == reflect.Struct:
		showFields(text, value, depth)
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		fmt.Fprintf(text, "(%d bytes)", value.Len())
	case kind == reflect.Slice || kind == reflect.Array:
		showElements(text, value, depth)
	case kind == reflect.String:
		fmt.Fprintf(text, "%.48s", value.String())
	case kind == reflect.Bool:
		fmt.Fprint(text, value.Bool())
	case value.CanInt():
		fmt.Fprint(text, value.Int())
	case value.CanUint():
		fmt.Fprint(text, value.Uint())
	default:
		text.WriteString(kind.String())
	}
}

func showFields(text *strings.Builder, value reflect.Value, depth int) {
	text.WriteByte('{')
	for i := 0; i < value.NumField() && text.Len() < longestShown; i++ {
		if i > 0 {
			text.WriteByte(' ')
		}
		field := value.Type().Field(i)
		text.WriteString(field.Name + ":")
		if field.IsExported() {
			showValue(text, value.Field(i), depth+1)
		} else {
			text.WriteString("(lower case: not sent)")
		}
	}
	text.WriteByte('}')
}

// Two elements leave room for the fields after a list of entries.
func showElements(text *strings.Builder, value reflect.Value, depth int) {
	text.WriteByte('[')
	for i := 0; i < value.Len(); i++ {
		if i > 0 {
			text.WriteByte(' ')
		}
		if i == 2 {
			fmt.Fprintf(text, "and %d more", value.Len()-i)
			break
		}
		showValue(text, value.Index(i), depth+1)
	}
	text.WriteByte(']')
}
