// SPDX-License-Identifier: Apache-2.0

package labrpc

import (
	"sync"
	"time"
)

const (
	// Calls to a silent peer fail at this pace, after a burst. Without it, retries that pile up
	// send so much that virtual time hardly passes.
	failureInterval = 8 * time.Millisecond
	failureBurst    = time.Second
	longestBacklog  = 500 * time.Millisecond

	sampleInterval = 2 * time.Second
	// A pile has so many calls, and has grown for so many samples.
	pileCalls, pileSamples = 150, 5
	// Retries that multiply would use up the memory before that.
	hugePileCalls = 10000
)

// backlog has the lost calls to one peer that have not returned yet. Their number tells retries
// that pile up from all else: it stays level for heartbeats and for a bounded number of loops, and
// jumps for a burst.
type backlog struct {
	sync.Mutex
	waiting int
	silence silence
}

// silence is the time since the peer's last reply.
type silence struct {
	nextFailure time.Time
	sampledAt   time.Time
	peak        int   // of the waiting calls, since the last sample
	growth      []int // the latest samples, each higher than the one before
}

func (b *backlog) onReply() {
	b.Lock()
	defer b.Unlock()
	b.silence = silence{}
}

func (b *backlog) onReturn() {
	b.Lock()
	defer b.Unlock()
	b.waiting--
}

// onLoss returns how long the call blocks, which is at least `usual`. `pile` is the number of
// waiting calls if they pile up, else 0.
func (b *backlog) onLoss(now time.Time, usual time.Duration) (delay time.Duration, pile int) {
	b.Lock()
	defer b.Unlock()
	b.waiting++
	s := &b.silence
	if s.pilesUp(b.waiting, now) {
		pile = b.waiting
	}
	if earliest := now.Add(-failureBurst); s.nextFailure.Before(earliest) {
		s.nextFailure = earliest
	}
	if s.nextFailure.Sub(now) < longestBacklog {
		s.nextFailure = s.nextFailure.Add(failureInterval)
	}
	if delay = s.nextFailure.Sub(now); delay < usual {
		delay = usual
	}
	return delay, pile
}

func (s *silence) pilesUp(waiting int, now time.Time) bool {
	if waiting > s.peak {
		s.peak = waiting
	}
	if s.sampledAt.IsZero() {
		s.sampledAt = now
	}
	if now.Sub(s.sampledAt) >= sampleInterval {
		if n := len(s.growth); n > 0 && s.peak <= s.growth[n-1] {
			s.growth = nil
		}
		s.growth = append(s.growth, s.peak)
		s.sampledAt, s.peak = now, 0
	}
	if n := len(s.growth); n > 0 && waiting >= hugePileCalls && waiting >= 2*s.growth[n-1] {
		return true
	}
	return waiting >= pileCalls && growsSteadily(s.growth)
}

// growsSteadily is false for one jump of the load that chance continues with small steps: half
// of the number must come from other steps than the largest.
func growsSteadily(samples []int) bool {
	if len(samples) < pileSamples {
		return false
	}
	largestStep := 0
	for i := 1; i < len(samples); i++ {
		if step := samples[i] - samples[i-1]; step > largestStep {
			largestStep = step
		}
	}
	last := samples[len(samples)-1]
	return 2*(last-samples[0]-largestStep) >= last
}
