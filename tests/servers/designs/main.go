// SPDX-License-Identifier: Apache-2.0

// A Raft key-value server in many designs, which knows nothing of squall.
//
// The variables of switches.go choose how it works and talks, and each combination is a correct
// Raft. BUG plants the bugs of bugs.go.
package main

import (
	"context"
	"flag"
	"hash/crc32"
	"log"
	"math/rand"
	"net"
	"runtime"
	"time"
)

var threshold = flag.Int("snapshot-threshold", 50, "entries between two snapshots")
var isOutsider = flag.Bool("outsider", false, "wait until a leader adds this node")

func main() {
	self := flag.String("address", "127.0.0.1", "this node")
	peers := flag.String("peers", "", "the other nodes")
	number := flag.Int("number", -1, "this node, in place of both")
	flag.Parse()
	if flag.Arg(0) == "driver" {
		runtime.GOMAXPROCS(1)
		runDriver()
		return
	}
	others := split(*peers)
	if onLoopback || hasNames {
		*self, others = builtInCluster(*number)
	}
	log.SetFlags(0)
	rejectUnknownSwitches()
	runtime.GOMAXPROCS(1)
	if parallelFsync || groupCommit {
		runtime.GOMAXPROCS(2)
	}
	rand.Seed(time.Now().UnixNano() ^ int64(crc32.ChecksumIEEE([]byte(*self))))

	n := newNode(*self, others)
	n.talkToPeers(listen(forPeers.of(*self)))
	if joins && !n.restarted {
		n.join()
	}
	go n.serveHTTPClients(listen(forHTTP.of(*self)))
	go n.serveLines(listen(forLines.of(*self))) // the last to open, so it shows that all are ready
	go n.syncLoop()
	n.electionLoop()
}

// No socket has keep-alives: the kernel's timers would not follow a simulated clock.

func listen(address string) net.Listener {
	l, err := (&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	return l
}

func dial(address string, timeout time.Duration) (net.Conn, error) {
	return (&net.Dialer{Timeout: timeout, KeepAlive: -1}).Dial("tcp", address)
}

// accept serves each connection in a goroutine, and closes it afterwards.
func accept(l net.Listener, serve func(net.Conn)) {
	for {
		c, err := l.Accept()
		if err != nil {
			time.Sleep(heartbeat)
			continue
		}
		go func() {
			defer c.Close()
			serve(c)
		}()
	}
}

func min[T ~int | ~int64](a, b T) T {
	if a < b {
		return a
	}
	return b
}

func max(a, b int) int { return a + b - min(a, b) }
