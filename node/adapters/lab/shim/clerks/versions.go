// SPDX-License-Identifier: Apache-2.0

package clerks

import (
	"sync"

	"squalllab/shim/wire"
)

// From 2025 on, Put succeeds only with the key's current version. This file builds squall's write
// and compare-and-set from that, as an application would. The history has no versions, so the
// ledger judges them.

// versioned is the state of a key. An absent key has the version 0.
type versioned struct {
	value   string
	version uint64
}

type slot struct {
	key     string
	version uint64
}

type offer struct {
	slot
	value string
}

// ledger has what all clerks have tried and seen. A Put needs a version that a clerk has seen, so
// the ledger knows each version below the latest one.
type ledger struct {
	sync.Mutex
	offers map[offer]int // how many Puts would have given the slot this value
	values map[slot]string
}

func newLedger() *ledger { return &ledger{offers: map[offer]int{}, values: map[slot]string{}} }

// offer reports whether the slot is still free, as far as any clerk knows.
func (l *ledger) offer(o offer) bool {
	l.Lock()
	defer l.Unlock()
	l.offers[o]++
	_, isTaken := l.values[o.slot]
	return !isTaken
}

// outcome reports whether the slot has the value, and whether only one Put has offered that.
func (l *ledger) outcome(o offer) (hasValue, isOnlyOffer bool) {
	l.Lock()
	defer l.Unlock()
	return l.values[o.slot] == o.value, l.offers[o] == 1
}

func (c *clerk) observe(key string, state versioned) {
	c.known[key] = state
	if state == (versioned{}) {
		return
	}
	l, place := c.all.ledger, slot{key, state.version}
	l.Lock()
	defer l.Unlock()
	if l.offers[offer{place, state.value}] == 0 {
		wire.Fail("%s: %s has the value %.60q in version %d, but no Put could have written that",
			c.operation, key, state.value, state.version)
	}
	if other, isKnown := l.values[place]; isKnown && other != state.value {
		wire.Fail("%s: version %d of %s has the value %.60q, but it had %.60q before", c.operation,
			state.version, key, state.value, other)
	}
	l.values[place] = state.value
}

func (c *clerk) get(key string) versioned {
	results := c.call("Get", key)
	var state versioned
	if err := results[2].String(); err == "OK" {
		state = versioned{results[0].String(), results[1].Uint()}
	} else if err != "ErrNoKey" {
		wire.Fail("%s: Get returned %q, but it must retry until it has OK or ErrNoKey", c.operation, err)
	}
	c.observe(key, state)
	return state
}

type effect int

const (
	none effect = iota
	written
	uncertain
)

// put tries the version that this clerk knows. If that may have failed, it reads the key.
func (c *clerk) put(key, value string) effect {
	version := c.known[key].version
	own := offer{slot{key, version + 1}, value}
	wasFree := c.all.ledger.offer(own)
	err := c.call("Put", key, value, version)[0].String()
	if err == "OK" && !wasFree {
		wire.Fail("%s: Put returned OK for version %d of %s, but the key had a later version before",
			c.operation, version, key)
	}
	if err == "OK" {
		c.observe(key, versioned{value, version + 1})
		return written
	}
	if err != "ErrVersion" && err != "ErrMaybe" {
		wire.Fail("%s: Put returned %q for version %d of %s, which the key has had. Only OK, "+
			"ErrVersion and ErrMaybe are possible", c.operation, err, version, key)
	}

	now := c.get(key).version
	if now < version || (now == version && err == "ErrVersion") {
		wire.Fail("%s: Put returned %s for version %d of %s, which the key has had. Then Get "+
			"returned version %d", c.operation, err, version, key, now)
	}
	hasValue, isOnlyOffer := c.all.ledger.outcome(own)
	switch {
	case now == version:
		return uncertain
	case !wasFree || !hasValue || (err == "ErrVersion" && !isOnlyOffer):
		return none
	case !isOnlyOffer:
		return uncertain
	case err == "ErrVersion":
		wire.Fail("%s: Put returned ErrVersion, which says that it had no effect. But it has written "+
			"version %d of %s, so ErrMaybe was due", c.operation, version+1, key)
	}
	return written
}

func (c *clerk) performWithVersions(request *wire.Body) wire.Fields {
	key, isSwap := request.Key, request.Type == "cas"
	if request.Type == "read" {
		return wire.Fields{"type": "read_ok", "value": c.get(key).value}
	}
	if isSwap && c.known[key].value != request.From {
		c.get(key)
	}
	for !isSwap || c.known[key].value == request.From {
		switch c.put(key, request.Value+request.To) {
		case written:
			return wire.Fields{"type": request.Type + "_ok", "value": request.From}
		case uncertain:
			return wire.Fields{"type": "error", "code": unknown}
		}
	}
	return wire.Fields{"type": "error", "code": mismatch, "value": c.known[key].value}
}
