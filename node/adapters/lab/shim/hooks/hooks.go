// SPDX-License-Identifier: Apache-2.0

// Package hooks has the functions that the copy of a key-value service calls, and that of its Raft.
// They show squall what passes between the two, without a goroutine or a buffer in between.
package hooks

// Watcher is told of each call of Make and Start, and of each value that the service receives.
type Watcher interface {
	// The function that these two return runs last, with pointers to the results.
	Making(applyCh interface{}) func(raft interface{})
	Starting(command interface{}) func(index, term, leads interface{})
	IsApplyMsg(value interface{}) bool
	Received(channel, value interface{})
}

// Current is nil in the process of the clerks, and while the packages start.
var Current Watcher

func IsApplyMsg(value interface{}) bool { return Current != nil && Current.IsApplyMsg(value) }

// Receive stands for the operator <-.
func Receive[T interface{}](channel <-chan T) (T, bool) {
	value, isOpen := <-channel
	if isOpen && IsApplyMsg(value) {
		Current.Received(channel, value)
	}
	return value, isOpen
}
