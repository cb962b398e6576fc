// SPDX-License-Identifier: Apache-2.0
// Random clients use small stores. Requests fail, time out, and take effect long after that.
#include <algorithm>
#include <cstdlib>
#include <functional>
#include <optional>
#include <random>

#include <fmt/format.h>

#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

constexpr unsigned kSeedsOfFlaws = 2;

// SQUALL_SEEDS asks for a longer search for false alarms.
unsigned seeds() {
  const char* asked = std::getenv("SQUALL_SEEDS");
  return asked == nullptr ? 12 : static_cast<unsigned>(std::stoul(asked));
}

struct StoreRequest {
  OpKind op = OpKind::get;
  std::string key{};
  node::RequestFields fields{};
};
using StoreReply = std::optional<node::ReplyFields>;  // nullopt: refused

class RandomStore {
 public:
  RandomStore(const char* workload, unsigned seed, std::string flaw, const node::Promises& promises)
      : run_(workload, promises),
        random_(seed),
        flaw_(std::move(flaw)),
        rolls_back_(!promises.survives_power_loss) {}
  RandomStore(const RandomStore&) = delete;
  RandomStore& operator=(const RandomStore&) = delete;
  virtual ~RandomStore() = default;

  std::string verdict() {
    for (unsigned step = 0; step < 500; ++step) {
      run_.wait(static_cast<int>(below(20)));
      advance(fmt::format("c{}", 1 + below(4)));
      if (rolls_back_) lose_power_sometimes();
      if (late_.empty() || below(30) != 0) continue;
      apply(late_.back());
      late_.pop_back();
    }
    for (const StoreRequest& request : final_requests()) {
      run_.invoke("final", request.op, request.key, request.fields);
      run_.answer("final", apply(request).value());
    }
    run_.happen(evidence::Converged{});
    return run_.verdict();
  }

 protected:
  virtual StoreRequest next(const std::string& client) = 0;
  virtual StoreReply apply(const StoreRequest& request) = 0;
  // `reply` is empty unless the request succeeded.
  virtual void learn(const std::string&, const StoreRequest&, const StoreReply& /*reply*/) {}
  virtual std::vector<StoreRequest> final_requests() { return {}; }
  // Returns the function that brings the present state back.
  virtual std::function<void()> checkpoint() = 0;

  std::size_t below(std::size_t limit) { return random_() % limit; }
  bool strikes(std::string_view flaw) { return flaw_ == flaw && below(3) == 0; }
  std::string fresh_value() { return fmt::format("v{}", ++values_); }
  std::string some_key() { return fmt::format("k{}", below(2)); }
  raft::Time now() const { return run_.now(); }

 private:
  struct Open {
    StoreRequest request;
    std::optional<StoreReply> reply{};
  };

  void lose_power_sometimes() {
    if (!restore_ || below(20) == 0) restore_ = checkpoint();
    if (below(100) != 0) return;
    run_.power_loss();
    restore_();
    late_.clear();
  }

  void advance(const std::string& client) {
    const auto found = open_.find(client);
    if (found == open_.end()) {
      const StoreRequest& request = (open_[client] = {next(client)}).request;
      return run_.invoke(client, request.op, request.key, request.fields);
    }
    Open& open = found->second;
    StoreReply learned;
    if (below(20) == 0) {
      if (!open.reply && open.request.op != OpKind::watch) late_.push_back(open.request);
      run_.give_up(client);
    } else if (!open.reply && below(20) == 0) {
      run_.fail(client);
    } else if (!open.reply) {
      open.reply = apply(open.request);
      return;
    } else if (learned = *open.reply; learned) {
      run_.answer(client, *learned, 1 + static_cast<unsigned>(below(3)));
    } else {
      run_.refuse(client);
    }
    learn(client, open.request, learned);
    open_.erase(found);
  }

  WrittenRun run_;
  std::mt19937 random_;
  std::string flaw_;
  bool rolls_back_;
  std::function<void()> restore_;
  std::map<std::string, Open> open_;
  std::vector<StoreRequest> late_;
  unsigned values_ = 0;
};

class RandomSets final : public RandomStore {
 public:
  RandomSets(unsigned seed, const char* flaw, const node::Promises& promises)
      : RandomStore("set", seed, flaw, promises) {}

 private:
  StoreRequest next(const std::string&) override {
    if (below(3) == 0) return {OpKind::read_set, some_key()};
    return {OpKind::add, some_key(), {.element = fresh_value()}};
  }
  StoreReply apply(const StoreRequest& request) override {
    std::vector<std::string>& set = sets_[request.key];
    if (request.op == OpKind::read_set) return node::ReplyFields{.elements = set};
    if (!strikes("Lost write")) set.push_back(request.fields.element);
    if (strikes("Duplicated element")) set.push_back(request.fields.element);
    if (strikes("Never written")) set.push_back(fresh_value());
    return node::ReplyFields{};
  }
  std::vector<StoreRequest> final_requests() override {
    return {{OpKind::read_set, "k0"}, {OpKind::read_set, "k1"}};
  }
  std::function<void()> checkpoint() override {
    return [this, sets = sets_] { sets_ = sets; };
  }

  std::map<std::string, std::vector<std::string>> sets_;
};

// The store keeps the level `kept`, whatever it promises.
class RandomLists final : public RandomStore {
 public:
  RandomLists(unsigned seed, node::Isolation kept, const node::Promises& promises)
      : RandomStore("transactions", seed, "", promises), kept_(kept) {}

 private:
  using Lists = std::map<std::string, std::vector<std::string>>;

  StoreRequest next(const std::string&) override {
    StoreRequest request{OpKind::txn};
    for (std::size_t steps = 1 + below(3); steps > 0; --steps) {
      const bool appends = below(2) == 0;
      request.fields.txn.push_back({appends, some_key(), appends ? fresh_value() : ""});
    }
    return request;
  }
  StoreReply apply(const StoreRequest& request) override {
    std::vector<node::TxnStep> steps = request.fields.txn;
    const bool appends = std::ranges::any_of(steps, &node::TxnStep::appends);
    const bool is_current = kept_ == node::Isolation::strict_serializable ||
                            (kept_ == node::Isolation::serializable && appends);
    const auto some_state = [&] {
      return states_[states_.size() - 1 -
                     (is_current ? 0 : below(std::min<std::size_t>(3, states_.size())))];
    };
    Lists snapshot = some_state();
    Lists own;
    Lists latest = states_.back();
    for (node::TxnStep& step : steps) {
      if (kept_ == node::Isolation::read_committed) {
        snapshot = some_state();
      } else if (step.appends && snapshot[step.key] != states_.back()[step.key]) {
        return std::nullopt;
      }
      if (step.appends) {
        own[step.key].push_back(step.element);
        latest[step.key].push_back(step.element);
        continue;
      }
      step.list = snapshot[step.key];
      step.list.append_range(own[step.key]);
    }
    if (appends) states_.push_back(std::move(latest));
    return node::ReplyFields{.txn = std::move(steps)};
  }
  std::vector<StoreRequest> final_requests() override {
    kept_ = node::Isolation::strict_serializable;  // the finish waits for all nodes
    return {{OpKind::txn, "", {.txn = {{false, "k0"}, {false, "k1"}}}}};
  }
  std::function<void()> checkpoint() override {
    return [this, size = states_.size()] { states_.resize(size); };
  }

  node::Isolation kept_;
  std::vector<Lists> states_{1};
};

class RandomLocks final : public RandomStore {
 public:
  RandomLocks(unsigned seed, const char* flaw, const node::Promises& promises)
      : RandomStore("locks", seed, flaw, promises) {}

 private:
  static constexpr std::int64_t kTtlMs = 300;

  StoreRequest next(const std::string& client) override {
    const auto held = held_.find(client);
    if (held == held_.end() || below(8) == 0) {
      held_.erase(client);
      return {OpKind::acquire, "l1", {.owner = fresh_value(), .ttl_ms = kTtlMs}};
    }
    constexpr OpKind kUses[] = {OpKind::renew, OpKind::fenced_write, OpKind::release};
    return {kUses[below(3)], "l1", held->second};
  }
  void learn(const std::string& client, const StoreRequest& request,
             const StoreReply& reply) override {
    if (request.op != OpKind::acquire || !reply) return;
    held_[client] = request.fields;
    held_[client].token = reply->token;
  }
  StoreReply apply(const StoreRequest& request) override {
    if (now() >= ends_ || strikes("Lease ends early")) owner_.clear();
    const bool acquires = request.op == OpKind::acquire;
    if (request.op == OpKind::fenced_write && strikes("Outdated token")) return node::ReplyFields{};
    if (owner_ != (acquires ? "" : request.fields.owner)) return std::nullopt;
    if (acquires) token_ += strikes("Token goes back") ? 0 : 1;
    owner_ = request.op == OpKind::release ? "" : request.fields.owner;
    if (request.op != OpKind::fenced_write) ends_ = now() + std::chrono::milliseconds(kTtlMs);
    return node::ReplyFields{.token = token_};
  }
  std::function<void()> checkpoint() override {
    return [this, state = std::tuple(owner_, token_, ends_)] {
      std::tie(owner_, token_, ends_) = state;
    };
  }

  std::map<std::string, node::RequestFields> held_;  // as the clients believe
  std::string owner_;
  std::int64_t token_ = 0;
  raft::Time ends_{};
};

class RandomWatches final : public RandomStore {
 public:
  RandomWatches(unsigned seed, const char* flaw, const node::Promises& promises)
      : RandomStore("watch", seed, flaw, promises) {}

 private:
  StoreRequest next(const std::string& client) override {
    if (client <= "c2") return {OpKind::put, "w1", {.value = fresh_value()}};
    return {OpKind::watch, "w1", positions_[client]};
  }
  void learn(const std::string& client, const StoreRequest&, const StoreReply& reply) override {
    node::RequestFields& position = positions_[client];
    if (!reply) {
      ++position.stream;
      return;
    }
    for (const node::WatchEvent& event : reply->events)
      position.after = std::max(position.after, event.revision);
  }
  StoreReply apply(const StoreRequest& request) override {
    node::ReplyFields reply;
    if (request.op == OpKind::put) {
      revision_ += 1 + static_cast<std::int64_t>(below(3));
      log_.push_back({revision_, request.fields.value});
      return reply;
    }
    for (const node::WatchEvent& event : log_) {
      const bool is_again = event.revision == request.fields.after && strikes("Repeated event");
      if (is_again || event.revision > request.fields.after) reply.events.push_back(event);
    }
    if (reply.events.size() > 1 && strikes("Missing event"))
      reply.events.erase(reply.events.begin());
    if (strikes("Event out of order")) std::ranges::reverse(reply.events);
    return reply;
  }
  std::function<void()> checkpoint() override {
    return [this, log = log_, revision = revision_] {
      log_ = log;
      revision_ = revision;
    };
  }

  std::map<std::string, node::RequestFields> positions_;
  std::vector<node::WatchEvent> log_;
  std::int64_t revision_ = 0;
};

// A store that may lose writes rolls its state back at each power loss.
template <class Store>
void expect_only_flaws_to_fail(std::initializer_list<const char*> flaws) {
  for (const bool survives : {true, false}) {
    SCOPED_TRACE(survives ? "keeps writes" : "loses writes");
    const node::Promises promises{.survives_power_loss = survives};
    for (unsigned seed = 1; seed <= seeds(); ++seed)
      EXPECT_EQ(Store(seed, "", promises).verdict(), "pass") << "seed " << seed;
    for (const char* flaw : flaws) {
      std::vector<std::string> verdicts;
      for (unsigned seed = 1; seed <= kSeedsOfFlaws * (survives ? 1 : 3); ++seed)
        verdicts.push_back(Store(seed, flaw, promises).verdict());
      // A flaw that is seldom seen may always meet a loss.
      const auto times = survives ? kSeedsOfFlaws : 1;
      EXPECT_THAT(verdicts, testing::Contains(StartsWith(flaw)).Times(testing::Ge(times)));
    }
  }
}

TEST(RandomStores, of_sets) {
  expect_only_flaws_to_fail<RandomSets>({"Lost write", "Duplicated element", "Never written"});
}

TEST(RandomStores, of_locks) {
  expect_only_flaws_to_fail<RandomLocks>({"Lease ends early", "Token goes back", "Outdated token"});
}

TEST(RandomStores, of_watches) {
  expect_only_flaws_to_fail<RandomWatches>(
      {"Missing event", "Repeated event", "Event out of order"});
}

TEST(RandomStores, of_lists_keep_their_level_and_break_the_next_stronger_one) {
  using node::Isolation;
  std::optional<Isolation> stronger;
  for (const Isolation level : {Isolation::strict_serializable, Isolation::serializable,
                                Isolation::snapshot_isolation, Isolation::read_committed}) {
    SCOPED_TRACE(static_cast<int>(level));
    for (const bool survives : {true, false}) {
      node::Promises promises{.survives_power_loss = survives, .isolation = level};
      for (unsigned seed = 1; seed <= seeds() / 3; ++seed)
        EXPECT_EQ(RandomLists(seed, level, promises).verdict(), "pass") << "seed " << seed;
      if (!stronger) continue;
      promises.isolation = *stronger;
      EXPECT_THAT(RandomLists(1, level, promises).verdict(),
                  testing::AnyOf(StartsWith("Cycle"), StartsWith("Internal"), StartsWith("Lost")));
    }
    stronger = level;
  }
}

}  // namespace
}  // namespace workloads
