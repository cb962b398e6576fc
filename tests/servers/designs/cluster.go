// SPDX-License-Identifier: Apache-2.0

package main

// Where the nodes find each other, and how their cluster begins.

import (
	"log"
	"os"
	"strconv"
	"time"
)

// SETUP=a,b: what its author has assumed. With the first two, a node gets only its number.
var (
	onLoopback = setup("loopback")  // the nodes are ports on localhost
	hasNames   = setup("names")     // they are raft-1.raft and so on
	fromZero   = setup("from_zero") // the first one has the number 0
	fiveNodes  = setup("five")      // the built-in size is five, not three
	joins      = setup("joins")     // the first node leads alone, and the others ask it to join
	localReads = setup("local_reads")
)

func setup(name string) bool { return listed("SETUP", name) }

// A bare chroot may lack the file that names localhost.
func loopbackHost() string {
	if _, err := os.Stat("/etc/hosts"); err != nil {
		return "127.0.0.1"
	}
	return "localhost"
}

// A service is a port, and the first digits of a node's own port on localhost.
type service struct{ port, onLoopback string }

// The ports for peers lie among the ephemeral ones, as gRPC's usual 50051 does.
var forPeers, forLines, forHTTP = service{"7000", "5005"}, service{"7001", "710"}, service{"8000", "800"}

func (s service) of(node string) string {
	if onLoopback {
		return loopbackHost() + ":" + s.onLoopback + node
	}
	return node + ":" + s.port
}

func nodeNumbered(number int) string {
	if hasNames {
		return "raft-" + strconv.Itoa(number) + ".raft"
	}
	return strconv.Itoa(number)
}

// builtInCluster returns the node with this number, and the others.
func builtInCluster(own int) (self string, peers []string) {
	first, size := 1, 3
	if fromZero {
		first = 0
	}
	if fiveNodes {
		size = 5
	}
	if own < first || own >= first+size {
		log.Fatalf("there is no node %d", own)
	}
	for number := first; number < first+size; number++ {
		if number != own {
			peers = append(peers, nodeNumbered(number))
		}
	}
	return nodeNumbered(own), peers
}

// join runs at a node's first start. Only the first node ever counts fewer than all as voters, and
// only those that do not run yet, so any two quorums overlap.
func (n *Node) join() {
	first := n.self
	for _, p := range n.peers {
		if p.address < first {
			first = p.address
		}
	}
	if first == n.self {
		n.Lock()
		defer n.Unlock()
		n.awaited, n.peers = n.peers, nil
	} else if relay(first, Command{Op: "join", Value: n.self}, time.Second).Status != "ok" {
		log.Fatalf("cannot join %s", first)
	}
}

func (n *Node) admit(node string) Result {
	n.Lock()
	defer n.Unlock()
	for _, p := range n.awaited {
		if p.address == node && n.role == leader {
			p.progress = progress{next: n.last() + 1, heard: time.Now()}
			n.peers = append(n.peers, p)
			return Result{Status: "ok"}
		}
	}
	return refused
}
