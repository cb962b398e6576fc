// SPDX-License-Identifier: Apache-2.0

package tester

import (
	"fmt"
	"math/rand"

	"squalllab/shim/labrpc"
	"squalllab/shim/wire"
)

// The names in this file are those that a key-value service uses from 2025 on.

type (
	Tgid       int
	IService   interface{ Kill() }
	TesterClnt struct{}
)

const GRP0 = 0

var (
	MaxRaftState        int
	UseRaftStateMachine bool
)

func ServerName(group Tgid, server int) string { return fmt.Sprintf("server-%d-%d", group, server) }

func Randstring(length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = 'a' + byte(rand.Intn(26))
	}
	return string(text)
}

// Clnt is a clerk's way to the servers.
type Clnt struct{ ends map[string]*labrpc.ClientEnd }

// SquallClnt returns the names of the servers too.
func SquallClnt(ends []*labrpc.ClientEnd) (clnt *Clnt, names []string) {
	clnt = &Clnt{map[string]*labrpc.ClientEnd{}}
	for i, end := range ends {
		names = append(names, ServerName(GRP0, i))
		clnt.ends[names[i]] = end
	}
	return clnt, names
}

func (c *Clnt) Call(server, method string, args interface{}, reply interface{}) bool {
	end := c.ends[server]
	if end == nil {
		wire.Fail("a clerk calls the server %q, which MakeClerk was not given", server)
	}
	return end.Call(method, args, reply)
}
