// SPDX-License-Identifier: Apache-2.0
// A log kind for one node that plays the script SCRIPT, and serves no client.
#include <stdlib.h>

#include "squall_kind.h"

enum { kCampaignsForEver = 1, kTermFalls, kTruncatesBeforeItsTerm, kTruncatesAsLeader };
#ifndef SCRIPT
#define SCRIPT kCampaignsForEver
#endif

typedef struct {
  squall_host* host;
  uint64_t step;
} Node;

static void* create(squall_host* host, const squall_start* start) {
  Node* node = calloc(1, sizeof *node);
  node->host = host;
  return node;
}

static void lead_and_truncate(squall_host* host, uint64_t step) {
  const squall_entry entry = {.term = 1, .type = SQUALL_NOOP};
  if (step == 1) {
    host->save_term(host, 1, 1);
    host->append(host, &entry, 1);
    host->role(host, SQUALL_LEADER, 1, 1, NULL);
  } else if (step == 2) {
    host->truncate(host, 1);
    if (SCRIPT == kTruncatesAsLeader) return;
    host->save_term(host, 2, 0);
    host->role(host, SQUALL_FOLLOWER, 2, 0, NULL);
  }
}

static void tick(void* self) {
  Node* node = self;
  squall_host* host = node->host;
  host->wake_at(host, host->now + 200000);
  ++node->step;
  if (SCRIPT >= kTruncatesBeforeItsTerm) {
    lead_and_truncate(host, node->step);
    return;
  }
  host->save_term(host, node->step, 1);
  host->role(host, SQUALL_CANDIDATE, node->step, 0, NULL);
  if (SCRIPT == kTermFalls && node->step == 3) host->role(host, SQUALL_FOLLOWER, 1, 0, NULL);
}

static void durable(void* self, uint64_t write) {}

static void propose(void* self, const squall_bytes* commands, size_t count) {
  squall_host* host = ((Node*)self)->host;
  host->answer(host, SQUALL_NOT_LEADER, 0);
}

const squall_kind squall_kind_table = {.version = SQUALL_KIND_VERSION,
                                       .create = create,
                                       .destroy = free,
                                       .tick = tick,
                                       .durable = durable,
                                       .propose = propose};
