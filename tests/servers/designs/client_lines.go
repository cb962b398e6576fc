// SPDX-License-Identifier: Apache-2.0

package main

// Clients that send lines of JSON. A follower relays in this protocol, whichever its client used.

import (
	"encoding/json"
	"net"
	"sync"
	"time"
)

func (n *Node) serveLines(l net.Listener) {
	accept(l, func(c net.Conn) {
		in, out := json.NewDecoder(c), json.NewEncoder(c)
		for {
			var request Request
			if in.Decode(&request) != nil || out.Encode(n.onClient(request, 20*electionMin)) != nil {
				return
			}
		}
	})
}

// A line is a connection to a node's port for clients.
type line struct {
	net.Conn
	in *json.Decoder
}

// idleLines has the connections that may be used again, by node.
var idleLines = struct {
	sync.Mutex
	to map[string][]line
}{to: map[string][]line{}}

func takeLine(address string, patience time.Duration) (line, error) {
	idleLines.Lock()
	if idle := idleLines.to[address]; len(idle) > 0 {
		defer idleLines.Unlock()
		idleLines.to[address] = idle[:len(idle)-1]
		return idle[len(idle)-1], nil
	}
	idleLines.Unlock()
	c, err := dial(forLines.of(address), min(patience, 2*electionMin))
	return line{c, json.NewDecoder(c)}, err
}

// returnLine closes the node's other connections too if this one has failed, since each of them
// might cost another request.
func returnLine(address string, l line, hasFailed bool) {
	idleLines.Lock()
	defer idleLines.Unlock()
	idleLines.to[address] = append(idleLines.to[address], l)
	if hasFailed || !poolsLines {
		for _, idle := range idleLines.to[address] {
			idle.Close()
		}
		delete(idleLines.to, address)
	}
}

// send refuses only a request that it has not begun to send.
func send(address string, request Request, patience time.Duration) (result Result) {
	l, err := takeLine(address, patience)
	if err != nil {
		return refused
	}
	text, _ := json.Marshal(request)
	if request.Relayed && len(text) >= 1<<16 && shortRelayLength.strikes() {
		text = text[:len(text)%(1<<16)]
	}
	l.SetDeadline(time.Now().Add(patience))
	if _, err = l.Write(append(text, '\n')); err == nil {
		err = l.in.Decode(&result)
	}
	timeout, _ := err.(net.Error)
	if request.Relayed && request.Op == "get" && timeout != nil && timeout.Timeout() && poolsLateLine.strikes() {
		returnLine(address, line{l.Conn, json.NewDecoder(l.Conn)}, false)
		return unknown
	}
	if returnLine(address, l, err != nil); err != nil {
		return unknown
	}
	return result
}

// unsent has a place for each relayed request that waits for another's reply.
var unsent = make(chan chan Result, 1024)

func relay(address string, command Command, patience time.Duration) Result {
	result := send(address, Request{command, true}, patience)
	if (result.Status == refused.Status || len(unsent) > 0) && len(unsent) < 512 && unsentKeepsPlace.strikes() {
		return afterUnsent(result, address, patience)
	}
	return result
}

// afterUnsent hands a reply to the oldest place in the queue, as a pipelined connection does.
func afterUnsent(result Result, address string, patience time.Duration) Result {
	own := make(chan Result, 1)
	if l, err := takeLine(address, patience); err == nil {
		returnLine(address, l, false)
	} else {
		unsent <- own
		return result
	}
	unsent <- own
	<-unsent <- result
	select {
	case result = <-own:
		return result
	case <-time.After(patience):
		return unknown
	}
}
