// SPDX-License-Identifier: Apache-2.0
// Canonical's C Raft, libraft 0.15, as a log kind: its `raft_io` and `raft_fsm` on `squall_host`.
//
// libraft keeps the first configuration in entry 1, squall at index 0. The adapter makes that entry
// anew at each start, so squall's index of an entry is libraft's minus 1.
#include <algorithm>
#include <climits>
#include <deque>
#include <functional>
#include <random>
#include <span>
#include <utility>
#include <vector>

#include "libraft_messages.h"

namespace libraft {
namespace {

struct Node {
  squall_host* host = nullptr;
  struct raft raft {};
  raft_io io{};
  raft_fsm fsm{};
  struct raft_transfer transfer {};
  raft_io_tick_cb on_tick = nullptr;
  raft_io_recv_cb on_message = nullptr;
  std::mt19937_64 random;
  uint64_t nodes = 0;
  std::string members;
  bool running = false;  // between raft_start() and the library's shutdown

  // The disk at the start, for load().
  raft_term term = 0;
  raft_id voted_for = 0;
  raft_index first_index = 1;
  std::vector<raft_entry> entries;

  raft_index snapshot_index = 0;  // of the newest durable snapshot
  raft_term snapshot_term = 0;
  std::string snapshot_state;

  // libraft expects callbacks after its call has returned. Their argument is its error code.
  std::deque<std::function<void(int)>> due;
  std::deque<std::pair<uint64_t, std::function<void(int)>>> writing;

  raft_index committed = 1;  // as far as squall was told
  raft_index applied = 1;
  raft_term led = 0;
};

Node& of(void* node) {
  return *static_cast<Node*>(node);
}

raft_configuration all_nodes(const Node& n) {
  raft_configuration configuration{};
  raft_configuration_init(&configuration);
  for (raft_id id = 1; id <= n.nodes; ++id)
    raft_configuration_add(&configuration, id, std::to_string(id).c_str(), RAFT_VOTER);
  return configuration;
}

squall_entry view_of(const raft_entry& entry) {
  if (entry.type != RAFT_COMMAND) return {entry.term, SQUALL_NOOP, {}};
  return {entry.term, SQUALL_COMMAND, {static_cast<const char*>(entry.buf.base), entry.buf.len}};
}

raft_snapshot* newest_snapshot(const Node& n) {
  if (n.snapshot_index == 0) return nullptr;
  auto* snapshot = allocate<raft_snapshot>();
  *snapshot = {n.snapshot_index, n.snapshot_term, all_nodes(n), 1, allocate<raft_buffer>(), 1};
  snapshot->bufs[0] = copy_of(n.snapshot_state);
  return snapshot;
}

// Until the first snapshot, libraft also counts its entry 1.
void set_threshold(Node& n) {
  const uint64_t entries = n.host->setting(n.host, "snapshot_threshold");
  const bool never = entries == 0 || entries >= UINT_MAX;
  const unsigned first = n.snapshot_index == 0 ? 1 : 0;
  raft_set_snapshot_threshold(&n.raft, never ? UINT_MAX : static_cast<unsigned>(entries) + first);
}

// libraft announces neither roles nor commits, and its fsm sees only commands. So the adapter reads
// them from `struct raft`, before each write and after each call.
void report(Node& n) {
  struct raft& r = n.raft;
  raft_id leader = 0;
  const char* address = nullptr;
  raft_leader(&r, &leader, &address);
  const uint32_t role = r.state == RAFT_LEADER          ? SQUALL_LEADER
                        : r.state != RAFT_CANDIDATE     ? SQUALL_FOLLOWER
                        : r.candidate_state.in_pre_vote ? SQUALL_PRE_CANDIDATE
                                                        : SQUALL_CANDIDATE;
  n.host->role(n.host, role, r.current_term, leader, nullptr);
  if (std::exchange(n.committed, r.commit_index) != r.commit_index) {
    std::vector<squall_match> match;
    for (raft_id id = 1; role == SQUALL_LEADER && id <= n.nodes; ++id) {
      const raft_index index =
          id == r.id ? r.last_stored : r.leader_state.progress[id - 1].match_index;
      match.push_back({id, index == 0 ? 0 : index - 1});
    }
    n.host->commit(n.host, r.commit_index - 1, match.data(), match.size());
  }
  for (; n.applied < r.last_applied; ++n.applied) {
    const squall_entry entry =
        view_of(r.log.entries[(r.log.front + n.applied - r.log.offset) % r.log.size]);
    n.host->apply(n.host, n.applied, &entry);
  }
}

void finish_call(Node& n) {
  report(n);
  // libraft appends no entry after an election. With noop_on_election its user does.
  const bool elected = n.raft.state == RAFT_LEADER &&
                       std::exchange(n.led, n.raft.current_term) != n.raft.current_term;
  if (elected && n.host->setting(n.host, "noop_on_election") != 0) {
    raft_barrier(&n.raft, allocate<struct raft_barrier>(),
                 [](struct raft_barrier* request, int) { raft_free(request); });
  }
  for (; !n.due.empty(); n.due.pop_front())
    n.due.front()(0);
  if (n.raft.state == RAFT_UNAVAILABLE && std::exchange(n.running, false)) {
    n.host->event(n.host, "refused", R"({"reason":"libraft has shut itself down"})");
  }
}

// ---- raft_io

int load(raft_io* io, raft_term* term, raft_id* voted_for, raft_snapshot** snapshot,
         raft_index* first_index, raft_entry** entries, size_t* count) {
  Node& n = of(io->impl);
  *term = n.term;
  *voted_for = n.voted_for;
  *snapshot = newest_snapshot(n);
  *first_index = n.first_index;
  *count = n.entries.size();
  *entries = allocate<raft_entry>(*count);
  std::copy(n.entries.begin(), n.entries.end(), *entries);
  n.entries.clear();
  return 0;
}

// libraft takes term and vote to be on disk when this returns.
int save_term(Node& n, raft_term term, raft_id voted_for) {
  n.host->save_term(n.host, n.term = term, voted_for);
  n.host->barrier(n.host);
  return 0;
}

int send(raft_io* io, raft_io_send* request, const raft_message* message, raft_io_send_cb done) {
  Node& n = of(io->impl);
  // A follower that has lost its leader during a write sends the result to no valid node.
  if (message->server_id == 0 || message->server_id > n.nodes) return RAFT_NOCONNECTION;
  const std::string bytes = encode(*message);
  squall_message out{};
  out.peer = message->server_id;
  out.bytes = {bytes.data(), bytes.size()};
  label(*message, out);
  n.host->send(n.host, &out);
  if (done != nullptr) n.due.emplace_back([=](int status) { done(request, status); });
  return 0;
}

int append(raft_io* io, raft_io_append* request, const raft_entry* entries, unsigned count,
           raft_io_append_cb done) {
  Node& n = of(io->impl);
  report(n);
  std::vector<squall_entry> views(count);
  std::transform(entries, entries + count, views.begin(), view_of);
  n.writing.emplace_back(n.host->append(n.host, views.data(), count),
                         [=](int status) { done(request, status); });
  return 0;
}

int truncate_log(raft_io* io, raft_index index) {
  Node& n = of(io->impl);
  report(n);
  n.host->truncate(n.host, index - 1);
  return 0;
}

int snapshot_put(raft_io* io, unsigned trailing, raft_io_snapshot_put* request,
                 const raft_snapshot* s, raft_io_snapshot_put_cb done) {
  Node& n = of(io->impl);
  report(n);
  const squall_bytes state{static_cast<const char*>(s->bufs[0].base), s->bufs[0].len};
  const squall_snapshot snapshot{s->index - 1, s->term, n.members.c_str(), state};
  const raft_id leader = trailing == 0 ? n.raft.follower_state.current_leader.id : 0;
  const uint64_t write = n.host->save_snapshot(n.host, &snapshot, leader, trailing);
  n.writing.emplace_back(write, [=, &n](int status) {
    n.snapshot_index = s->index;
    n.snapshot_term = s->term;
    n.snapshot_state.assign(state.data, state.size);
    set_threshold(n);
    done(request, status);
  });
  return 0;
}

void connect_io(raft_io& table) {
  table.version = 1;
  table.init = [](raft_io*, raft_id, const char*) { return 0; };
  table.close = [](raft_io* io, raft_io_close_cb done) {
    for (const auto& write : of(io->impl).writing)
      write.second(0);
    done(io);
  };
  table.load = load;
  table.start = [](raft_io* io, unsigned, raft_io_tick_cb on_tick, raft_io_recv_cb on_message) {
    Node& n = of(io->impl);
    n.on_tick = on_tick;
    n.on_message = on_message;
    n.running = true;
    return 0;
  };
  table.set_term = [](raft_io* io, raft_term term) { return save_term(of(io->impl), term, 0); };
  table.set_vote = [](raft_io* io, raft_id id) {
    return save_term(of(io->impl), of(io->impl).term, id);
  };
  table.send = send;
  table.append = append;
  table.truncate = truncate_log;
  table.snapshot_put = snapshot_put;
  table.snapshot_get = [](raft_io* io, raft_io_snapshot_get* request,
                          raft_io_snapshot_get_cb done) {
    Node& n = of(io->impl);
    n.due.emplace_back([=, &n](int status) { done(request, newest_snapshot(n), status); });
    return 0;
  };
  table.time = [](raft_io* io) -> raft_time { return of(io->impl).host->now / 1000; };
  table.random = [](raft_io* io, int least, int most) {
    return least + static_cast<int>(of(io->impl).random() % static_cast<unsigned>(most - least));
  };
}

void connect_fsm(raft_fsm& table) {
  table.version = 1;
  table.apply = [](raft_fsm*, const raft_buffer*, void**) { return 0; };  // see report()
  table.snapshot = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
    Node& n = of(fsm->data);
    report(n);
    const squall_bytes state = n.host->state(n.host);
    *buffers = allocate<raft_buffer>(*count = 1);
    **buffers = copy_of({state.data, state.size});
    return 0;
  };
  table.restore = [](raft_fsm* fsm, raft_buffer* buffer) {
    Node& n = of(fsm->data);
    if (n.running) n.host->restore(n.host);
    n.applied = n.committed = n.snapshot_index;
    raft_free(buffer->base);
    return 0;
  };
}

// ---- squall_kind

void read_disk(Node& n, const squall_start& start) {
  n.term = start.term;
  n.voted_for = start.voted_for;
  if (start.snapshot != nullptr) {
    n.snapshot_index = start.snapshot->index + 1;
    n.snapshot_term = start.snapshot->term;
    n.snapshot_state.assign(start.snapshot->state.data, start.snapshot->state.size);
  }
  if (start.base_index == 0) {
    raft_configuration first = all_nodes(n);
    n.entries.push_back({1, RAFT_CHANGE, {}, nullptr});
    raft_configuration_encode(&first, &n.entries[0].buf);
    raft_configuration_close(&first);
  } else {
    n.first_index = start.base_index + 2;
  }
  for (const squall_entry& e : std::span(start.entries, start.count)) {
    const unsigned short type = e.type == SQUALL_COMMAND ? RAFT_COMMAND : RAFT_BARRIER;
    n.entries.push_back({e.term, type, copy_of({e.bytes.data, e.bytes.size}), nullptr});
  }
}

void* create(squall_host* host, const squall_start* start) {
  Node& n = *new Node;
  n.host = host;
  n.io.impl = n.fsm.data = &n;
  n.random.seed(start->seed);
  n.nodes = start->nodes;
  n.members = start->members;
  connect_io(n.io);
  connect_fsm(n.fsm);
  read_disk(n, *start);
  raft_init(&n.raft, &n.io, &n.fsm, start->self, std::to_string(start->self).c_str());
  const auto setting = [host](const char* name) {
    return static_cast<unsigned>(std::min<uint64_t>(host->setting(host, name), UINT_MAX));
  };
  raft_set_election_timeout(&n.raft, setting("election_timeout_min_us") / 1000);
  raft_set_heartbeat_timeout(&n.raft, setting("heartbeat_interval_us") / 1000);
  raft_set_install_snapshot_timeout(&n.raft, 4 * n.raft.election_timeout);
  raft_set_pre_vote(&n.raft, setting("pre_vote") != 0);
  set_threshold(n);
  // In raft_io, no trailing entries mean that the snapshot is a leader's.
  raft_set_snapshot_trailing(&n.raft, std::max(1U, setting("trailing_entries")));
  return &n;
}

void destroy(void* node) {
  Node& n = of(node);
  raft_close(&n.raft, nullptr);
  for (const raft_entry& entry : n.entries)
    raft_free(entry.buf.base);
  delete &n;
}

void tick(void* node) {
  Node& n = of(node);
  uint64_t interval = n.raft.heartbeat_timeout * uint64_t{1000};
  if (n.on_tick != nullptr) {
    n.on_tick(&n.io);
  } else {
    if (n.term == 0) save_term(n, 1, 0);  // as raft_bootstrap() does
    if (raft_start(&n.raft) != 0) return n.host->fail(n.host, raft_errmsg(&n.raft));
    interval = n.random() % interval;  // real servers do not tick in step
  }
  n.host->wake_at(n.host, n.host->now + interval);
  finish_call(n);
}

void receive(void* node, const squall_message* given) {
  Node& n = of(node);
  const std::string address = std::to_string(given->peer);
  raft_message message = decode({given->bytes.data, given->bytes.size});
  message.server_id = given->peer;
  message.server_address = address.c_str();
  if (message.type == RAFT_IO_INSTALL_SNAPSHOT) message.install_snapshot.conf = all_nodes(n);
  n.on_message(&n.io, &message);
  finish_call(n);
}

void durable(void* node, uint64_t write) {
  Node& n = of(node);
  for (; !n.writing.empty() && n.writing.front().first <= write; n.writing.pop_front()) {
    n.writing.front().second(0);
    finish_call(n);
  }
}

void propose(void* node, const squall_bytes* commands, size_t count) {
  Node& n = of(node);
  if (n.raft.state != RAFT_LEADER) return n.host->answer(n.host, SQUALL_NOT_LEADER, 0);
  if (n.raft.transfer != nullptr) return n.host->answer(n.host, SQUALL_TRANSFERRING, 0);
  n.host->answer(n.host, SQUALL_ACCEPTED, raft_last_index(&n.raft));
  std::vector<raft_buffer> buffers;
  for (const squall_bytes command : std::span(commands, count))
    buffers.push_back(copy_of({command.data, command.size}));
  const int error = raft_apply(&n.raft, allocate<struct raft_apply>(), buffers.data(),
                               static_cast<unsigned>(count),
                               [](struct raft_apply* request, int, void*) { raft_free(request); });
  if (error != 0) n.host->fail(n.host, raft_strerror(error));
  finish_call(n);
}

void transfer(void* node, uint64_t target) {
  Node& n = of(node);
  const int error = raft_transfer(&n.raft, &n.transfer, target, nullptr);
  const uint32_t refusal = error == RAFT_BADID ? SQUALL_NO_CHANGE : SQUALL_NOT_LEADER;
  n.host->answer(n.host, error == 0 ? uint32_t{SQUALL_ACCEPTED} : refusal, 0);
  finish_call(n);
}

}  // namespace
}  // namespace libraft

const squall_kind squall_kind_table = {
    .version = SQUALL_KIND_VERSION,
    .create = libraft::create,
    .destroy = libraft::destroy,
    .tick = libraft::tick,
    .receive = libraft::receive,
    .durable = libraft::durable,
    .propose = libraft::propose,
    .request = nullptr,
    .read = nullptr,
    .compact = nullptr,
    .change_members = nullptr,
    .transfer = libraft::transfer,
};
