// SPDX-License-Identifier: Apache-2.0

package main

// The legal choices, from the environment. setups.py draws them, and knows which kind file is true
// of each.

import (
	"log"
	"os"
	"strings"
	"time"
)

// DESIGN=a,b: how the algorithm works.
var (
	noNoop        = design("no_noop")        // no entry on election; reads go through the log
	heartbeatRPC  = design("heartbeat_rpc")  // heartbeats are a call of their own
	pipeline      = design("pipeline")       // up to 16 appends in flight
	parallelFsync = design("parallel_fsync") // the leader sends while it syncs (thesis 10.2.1)
	groupCommit   = design("group_commit")   // one sync for the proposals of 2 ms
	oneEntry      = design("one_entry")      // one entry in each append
	slowBackup    = design("slow_backup")    // back up one entry for each rejection, as in Figure 2
	preVote       = design("pre_vote")       // thesis 9.6
	lease         = design("lease")          // thesis 6.4.1; needs clocks within 20 %
	forward       = design("forward")        // a follower relays a request, once
	redirect      = design("redirect")       // a follower names the leader; in HTTP, with a 307
	useDsync      = design("dsync")          // O_DSYNC in place of fsync
	useMmap       = design("mmap")           // mmap and msync in place of write and fsync
	chunks        = design("chunks")         // snapshots in pieces
	backoff       = design("backoff")        // exponential, up to 5 s, to a peer that is down
	saveCommit    = design("save_commit")    // the log records the commit index
	lazyTerm      = design("lazy_term")      // a new term is saved only before a vote or an ack
	noDisk        = design("no_disk")        // correct only while no node restarts

	cutOnMismatch = design("cut_on_mismatch") // an entry that fails the consistency check is deleted
	commitInVote  = design("commit_in_vote")  // a voter tells its commit index, which the asker adopts
	votesLeader   = design("votes_leader")    // an append makes its leader the node's vote
	// A follower syncs in the background, and its match index is its last durable entry.
	lazySync = design("lazy_sync") && statesMatch && !noDisk
	// With state_file: no sync of the folder follows the rename, since a restart reads both names.
	recoversTemp = design("recovers_temp")

	// It saves its term and vote by a write, a rename and a sync of the folder.
	stateFile = design("state_file") || hasSegments
	// It exits on a disk error, instead of writing a new log.
	exitOnError = design("exit_on_error") || hasSegments

	sticky      = design("sticky") || lease // no vote while it hears a leader
	checkQuorum = design("check_quorum") || sticky
	slowTimers  = design("slow_timers") || shortDeadline // elections after 1 to 2 s
)

// FEATURE=a,b: what a mature library has beyond the paper's core.
var (
	hasMembers  = feature("members")  // learners, changes and transfers; it needs the no-op and a disk
	hasSegments = feature("segments") // a log in many files, whatever dsync and mmap say
	poolsLines  = feature("pool")     // a relay keeps its connections
)

// PEERS: the transport between the nodes. calls.go describes each.
var transport = oneOf("PEERS", "lines", "length_prefix", "gob_stream", "one_shot", "http",
	"http_query", "gob", "jsonrpc", "posts")

// BATCH: how a POST of the transport posts holds its messages.
var batchStyle = oneOf("BATCH", "lines", "list", "envelope")

// HABIT=a,b: how the nodes talk on it.
var (
	warmUp        = habit("warm_up")        // errors for an election timeout after a restart
	jsonErrors    = habit("json_errors")    // in HTTP, such an error has JSON, and not text
	namesRejects  = habit("reject")         // Reject and Denied, in place of Success and VoteGranted
	statesZeros   = habit("zeros")          // JSON omits no field. jsonrpc always does so, gob never
	shortDeadline = habit("short_deadline") // it gives up on a call after 100 ms
	commandMaps   = habit("maps")           // a command is a map, in a new order each time
	offersUpgrade = habit("upgrade")        // in HTTP, each request offers h2c, which is ignored
	checksHealth  = habit("head")           // in HTTP, a HEAD precedes each request for a vote
	inEnvelope    = habit("envelope")       // on lines, {from, msg: {Variant: {...}}}, as serde has it
	oddNames      = habit("odd_names")      // the match index is "flushed", and a hint "next_index"
	numbered      = habit("numbered")       // in JSON, Raft's fields are called f3, f5 and so on
	byteLists     = habit("byte_lists")     // a command is a list of bytes, as serde has it

	// The reply to a vote names the candidate that has it, and has no flag.
	namesVote = habit("names_vote") && transport != "gob" && transport != "jsonrpc"

	// Without a match index, only its request shows what a reply acknowledges, as in Figure 2.
	statesMatch = !habit("no_match_index") && transport != "gob" && transport != "jsonrpc"
)

// How it answers clients in HTTP. client_http.go has the replies.
var (
	lateStyle     = oneOf("LATE", "504", "202", "uncommitted", "text", "copies", "xml")
	noLeaderStyle = oneOf("NO_LEADER", "503", "404", "one_error")
	valueStyle    = oneOf("VALUE", "field", "string", "text", "keyed", "counted")
)

var electionMin, heartbeat, callTimeout = timers() // the longest election timeout is twice the first

func timers() (election, beat, call time.Duration) {
	election, beat = 150*time.Millisecond, 50*time.Millisecond
	if slowTimers {
		election, beat = time.Second, 200*time.Millisecond
	}
	if shortDeadline {
		return election, beat, 100 * time.Millisecond
	}
	return election, beat, 4 * election
}

var knownSwitches = map[string]bool{}

func design(name string) bool  { return listed("DESIGN", name) }
func feature(name string) bool { return listed("FEATURE", name) }
func habit(name string) bool   { return listed("HABIT", name) }

func listed(variable, name string) bool {
	knownSwitches[variable+"="+name] = true
	return strings.Contains(","+os.Getenv(variable)+",", ","+name+",")
}

// oneOf has the first choice as its default.
func oneOf(variable string, choices ...string) string {
	chosen := choices[0]
	for _, choice := range choices {
		if listed(variable, choice) {
			chosen = choice
		}
	}
	return chosen
}

// rejectUnknownSwitches keeps a misspelt name from testing the default.
func rejectUnknownSwitches() {
	for _, variable := range []string{"DESIGN", "FEATURE", "PEERS", "BATCH", "HABIT", "LATE", "NO_LEADER", "VALUE", "SETUP", "BUG"} {
		for _, name := range split(os.Getenv(variable)) {
			if !knownSwitches[variable+"="+name] {
				log.Fatalf("there is no %s=%s", variable, name)
			}
		}
	}
}

func split(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}
