// SPDX-License-Identifier: Apache-2.0

package kvraft

import "squalllab/shim/labrpc"

var clerks int64

type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int
	id      int64
	number  int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	clerks++
	return &Clerk{servers: servers, id: clerks}
}

// Like many a student's, it retries without a pause.
func (ck *Clerk) do(op, key, value string) string {
	ck.number++
	request := Request{op, key, value, ck.id, ck.number}
	for ; ; ck.leader = (ck.leader + 1) % len(ck.servers) {
		var reply Reply
		if ck.servers[ck.leader].Call("KVServer.Do", &request, &reply) && reply.IsLeader {
			return reply.Value
		}
	}
}

func (ck *Clerk) Get(key string) string    { return ck.do("Get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.do("Put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.do("Append", key, value) }
