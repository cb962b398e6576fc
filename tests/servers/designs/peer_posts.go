// SPDX-License-Identifier: Apache-2.0

package main

// One-way messages over HTTP. Each POST has all that wait for its peer: one on each line, in a list,
// or in an envelope. A reply travels like a request.

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

// A reply with a match index says what it acknowledges, and `rpc` only counts the calls.
var inPosts = dialect{envelope: []string{"Type", "ID", "From"}, spell: func(name string) string {
	if name != "ID" {
		return snakeCase(name)
	}
	if statesMatch {
		return "rpc"
	}
	return "request_id"
}}

var outboxes, openCalls sync.Map // channels of messages, by address and by ID

func post(address string, m Message) {
	outbox, found := outboxes.LoadOrStore(address, make(chan Message, 256))
	if !found {
		go deliverPosts(address, outbox.(chan Message))
	}
	select {
	case outbox.(chan Message) <- m:
	default:
	}
}

func batchOf(messages [][]byte) []byte {
	list := "[" + string(bytes.Join(messages, []byte(","))) + "]"
	switch batchStyle {
	case "list":
		return []byte(list)
	case "envelope":
		return []byte(`{"waiting":` + list + "}")
	}
	return bytes.Join(messages, []byte("\n"))
}

func messagesIn(body []byte) (all []json.RawMessage) {
	switch batchStyle {
	case "list":
		json.Unmarshal(body, &all)
	case "envelope":
		json.Unmarshal(body, &struct{ Waiting *[]json.RawMessage }{&all})
	default:
		for _, line := range bytes.Split(body, []byte("\n")) {
			all = append(all, line)
		}
	}
	return all
}

func deliverPosts(address string, outbox chan Message) {
	client := httpClient(address)
	for first := range outbox {
		messages := [][]byte{inPosts.marshal(first)}
		for len(outbox) > 0 {
			messages = append(messages, inPosts.marshal(<-outbox))
		}
		response, err := client.Post("http://"+address+"/raft", "application/json",
			bytes.NewReader(batchOf(messages)))
		if err != nil {
			client.CloseIdleConnections()
			continue
		}
		response.Body.Close()
	}
}

func postCaller(address string) caller {
	return func(m Message) (Message, error) {
		answer := make(chan Message, 1)
		openCalls.Store(m.ID, answer)
		defer openCalls.Delete(m.ID)
		post(address, m)
		timeout := time.NewTimer(callTimeout)
		defer timeout.Stop()
		select {
		case reply := <-answer:
			return reply, nil
		case <-timeout.C:
			return Message{}, errors.New("no reply")
		}
	}
}

func (n *Node) servePosts(l net.Listener) {
	http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		for _, text := range messagesIn(body) {
			if m, err := inPosts.unmarshal(text); err != nil {
				continue
			} else if !strings.HasSuffix(m.Type, "Reply") {
				post(forPeers.of(m.From), n.onRequest(m))
			} else if answer, found := openCalls.LoadAndDelete(m.ID); found {
				answer.(chan Message) <- m
			}
		}
	}))
}
