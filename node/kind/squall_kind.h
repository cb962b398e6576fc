// SPDX-License-Identifier: Apache-2.0
// The C interface between squall and a node kind that is a shared object. The object exports one
// table, `squall_kind_table`. squall calls its functions one at a time; each call is one step. The
// kind acts only through the functions of `squall_host`, and only during a step. It uses no clock,
// thread, socket, file or random source of its own, and keeps no state outside its nodes: the
// simulator runs all nodes in one process.
//
// A log kind implements consensus, and squall adds the key-value store and the clients' sessions.
// A server kind answers clients itself. docs/bring-your-own-raft.md is the guide.
//
// Nodes are numbered from 1; 0 is no node. Times are microseconds. Memory belongs to the caller and
// is valid until the call returns. Members are a text of ascending numbers, in which `old` (of a
// joint configuration) and `learners` may be missing: "voters=1,2,4 old=1,2,3 learners=5".
#pragma once

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

// Changes with the layout of any struct below. squall refuses a table of another version.
#define SQUALL_KIND_VERSION 1

typedef struct squall_bytes {
  const char* data;
  size_t size;
} squall_bytes;

enum { SQUALL_COMMAND, SQUALL_NOOP, SQUALL_MEMBERS };
typedef struct squall_entry {
  uint64_t term;
  uint32_t type;
  squall_bytes bytes;  // the command, nothing, or the members
} squall_entry;

typedef struct squall_snapshot {
  uint64_t index;  // of the last entry that it covers
  uint64_t term;   // of that entry
  const char* members;
  squall_bytes state;
} squall_snapshot;

enum {
  SQUALL_OTHER,
  SQUALL_REQUEST_VOTE,
  SQUALL_APPEND_ENTRIES,
  SQUALL_INSTALL_SNAPSHOT,
  SQUALL_PRE_VOTE,
  SQUALL_TIMEOUT_NOW,
  SQUALL_READ_INDEX
};
typedef struct squall_message {
  uint64_t peer;       // the receiver in send(), the sender in receive()
  squall_bytes bytes;  // at most 64 MiB
  // The other fields may be 0. Faults select messages by the next four.
  uint32_t type;
  uint32_t is_reply;
  uint64_t term;
  uint32_t entries;  // that the message carries or acknowledges
  // receive(): identifies the message. send(): the id of the message that this one answers; the
  // network then drops the answer if the peer has restarted.
  uint64_t id;
} squall_message;

enum { SQUALL_GET, SQUALL_PUT, SQUALL_APPEND, SQUALL_CAS };
typedef struct squall_request {
  const char* client;
  uint64_t number;  // counts the client's operations from 1; a retry keeps it
  uint32_t operation;
  squall_bytes key, value, expected;  // an absent key has the empty value
} squall_request;

enum {
  SQUALL_DONE,
  SQUALL_NOT_SWAPPED,  // a compare-and-set found another value
  SQUALL_NO_EFFECT,    // the request has no effect and never will; the client asks another node
  SQUALL_MAYBE
};
typedef struct squall_reply {
  const char* client;
  uint64_t number;
  uint32_t outcome;
  squall_bytes value;  // that a get or a compare-and-set found
  uint64_t index;      // the log index of a write, or the applied index at a read; 0 if unknown
} squall_reply;

enum { SQUALL_FOLLOWER, SQUALL_PRE_CANDIDATE, SQUALL_CANDIDATE, SQUALL_LEADER };

enum {
  SQUALL_ACCEPTED,
  SQUALL_NOT_LEADER,
  SQUALL_TRANSFERRING,
  SQUALL_OVERLOADED,
  SQUALL_CHANGE_UNDER_WAY,  // the previous change of the members is not committed
  SQUALL_TERM_TOO_YOUNG,    // the leader has committed no entry of its term
  SQUALL_NO_CHANGE,
  SQUALL_INVALID
};

typedef struct squall_match {
  uint64_t node;
  uint64_t index;
} squall_match;

// A call that breaks a rule below ends the run with exit code 3, after the step.
typedef struct squall_host squall_host;
struct squall_host {
  uint64_t now;  // the node's monotonic clock during this step

  // A number or a flag of squall_start::settings, such as "heartbeat_interval_us". The line
  // `started` of a node's log has all names.
  uint64_t (*setting)(squall_host*, const char* name);
  // Calls tick() once, at this time. Replaces the previous request; 0 cancels it.
  void (*wake_at)(squall_host*, uint64_t time);
  void (*send)(squall_host*, const squall_message*);
  // Ends the node after this step, as a failed assertion would.
  void (*fail)(squall_host*, const char* reason);

  // The disk. Each call returns the number of its write; consecutive calls may share one. Writes
  // become durable in their order, and durable() reports them. A crash may lose any write that
  // durable() has not reported.
  uint64_t (*save_term)(squall_host*, uint64_t term, uint64_t voted_for);
  uint64_t (*append)(squall_host*, const squall_entry*, size_t count);
  uint64_t (*truncate)(squall_host*, uint64_t first_index);
  // `leader` is 0 for the node's own snapshot: the log keeps `trailing` of the covered entries.
  // It must end at the last applied entry. A snapshot from a leader replaces the whole log.
  uint64_t (*save_snapshot)(squall_host*, const squall_snapshot*, uint64_t leader,
                            uint64_t trailing);
  // For a library that expects a write to be durable when its call returns: later messages and
  // replies wait until all writes so far are durable. commit() and apply() do not wait, so a leader
  // may count its own copy of an entry only after durable().
  void (*barrier)(squall_host*);

  // Answers propose(), change_members() or transfer(): once, in the same step, before apply().
  void (*answer)(squall_host*, uint32_t refusal, uint64_t first_index);
  // Applies a committed entry, of any type. A server kind only reports that it has done so.
  void (*apply)(squall_host*, uint64_t index, const squall_entry*);
  // The store after the last applied entry, for a snapshot. Valid until the step ends.
  squall_bytes (*state)(squall_host*);
  // Replaces the store by the leader's snapshot that was saved last.
  void (*restore)(squall_host*);
  // Answers read(), in this step or later. squall serves the read once `index` is applied.
  void (*allow_read)(squall_host*, uint64_t id, int allowed, uint64_t index);
  // Server kinds: answers request(), at most once.
  void (*reply)(squall_host*, const squall_reply*);

  // Reports; docs/reference/evidence.md has the events and their fields. A log kind must report its
  // role, since clients need the leader. It may do so at the end of the step in which the role
  // changes. Repeating an unchanged role or commit index has no effect.
  // `details` is null, or a JSON object with `reason` and `votes` of the event role_changed.
  void (*role)(squall_host*, uint32_t role, uint64_t term, uint64_t leader, const char* details);
  // A leader gives the match index of each voter, its own included.
  void (*commit)(squall_host*, uint64_t index, const squall_match*, size_t count);
  // The node now uses these members, from the entry at `index`.
  void (*members)(squall_host*, uint64_t index, const char* members);
  // In receive(), before other calls: `type` and the fields of the message, as a JSON object.
  void (*cause)(squall_host*, const char* fields);
  // An event that no other call shows, such as "vote_denied", with its fields as a JSON object.
  void (*event)(squall_host*, const char* name, const char* fields);
};

typedef struct squall_start {
  uint64_t self;
  uint64_t nodes;        // 1 to `nodes` exist
  uint64_t seed;         // differs for each node and each start
  const char* members;   // the members at the cluster's first start
  const char* settings;  // a JSON object
  // The disk; all 0 at the first start. The store has the state of the snapshot.
  uint64_t term, voted_for;
  const squall_snapshot* snapshot;
  uint64_t base_index, base_term;  // the position before entries[0]
  const squall_entry* entries;
  size_t count;
} squall_start;

typedef struct squall_kind {
  uint32_t version;  // SQUALL_KIND_VERSION

  // Returns the `node` of the other calls, or null if it cannot run. Of the host, which lives as
  // long as the node, create() may call only setting(), members() and fail().
  void* (*create)(squall_host*, const squall_start*);
  // Frees the memory, also after a simulated crash. Calls to the host have no effect.
  void (*destroy)(void* node);
  // The first step, and each step that wake_at() has asked for.
  void (*tick)(void* node);
  void (*receive)(void* node, const squall_message*);
  // This write and all before it are durable.
  void (*durable)(void* node, uint64_t write);

  // Log kinds: append these commands, consecutively.
  void (*propose)(void* node, const squall_bytes* commands, size_t count);
  // Server kinds.
  void (*request)(void* node, const squall_request*);

  // The others may be null. Without read(), reads are commands in the log.
  void (*read)(void* node, uint64_t id);
  // Asks for a snapshot up to `index`. squall calls it after `snapshot_threshold` applied entries.
  void (*compact)(void* node, uint64_t index);
  void (*change_members)(void* node, const char* members);
  void (*transfer)(void* node, uint64_t target);
} squall_kind;

__attribute__((visibility("default"))) extern const squall_kind squall_kind_table;

#ifdef __cplusplus
}
#endif
