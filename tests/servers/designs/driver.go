// SPDX-License-Identifier: Apache-2.0

package main

// `server driver` is the driver that the server's author would write. It asks its own node in lines
// of JSON, and is the only part that knows of squall.

import (
	"encoding/json"
	"os"
	"strconv"
	"sync"
	"time"
)

type driverRequest struct {
	Src, Dest string
	Body      struct {
		Type                     string
		MsgID                    int    `json:"msg_id"`
		RequestID                uint64 `json:"request_id"`
		Address                  string
		Addresses                map[string]string
		Key, Value, From, To     string
		Voters, Learners, Remove []string
		Fresh                    bool
	}
}

type driver struct {
	address   string
	addresses map[string]string // by name
}

var errorCodes = map[string]int{"not_leader": 11, "moved": 11, "unknown": 13, "unchanged": 21, "mismatch": 22}

func runDriver() {
	var d driver
	var output sync.Mutex
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var r driverRequest
		if in.Decode(&r) != nil {
			return
		}
		if r.Body.Type == "init" {
			d = driver{r.Body.Address, r.Body.Addresses}
		}
		go func() {
			result, body := d.serve(r)
			if body["type"] = r.Body.Type + "_ok"; errorCodes[result.Status] != 0 {
				body = object{"type": "error", "code": errorCodes[result.Status], "text": result.Status}
			}
			body["in_reply_to"] = r.Body.MsgID
			output.Lock()
			defer output.Unlock()
			out.Encode(object{"src": r.Dest, "dest": r.Src, "body": body})
		}()
	}
}

func (d driver) ask(c Command) Result { return send(d.address, Request{Command: c}, 10*time.Second) }

func (d driver) serve(r driverRequest) (result Result, body object) {
	b := r.Body
	c := Command{Op: b.Type, Key: b.Key, Value: b.Value}
	if b.RequestID != 0 {
		c.ID = strconv.FormatUint(b.RequestID, 10)
	}
	switch b.Type {
	case "init":
		return result, object{}
	case "read":
		if result = d.ask(Command{Op: "get", Key: b.Key}); result.Status == "ok" {
			return result, object{"value": result.Value}
		}
		return result, object{"value": nil}
	case "status":
		return d.status(b.Fresh)
	case "replica":
		result = d.ask(c)
		return result, object{"position": result.Applied, "digest": result.Value}
	case "change_members":
		return d.change(map[string][]string{voter: b.Voters, learner: b.Learners, "": b.Remove}), object{}
	case "write":
		c.Op = "put"
	case "cas":
		c.Expected, c.Value = b.From, b.To
	case "transfer":
		c.Key = d.addresses[b.To]
	}
	return d.ask(c), object{}
}

func (d driver) names(addresses ...string) []string {
	names := []string{}
	for _, address := range addresses {
		for name, itsAddress := range d.addresses {
			if address == itsAddress {
				names = append(names, name)
			}
		}
	}
	return names
}

// With SETUP=cached_members, a status that need not be fresh may have members a second old.
var (
	cachesMembers = setup("cached_members")
	cache         struct {
		sync.Mutex
		members Members
		until   time.Time
	}
)

func (d driver) status(mustBeFresh bool) (Result, object) {
	result := d.ask(Command{Op: "status"})
	cache.Lock()
	defer cache.Unlock()
	if cachesMembers && !mustBeFresh && time.Now().Before(cache.until) {
		result.Members = cache.members
	} else if result.Status == "ok" {
		cache.members, cache.until = result.Members, time.Now().Add(time.Second)
	}
	body := object{"leader": nil, "term": result.Term, "voters": d.names(result.Members.those(voter)...),
		"learners": d.names(result.Members.those(learner, staged)...)}
	for _, name := range d.names(result.Leader) {
		body["leader"] = name
	}
	return result, body
}

// change makes one change after another, since the server takes only one node at a time.
func (d driver) change(nodesByPart map[string][]string) Result {
	outcome := Result{Status: "unchanged"}
	for _, part := range []string{voter, learner, ""} {
		for _, name := range nodesByPart[part] {
			switch result := d.ask(Command{Op: "change", Key: d.addresses[name], Value: part}); {
			case result.Status == "ok":
				outcome = result
			case result.Status != "unchanged" && outcome.Status == "ok":
				return unknown
			case result.Status != "unchanged":
				return result
			}
		}
	}
	return outcome
}
