// SPDX-License-Identifier: Apache-2.0

package node

import (
	"math/rand"
	"reflect"
	"time"

	"squalllab/shim/wire"
)

const (
	slowProcesses = 3 // one in so many, outside the Raft tests
	longestPause  = 150 * time.Millisecond
	// A backlog drains in this time, so a slow service never falls behind for long.
	betweenPauses = 100 * time.Millisecond
)

// applyFrom reads the apply channel until it is closed.
func (s *service) applyFrom(channel reflect.Value) {
	if !s.tester.ReadsDuringMake {
		<-s.node.made
	}
	for nextPause := time.Now(); ; {
		if s.mayPause() && time.Now().After(nextPause) {
			for _, message := range s.readLate(channel) {
				s.onMessage(reflect.Indirect(message))
			}
			nextPause = time.Now().Add(betweenPauses)
		}
		message, isOpen := channel.Recv()
		if !isOpen {
			return
		}
		s.onMessage(reflect.Indirect(message))
	}
}

// A leader's pause would delay the clients, whose speed some scenarios measure.
func (s *service) mayPause() bool {
	s.Lock()
	defer s.Unlock()
	return s.isSlow && !s.leads
}

// readLate pauses, and then takes one message from each goroutine that waits to send. Go promises
// no order among those. In real time it takes none, since one goroutine could send several.
func (s *service) readLate(channel reflect.Value) (messages []reflect.Value) {
	time.Sleep(time.Duration(rand.Int63n(int64(longestPause))))
	for s.node.solution.UntilNextTimer != nil {
		message, hasCome := channel.TryRecv()
		if !hasCome {
			break
		}
		messages = append(messages, message)
	}
	if len(messages) > 1 {
		wire.Note("Several goroutines waited to send on applyCh at once, and the service took their " +
			"messages in a random order. The lab's tester reads at once, so the grader may not " +
			"notice this bug.")
	}
	rand.Shuffle(len(messages), func(a, b int) { messages[a], messages[b] = messages[b], messages[a] })
	return messages
}
