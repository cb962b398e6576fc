// SPDX-License-Identifier: Apache-2.0

package main

// A connection for each call, and JSON without a line break. A FIN follows each message, but the
// receiver does not wait for it.

import (
	"encoding/json"
	"net"
	"time"
)

var inOneShots = dialect{envelope: []string{"Type"}, spell: snakeCase}

func oneShotCaller(address string) caller {
	return func(m Message) (Message, error) {
		deadline := time.Now().Add(callTimeout)
		c, err := dial(address, callTimeout)
		if err != nil {
			return Message{}, err
		}
		defer c.Close()
		c.SetDeadline(deadline)
		if _, err = c.Write(inOneShots.marshal(m)); err != nil {
			return Message{}, err
		}
		c.(*net.TCPConn).CloseWrite()
		return inOneShots.read(json.NewDecoder(c))
	}
}

func (n *Node) serveOneShots(l net.Listener) {
	accept(l, func(c net.Conn) {
		c.SetReadDeadline(time.Now().Add(20 * electionMin)) // a caller may vanish without a FIN
		if request, err := inOneShots.read(json.NewDecoder(c)); err == nil {
			c.Write(inOneShots.marshal(n.onRequest(request)))
		}
	})
}
