// SPDX-License-Identifier: Apache-2.0
// The smallest server kind: n1 serves get, put and append, and the other nodes refuse. Each write
// is one entry, "a" or "p" and then "KEY=VALUE". The tests define the macros to plant faults.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "squall_kind.h"

#ifndef ON_REQUEST
#define ON_REQUEST
#endif
#ifndef ON_LOAD
#define ON_LOAD
#endif
#ifndef AFTER_WRITE
#define AFTER_WRITE host->barrier(host)
#endif
#ifndef VERSION
#define VERSION SQUALL_KIND_VERSION
#endif

__attribute__((constructor)) static void load(void) {
  ON_LOAD;
}

typedef struct pair {
  char *key, *value;
  struct pair* next;
} pair;

typedef struct {
  squall_host* host;
  uint64_t self;
  pair* pairs;
} server;

static pair* find(server* s, const char* key, size_t size) {
  for (pair* p = s->pairs; p; p = p->next)
    if (strlen(p->key) == size && memcmp(p->key, key, size) == 0) return p;
  pair* added = malloc(sizeof *added);
  *added = (pair){strndup(key, size), strdup(""), s->pairs};
  return s->pairs = added;
}

static void execute(server* s, squall_bytes write) {
  const char* equals = memchr(write.data, '=', write.size);
  pair* p = find(s, write.data + 1, (size_t)(equals - write.data - 1));
  char* old = p->value;
  const int size = (int)(write.data + write.size - equals - 1);
  if (asprintf(&p->value, "%s%.*s", write.data[0] == 'a' ? old : "", size, equals + 1) < 0) abort();
  free(old);
}

static void* create(squall_host* host, const squall_start* start) {
  server* s = malloc(sizeof *s);
  *s = (server){host, start->self, NULL};
  for (size_t i = 0; i < start->count; ++i)
    execute(s, start->entries[i].bytes);
  return s;
}

static void destroy(void* node) {
  for (pair *p = ((server*)node)->pairs, *next; p; p = next) {
    next = p->next;
    free(p->key);
    free(p->value);
    free(p);
  }
  free(node);
}

static void request(void* node, const squall_request* r) {
  server* s = node;
  squall_host* host = s->host;
  squall_reply reply = {.client = r->client, .number = r->number};
  ON_REQUEST;
  if (s->self != 1) {
    reply.outcome = SQUALL_NO_EFFECT;
  } else if (r->operation == SQUALL_GET) {
    const char* value = find(s, r->key.data, r->key.size)->value;
    reply.value = (squall_bytes){value, strlen(value)};
  } else {
    char* text;
    if (asprintf(&text, "%c%.*s=%.*s", r->operation == SQUALL_APPEND ? 'a' : 'p', (int)r->key.size,
                 r->key.data, (int)r->value.size, r->value.data) < 0)
      abort();
    const squall_entry entry = {.bytes = {text, strlen(text)}};
    execute(s, entry.bytes);
    host->append(host, &entry, 1);
    AFTER_WRITE;
    free(text);
  }
  host->reply(host, &reply);
}

static void tick(void* node) {}
static void durable(void* node, uint64_t write) {}

const squall_kind squall_kind_table = {.version = VERSION,
                                       .create = create,
                                       .destroy = destroy,
                                       .tick = tick,
                                       .durable = durable,
                                       .request = request};
