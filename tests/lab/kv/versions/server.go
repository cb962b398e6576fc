// SPDX-License-Identifier: Apache-2.0

// Package kvraft is the service with the interface of the lab from 2025 on.
package kvraft

import (
	"bytes"

	"labtest/kv/rsm"
	"squalllab/shim/labgob"
	"squalllab/shim/labrpc"
	tester "squalllab/shim/tester1"
)

type Request struct {
	IsPut      bool
	Key, Value string
	Version    uint64
}

// Err is empty if the server does not lead.
type Reply struct {
	Value   string
	Version uint64
	Err     string
}

type KVServer struct {
	rsm  *rsm.RSM
	keys map[string]Reply
}

func StartKVServer(peers []*labrpc.ClientEnd, gid tester.Tgid, me int, persister *tester.Persister,
	maxraftstate int) []interface{} {
	labgob.Register(Request{})
	kv := &KVServer{keys: map[string]Reply{}}
	kv.rsm = rsm.Make(peers, me, persister, maxraftstate, kv)
	return []interface{}{kv, kv.rsm.Raft}
}

func (kv *KVServer) Do(request *Request, reply *Reply) {
	value, ok := kv.rsm.Submit(*request)
	if ok {
		*reply = value.(Reply)
	}
}

func (kv *KVServer) DoOp(command interface{}) interface{} {
	request := command.(Request)
	current, exists := kv.keys[request.Key]
	switch {
	case !exists && (!request.IsPut || request.Version > 0):
		return Reply{Err: "ErrNoKey"}
	case !request.IsPut:
		return current
	case request.Version != current.Version:
		return Reply{Err: "ErrVersion"}
	}
	kv.keys[request.Key] = Reply{request.Value, current.Version + 1, "OK"}
	return Reply{Err: "OK"}
}

func (kv *KVServer) Snapshot() []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(kv.keys); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func (kv *KVServer) Restore(snapshot []byte) {
	kv.keys = map[string]Reply{}
	if err := labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(&kv.keys); err != nil {
		panic(err)
	}
}
