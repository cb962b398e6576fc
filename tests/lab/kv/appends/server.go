// SPDX-License-Identifier: Apache-2.0

// Package kvraft is the service with the interface of the lab until 2024.
package kvraft

import (
	"bytes"

	"labtest/kv/rsm"
	"labtest/raft"
	"squalllab/shim/labgob"
	"squalllab/shim/labrpc"
)

type Request struct {
	Op, Key, Value string
	Clerk          int64
	Number         int
}

type Reply struct {
	IsLeader bool
	Value    string
}

type state struct {
	Values map[string]string
	Done   map[int64]int // by clerk: the number of its last write
}

type KVServer struct {
	rsm   *rsm.RSM
	rf    rsm.Raft
	state state
}

func StartKVServer(peers []*labrpc.ClientEnd, me int, persister *raft.Persister,
	maxraftstate int) *KVServer {
	labgob.Register(Request{})
	kv := &KVServer{state: state{map[string]string{}, map[int64]int{}}}
	kv.rsm = rsm.Make(peers, me, persister, maxraftstate, kv)
	kv.rf = kv.rsm.Raft
	return kv
}

func (kv *KVServer) Do(request *Request, reply *Reply) {
	value, ok := kv.rsm.Submit(*request)
	if ok {
		*reply = Reply{true, value.(string)}
	}
}

func (kv *KVServer) DoOp(command interface{}) interface{} {
	request := command.(Request)
	if request.Op == "Get" {
		return kv.state.Values[request.Key]
	}
	if request.Number <= kv.state.Done[request.Clerk] {
		return ""
	}
	kv.state.Done[request.Clerk] = request.Number
	if request.Op == "Put" {
		kv.state.Values[request.Key] = ""
	}
	kv.state.Values[request.Key] += request.Value
	return ""
}

func (kv *KVServer) Snapshot() []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(kv.state); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func (kv *KVServer) Restore(snapshot []byte) {
	kv.state = state{map[string]string{}, map[int64]int{}}
	if err := labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(&kv.state); err != nil {
		panic(err)
	}
}
