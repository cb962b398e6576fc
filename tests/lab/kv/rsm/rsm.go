// SPDX-License-Identifier: Apache-2.0

// Package rsm is the part of a small key-value service that both of its editions share. squall's
// tests plant mistakes in it.
package rsm

import (
	"math/rand"
	"sync"
	"time"

	"labtest/raft"
	"squalllab/shim/labgob"
	"squalllab/shim/labrpc"
)

const lookInterval = 100 * time.Millisecond

type Machine interface {
	DoOp(request interface{}) interface{}
	Snapshot() []byte
	Restore(snapshot []byte)
}

type Raft interface {
	Start(command interface{}) (int, int, bool)
	GetState() (int, bool)
	Snapshot(index int, snapshot []byte)
}

type Op struct {
	ID      int64
	Request interface{}
}

type result struct {
	id    int64
	reply interface{}
}

type RSM struct {
	Raft Raft

	mu        sync.Mutex
	machine   Machine
	persister *raft.Persister
	maxState  int
	waiters   map[int]chan result
}

func Make(peers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxState int,
	machine Machine) *RSM {
	labgob.Register(Op{})
	r := &RSM{machine: machine, persister: persister, maxState: maxState,
		waiters: map[int]chan result{}}
	if snapshot := persister.ReadSnapshot(); len(snapshot) > 0 {
		machine.Restore(snapshot)
	}
	applyCh := make(chan raft.ApplyMsg)
	r.Raft = raft.Make(peers, me, persister, applyCh)
	go r.applyFrom(applyCh)
	return r
}

// Submit returns false if this server does not lead, or no longer knows the outcome.
func (r *RSM) Submit(request interface{}) (interface{}, bool) {
	op := Op{rand.Int63(), request}
	done := make(chan result, 1)
	r.mu.Lock()
	index, term, leads := r.Raft.Start(op)
	if leads {
		r.waiters[index] = done
	}
	r.mu.Unlock()
	for leads {
		select {
		case applied := <-done:
			return applied.reply, applied.id == op.ID
		case <-time.After(lookInterval):
			now, _ := r.Raft.GetState()
			leads = now == term
		}
	}
	return nil, false
}

func (r *RSM) applyFrom(applyCh chan raft.ApplyMsg) {
	for message := range applyCh {
		if message.SnapshotValid {
			r.machine.Restore(message.Snapshot)
			continue
		}
		op := message.Command.(Op)
		r.finish(message.CommandIndex, result{op.ID, r.machine.DoOp(op.Request)})
		if r.maxState > 0 && r.persister.RaftStateSize() > r.maxState {
			r.Raft.Snapshot(message.CommandIndex, r.machine.Snapshot())
		}
	}
}

func (r *RSM) finish(index int, applied result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if done := r.waiters[index]; done != nil {
		delete(r.waiters, index)
		done <- applied
	}
}
