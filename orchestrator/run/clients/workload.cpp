// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/workload.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"
#include "proxy/wire/seconds.h"
#include "raft/assert.h"

namespace run {
namespace {

constexpr std::size_t kMaxValueBytes = 4096;

std::string padded(std::string id, std::size_t size) {
  if (id.size() < size) id.append(size - id.size(), '_');
  return id;
}

}  // namespace

Workload::Workload(const scenario::WorkloadSpec& spec, unsigned nodes, std::uint64_t seed,
                   bool sessions, bool numbers_attempts, bool has_clerks, bool deduplicates,
                   bool catches_up)
    : spec_(spec), random_(seed), catches_up_(catches_up), appended_(spec.keys) {
  if (const auto* described = workloads::of_type(spec.type))
    usage_ = implementation_of(*described).generator(spec, nodes);
  for (std::size_t i = 0; !usage_ && i < spec.keys; ++i)
    keys_.push_back(fmt::format("k{}", i + 1));
  clients_.reserve(spec.clients);
  for (unsigned i = 1; i <= spec.clients; ++i) {
    clients_.emplace_back(
        ClientSettings{.name = fmt::format("c{}", i),
                       .nodes = nodes,
                       .reads_from_any = spec.reads_from == scenario::WorkloadSpec::ReadsFrom::any,
                       .request_timeout = spec.request_timeout,
                       .give_up_after = spec.give_up_after,
                       .through_proxy = spec.through_proxy,
                       .seed = random_.next(),
                       .sessions = sessions,
                       .numbers_attempts = numbers_attempts,
                       .has_clerk = has_clerks,
                       .deduplicates = deduplicates && !usage_});
  }
  const bool shares_operations = catches_up && !usage_ && spec.operations == 0;
  // Clients that are tied to different nodes do not stand in for each other.
  pools_.resize(shares_operations ? std::clamp<std::size_t>(spec.at.size(), 1, clients_.size())
                                  : clients_.size());
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    clients_[i].pool = i % pools_.size();
    Pool& pool = pools_[clients_[i].pool];
    ++pool.size;
    pool.idle.push_back(i);
  }
}

void Workload::run(raft::Time now) {
  if (running_) return;
  running_ = true;
  draw_starts(now);
}

void Workload::run_for_finish(raft::Time now) {
  finishing_ = true;
  running_ = true;
  catches_up_ = is_closed_ = false;
  // The steps may have ended with a rate at which no client would ask again in time.
  set_rate(std::max(spec_.rate, spec_.clients / squall::in_seconds(spec_.request_timeout)), now);
}

void Workload::hold(raft::Time now) {
  collect_arrivals(now, /*keeps_them=*/false);
  ++holds_;
}

void Workload::release(raft::Time now) {
  if (--holds_ == 0) draw_starts(now);
}

void Workload::set_rate(double rate, raft::Time now) {
  collect_arrivals(now, catches_up_);
  spec_.rate = rate;
  for (Pool& pool : pools_)
    pool.queue.set_next(now);
  draw_starts(now);
}

void Workload::close(raft::Time now) {
  collect_arrivals(now, catches_up_);
  is_closed_ = true;
}

void Workload::end_start_up(raft::Time now) {
  for (Pool& pool : pools_)
    pool.queue.end_start_up(now);
}

// Operations wait only while all clients of their pool are busy, and have more to send.
bool Workload::is_behind(const Pool& pool) const {
  const ClientState& first = clients_[static_cast<std::size_t>(&pool - pools_.data())];
  return pool.idle.empty() && has_work(first);
}

void Workload::collect_arrivals(raft::Time now, bool keeps_them) {
  for (Pool& pool : pools_) {
    if (has_arrivals() && is_behind(pool)) pool.queue.collect(now);
    if (!keeps_them) pool.queue.drop_backlog();
  }
}

std::vector<evidence::Arrivals> Workload::unsent(raft::Time now) const {
  std::vector<evidence::Arrivals> all;
  for (const Pool& pool : pools_)
    all.append_range(pool.queue.unsent(now, has_arrivals() && is_behind(pool)));
  return all;
}

bool Workload::has_work(const ClientState& state) const {
  if (finishing_) return running_ && usage_->waits_at_finish(position_of(state));
  return running_ && (spec_.operations == 0 || state.client.request() < spec_.operations);
}

bool Workload::has_client(const std::string& name) const {
  return std::ranges::any_of(clients_,
                             [&](const ClientState& state) { return state.client.name() == name; });
}

std::vector<std::string> Workload::written_keys() const {
  std::vector<std::string> keys;
  keys.reserve(written_.size());
  for (const std::size_t key : written_)
    keys.push_back(keys_[key]);
  return keys;
}

std::vector<node::Operation> Workload::reads_of_all() const {
  if (usage_) return usage_->reads_of_all();
  std::vector<node::Operation> reads;
  reads.reserve(keys_.size());
  for (const std::string& key : keys_)
    reads.push_back({node::OpKind::get, key, {}, {}});
  return reads;
}

bool Workload::is_finished() const {
  return idle() && std::ranges::none_of(
                       clients_, [this](const ClientState& state) { return has_work(state); });
}

void Workload::draw_starts(raft::Time now) {
  for (Pool& pool : pools_) {
    pool.queue.set_interval(raft::Duration(std::llround(mean_interarrival_us(pool))));
    pool.queue.postpone_to(now + draw_interarrival(pool));
    if (!pool.idle.empty()) schedule(pool.idle.front());
  }
}

void Workload::pause(raft::Time now) {
  collect_arrivals(now, /*keeps_them=*/false);
  running_ = false;
}

void Workload::give_up(raft::Time now, ClientOutput& out) {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    step(i, out, [&](Client& client) { client.give_up(now, out); });
  }
}

void Workload::on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                        ClientOutput& out) {
  ClientState* state = find_client(reply.client);
  if (!state) return;
  step(position_of(*state), out, [&](Client& client) { client.on_reply(from, reply, now, out); });
}

void Workload::on_wake(raft::Time now, ClientOutput& out) {
  while (!wakes_.empty() && wakes_.top().at <= now) {
    const Wake wake = wakes_.top();
    wakes_.pop();
    ClientState& state = clients_[wake.client];
    if (state.wake_at != wake.at) continue;  // replaced by an earlier one
    state.wake_at.reset();
    const std::optional<raft::Time> at = next_wake(state);
    if (!at || *at > now) {
      schedule(wake.client);
      continue;
    }
    step(wake.client, out, [&](Client& client) {
      if (client.idle()) {
        begin(state, now, out);
      } else {
        client.on_wake(now, out);
      }
    });
  }
}

std::optional<raft::Time> Workload::wake_at() const {
  if (wakes_.empty()) return std::nullopt;
  return wakes_.top().at;
}

// Calls `act` on a client, then counts an operation that ended and schedules the next wake-up.
template <class Step>
void Workload::step(std::size_t index, ClientOutput& out, Step&& act) {
  ClientState& state = clients_[index];
  const bool was_idle = state.client.idle();
  act(state.client);
  if (was_idle && !state.client.idle()) {
    ++open_;
    leave_pool(state);
  }
  if (!was_idle && state.client.idle()) {
    --open_;
    on_operation_end(state, out.history.back());
    return_to_pool(state, out.history.back());
  }
  schedule(index);
}

void Workload::leave_pool(const ClientState& state) {
  std::deque<std::size_t>& idle = pools_[state.pool].idle;
  RAFT_ASSERT(idle.front() == position_of(state));
  idle.pop_front();
  if (!idle.empty()) schedule(idle.front());
}

void Workload::return_to_pool(const ClientState& state, evidence::Operation& end) {
  Pool& pool = pools_[state.pool];
  if (counts_.ok > 0) pool.queue.end_start_up(end.at);
  if (!catches_up_ && has_arrivals() && is_behind(pool)) pool.queue.drop_all_but_oldest(end.at);
  end.unsent = pool.queue.take_dropped();
  pool.idle.push_back(position_of(state));
}

void Workload::begin(ClientState& state, raft::Time now, ClientOutput& out) {
  Pool& pool = pools_[state.pool];
  const std::optional<raft::Time> due = pool.queue.take(now, draw_interarrival(pool), catches_up_);
  const std::string id = fmt::format("{}.{}", state.client.name(), state.client.request() + 1);
  workloads::OperationGenerator::Call call;
  if (usage_) {
    call = usage_->next(position_of(state), id, random_);
  } else {
    call.operation = draw_operation(state, id);
  }
  Conduct conduct = draw_conduct(state, call.operation.kind);
  if (call.pinned_to != raft::NodeId{} && !conduct.only.empty())
    call.pinned_to = conduct.only.front();
  if (call.pinned_to != raft::NodeId{})
    conduct = {
        .only = {call.pinned_to}, .retry = false, .give_up_after = 2 * spec_.request_timeout};
  state.client.invoke(std::move(call.operation), now, out, std::move(conduct));
  if (!finishing_) out.history.back().due = due;
}

Conduct Workload::draw_conduct(ClientState& state, node::OpKind kind) {
  Conduct conduct;
  if (!spec_.at.empty()) conduct.only = {spec_.at[position_of(state) % spec_.at.size()]};
  // A poll waits on purpose, and its stream belongs to later polls too.
  conduct.cancels = spec_.abandon && kind != node::OpKind::watch;
  if (conduct.cancels && random_.below(100) < spec_.abandon) {
    // Each order of magnitude is as likely, since a request may take any of them.
    constexpr std::uint64_t kHalvings = 12;
    conduct.abandon_after =
        std::max(spec_.request_timeout / (2 << random_.below(kHalvings)), raft::Duration(1));
  }
  return conduct;
}

node::Operation Workload::draw_operation(ClientState& state, const std::string& id) {
  state.key = spec_.private_keys ? position_of(state) : random_.below(appended_.size());
  node::Operation operation{
      .kind = draw_kind(), .key = keys_[state.key], .value = {}, .expected = {}};
  if (operation.kind == node::OpKind::cas && state.unknown_keys.contains(state.key))
    operation.kind = node::OpKind::put;
  if (operation.kind == node::OpKind::put && keeps_puts_ && ++state.puts % 2 == 0) {
    state.key = next_kept_key(state);
    operation.key = keys_[state.key];
  } else if (operation.kind == node::OpKind::put && unread_.contains(state.key)) {
    operation.kind = node::OpKind::get;
  }
  if (operation.kind == node::OpKind::append) {
    operation.value = padded(id, spec_.value_bytes > 0 ? spec_.value_bytes - 1 : 0) + ' ';
    std::size_t& appended = appended_[state.key];
    if (spec_.type == scenario::WorkloadSpec::Type::list_append) {
      const bool is_full = appended + operation.value.size() > node::kMaxValue;
      if (is_full) operation = {node::OpKind::get, operation.key, {}, {}};
    } else if (appended > 0 && appended + operation.value.size() > kMaxValueBytes) {
      operation.kind = node::OpKind::put;
      appended = 0;
    }
    appended += operation.value.size();
  } else if (operation.kind == node::OpKind::cas) {
    operation.expected = state.last_seen[state.key];
    const std::string number = model_.next_number(state.client.name(), operation.expected, random_);
    operation.value = padded(number + id, spec_.value_bytes);
  } else if (operation.kind == node::OpKind::put) {
    operation.value = padded(id, spec_.value_bytes);
  }
  return operation;
}

std::size_t Workload::next_kept_key(ClientState& state) {
  if (std::exchange(state.era, era_) != era_) state.kept_keys = {};
  std::optional<std::size_t>& key = state.kept_keys.at(state.puts / 2 % state.kept_keys.size());
  if (!key) {
    key = keys_.size();
    keys_.push_back(fmt::format("kept{}", keys_.size() - appended_.size() + 1));
  }
  return *key;
}

void Workload::on_operation_end(ClientState& state, const evidence::Operation& end) {
  if (usage_) usage_->on_end(position_of(state), state.client.operation(), end);
  switch (end.phase) {
    case evidence::Operation::Phase::ok:
      ++counts_.ok;
      break;
    case evidence::Operation::Phase::fail:
      ++counts_.fail;
      if (end.error == node::ClientError::mismatch) state.unknown_keys.insert(state.key);
      return;
    default:
      ++counts_.info;
      return;
  }
  if (usage_) return;
  const node::Operation& operation = state.client.operation();
  if (operation.kind == node::OpKind::get) {
    unread_.erase(state.key);
  } else {
    written_.insert(state.key);
  }
  if (operation.kind == node::OpKind::append) return;  // the reply does not contain the whole value
  const bool stored =
      operation.kind == node::OpKind::put || (operation.kind == node::OpKind::cas && end.swapped);
  state.last_seen[state.key] = stored ? operation.value : end.value;
  if (stored || !end.value.empty()) state.unknown_keys.erase(state.key);
}

void Workload::schedule(std::size_t index) {
  ClientState& state = clients_[index];
  const std::optional<raft::Time> at = next_wake(state);
  if (!at || (state.wake_at && *state.wake_at <= *at)) return;
  state.wake_at = at;
  wakes_.push({*at, index});
}

std::optional<raft::Time> Workload::next_wake(const ClientState& state) const {
  if (!state.client.idle()) return state.client.wake_at();
  if (holds_ > 0 || !has_work(state)) return std::nullopt;
  const Pool& pool = pools_[state.pool];
  const bool is_its_turn = pool.idle.front() == position_of(state);
  if (!is_its_turn || (is_closed_ && !pool.queue.has_backlog())) return std::nullopt;
  return pool.queue.next();
}

Workload::ClientState* Workload::find_client(std::string_view client) {
  if (client.size() < 2 || client[0] != 'c') return nullptr;
  const auto number = squall::parse_number<std::size_t>(client.substr(1)).value_or(0);
  return number >= 1 && number <= clients_.size() ? &clients_[number - 1] : nullptr;
}

node::OpKind Workload::draw_kind() {
  const scenario::Mix& mix = spec_.mix;
  std::uint64_t draw = random_.below(mix.read + mix.put + mix.append + mix.cas);
  if (draw < mix.read) return node::OpKind::get;
  draw -= mix.read;
  if (draw < mix.put) return node::OpKind::put;
  return draw - mix.put < mix.append ? node::OpKind::append : node::OpKind::cas;
}

double Workload::mean_interarrival_us(const Pool& pool) const {
  return spec_.rate == 0 ? 0 : 1e6 * spec_.clients / spec_.rate / static_cast<double>(pool.size);
}

// The time between two operations of one pool. It is exponential, so those of all pools together
// are a Poisson process.
raft::Duration Workload::draw_interarrival(const Pool& pool) {
  if (spec_.rate == 0) return raft::Duration(0);
  const double uniform = static_cast<double>(random_.next() >> 11) * 0x1p-53;  // in [0, 1)
  return raft::Duration(
      static_cast<std::int64_t>(-std::log1p(-uniform) * mean_interarrival_us(pool)));
}

}  // namespace run
