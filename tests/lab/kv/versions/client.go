// SPDX-License-Identifier: Apache-2.0

package kvraft

import (
	kvtest "squalllab/shim/kvtest1"
	tester "squalllab/shim/tester1"
)

type Clerk struct {
	clnt    *tester.Clnt
	servers []string
	leader  int
}

func MakeClerk(clnt *tester.Clnt, servers []string) kvtest.IKVClerk {
	return &Clerk{clnt: clnt, servers: servers}
}

func (ck *Clerk) do(request Request) (reply Reply, isRetry bool) {
	for ; ; ck.leader = (ck.leader + 1) % len(ck.servers) {
		if ck.clnt.Call(ck.servers[ck.leader], "KVServer.Do", &request, &reply) && reply.Err != "" {
			return reply, isRetry
		}
		isRetry = true
	}
}

func (ck *Clerk) Get(key string) (string, uint64, string) {
	reply, _ := ck.do(Request{Key: key})
	return reply.Value, reply.Version, reply.Err
}

func (ck *Clerk) Put(key, value string, version uint64) string {
	reply, isRetry := ck.do(Request{true, key, value, version})
	if isRetry && reply.Err == "ErrVersion" {
		return "ErrMaybe"
	}
	return reply.Err
}
