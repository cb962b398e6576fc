// SPDX-License-Identifier: Apache-2.0

package main

// Calls to peers, whatever the transport.
//
//	lines, length_prefix, gob_stream  one connection, with the replies in order (peer_stream.go)
//	one_shot                          a connection for each call (peer_one_shot.go)
//	http, http_query                  a pool of connections (peer_http.go)
//	posts                             one-way messages in batches (peer_posts.go)
//	gob, jsonrpc                      net/rpc: one connection, in any order (peer_rpc.go)

import (
	"math/rand"
	"net"
	"time"
)

// A caller makes one call, and blocks until its reply or its deadline. Many run at a time, so
// requests overtake each other, and so do replies. An error that the peer sent is a reply.
type caller func(Message) (Message, error)

func (n *Node) talkToPeers(l net.Listener) {
	serve := n.serveStreams
	switch transport {
	case "one_shot":
		n.dialer, serve = oneShotCaller, n.serveOneShots
	case "http", "http_query":
		n.dialer, serve = httpCaller, n.serveHTTPPeers
	case "posts":
		// A reply may find its way to a later process, and must not pass for that of another call.
		n.calls = int(rand.Int63n(1 << 40))
		n.dialer, serve = postCaller, n.servePosts
	case "gob", "jsonrpc":
		n.dialer, serve = rpcCaller, n.serveRPC
	}
	go serve(l)
}

// call sends a request. done runs once, under the lock, with nil if the call failed. The peer may
// act on a failed call, even much later.
func (n *Node) call(p *peer, m Message, done func(*Message)) {
	n.dropStalledLink(p)
	if p.hasLeft || p.link == nil && n.role == leader && time.Now().Before(p.retryAt) {
		done(nil)
		return
	}
	n.calls++
	m.ID, m.From = n.calls, n.self
	if n.dialer == nil {
		n.sendOnLink(p, m, done)
		return
	}
	if p.caller == nil {
		p.caller = n.dialer(forPeers.of(p.address))
	}
	go func() {
		reply, err := p.caller(m)
		n.Lock()
		defer n.Unlock()
		if err == nil {
			p.failures, p.retryAt, p.settled = 0, time.Time{}, max(p.settled, m.ID)
		} else if m.ID > p.settled { // one outage fails all open calls, and counts once
			p.settled = n.calls
			p.backOff()
		}
		n.deliver(outcome(reply, err), done)
	}()
}

func (p *peer) backOff() {
	p.retryAt = time.Now().Add(heartbeat / 2)
	if backoff {
		p.retryAt = time.Now().Add(10 * time.Millisecond << min(p.failures, 9))
	}
	p.failures++
}

// deliver heeds a newer term first, so done never mistakes a rejection of its term for one of its log.
func (n *Node) deliver(reply *Message, done func(*Message)) {
	if reply != nil {
		if reply.Type != "PreVoteReply" || !ignoresPreVoteTerm.strikes() {
			n.seeTerm(reply.Term)
		}
		if n.role != leader {
			n.flush()
		}
	}
	done(reply)
}
