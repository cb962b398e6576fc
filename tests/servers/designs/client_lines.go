// SPDX-License-Identifier: Apache-2.0

package main

// Clients that send lines of JSON. A follower relays in this protocol, whichever its client used.

import (
	"encoding/json"
	"net"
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

// relay refuses only a request that it has not begun to send.
func relay(address string, command Command, patience time.Duration) (result Result) {
	c, err := dial(forLines.of(address), min(patience, 2*electionMin))
	if err != nil {
		return refused
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(patience))
	if json.NewEncoder(c).Encode(Request{command, true}) != nil || json.NewDecoder(c).Decode(&result) != nil {
		return unknown
	}
	return result
}
