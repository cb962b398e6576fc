// SPDX-License-Identifier: Apache-2.0

package main

// net/rpc, with gob or as JSON-RPC 1.0. Each connection numbers its calls from 0. The server runs
// each call in a goroutine, so it answers in any order.

import (
	"errors"
	"math/rand"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"reflect"
	"sync"
	"time"
)

// Raft is the service. net/rpc takes the types of the replies from its methods.
type Raft[Vote, Append, Snapshot any] struct{ node *Node }

func answer[Reply any](n *Node, call string, request Message, reply *Reply) error {
	// On one idle core the goroutines would run in order. A busy machine mixes them.
	time.Sleep(time.Duration(rand.Intn(2)) * time.Millisecond)
	request.Type = call
	m := n.onRequest(request)
	if m.Error != "" {
		return errors.New(m.Error)
	}
	*reply = m.as(reflect.TypeOf(*reply)).(Reply)
	return nil
}

func (r Raft[V, A, S]) PreVote(m Message, reply *V) error {
	return answer(r.node, "PreVote", m, reply)
}

func (r Raft[V, A, S]) RequestVote(m Message, reply *V) error {
	return answer(r.node, "RequestVote", m, reply)
}

func (r Raft[V, A, S]) AppendEntries(m Message, reply *A) error {
	return answer(r.node, "AppendEntries", m, reply)
}

func (r Raft[V, A, S]) InstallSnapshot(m Message, reply *S) error {
	return answer(r.node, "InstallSnapshot", m, reply)
}

func (r Raft[V, A, S]) Heartbeat(m Message, reply *HeartbeatReply) error {
	return answer(r.node, "Heartbeat", m, reply)
}

func (r Raft[V, A, S]) TimeoutNow(m Message, reply *TimeoutNowReply) error {
	return answer(r.node, "TimeoutNow", m, reply)
}

func (n *Node) serveRPC(l net.Listener) {
	var service any = Raft[RequestVoteReply, AppendEntriesReply, InstallSnapshotReply]{n}
	if namesRejects {
		service = Raft[RequestVoteResponse, AppendEntriesResponse, InstallSnapshotResponse]{n}
	}
	if err := rpc.RegisterName("Raft", service); err != nil {
		panic(err)
	}
	accept(l, func(c net.Conn) {
		if transport == "jsonrpc" {
			jsonrpc.ServeConn(c)
		} else {
			rpc.ServeConn(c)
		}
	})
}

// A session is one connection. The calls that come while it is being made share its fate.
type session struct {
	dialed sync.Once
	conn   net.Conn
	client *rpc.Client
	err    error
}

func (s *session) call(address string, m Message) (reply Message, err error) {
	s.dialed.Do(func() {
		if s.conn, s.err = dial(address, callTimeout); s.err != nil {
			return
		}
		if transport == "jsonrpc" {
			s.client = jsonrpc.NewClient(s.conn)
		} else {
			s.client = rpc.NewClient(s.conn)
		}
	})
	if s.err != nil {
		return reply, s.err
	}
	// net/rpc has no deadlines. Closing the socket fails all calls, even one that blocks in a write.
	deadline := time.AfterFunc(callTimeout, func() { s.conn.Close() })
	defer deadline.Stop()
	err = s.client.Call("Raft."+m.Type, m.as(shapeOf(m)), &reply)
	if text, isReply := err.(rpc.ServerError); isReply {
		return Message{Error: string(text)}, nil
	}
	return reply, err
}

func rpcCaller(address string) caller {
	var lock sync.Mutex
	current := &session{}
	once := func(m Message) (Message, error) {
		lock.Lock()
		s := current
		lock.Unlock()
		reply, err := s.call(address, m)
		if err == nil {
			return reply, nil
		}
		if s.err == nil {
			s.conn.Close()
		}
		lock.Lock()
		defer lock.Unlock()
		if current == s {
			current = &session{}
		}
		return reply, err
	}
	return func(m Message) (Message, error) {
		reply, err := once(m)
		if err == rpc.ErrShutdown { // the connection had broken before this call
			return once(m)
		}
		return reply, err
	}
}
