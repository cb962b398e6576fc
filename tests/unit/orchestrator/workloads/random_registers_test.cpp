// SPDX-License-Identifier: Apache-2.0
// Random clients use a register that takes every liberty of its promises, in each combination.
#include <cstdlib>
#include <optional>
#include <random>

#include <fmt/format.h>

#include "tests/kit/seed.h"
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

enum class Flaw : std::uint8_t { none, cas_never_compares, drops_writes, one_old_read };

struct Checks final : evidence::Observer {
  explicit Checks(std::size_t remembered = replay::kRemembered) : replay(remembered) {}

  void on_fault(const evidence::FaultEvent& event) override {
    replay.on_fault(event);
    if (all.empty()) {
      all = *make_checks({"linearizable", "no_stale_read"}, replay);
      for (NamedCheck& check : make_mandatory_checks(replay))
        if (check.name == "only_written_values") all.push_back(std::move(check));
    }
    for (const NamedCheck& check : all)
      check.check->on_fault(event);
  }
  void on_node(const evidence::NodeEvent& event) override { replay.on_node(event); }
  void on_operation(const evidence::Operation& event) override {
    replay.on_operation(event);
    for (const NamedCheck& check : all)
      check.check->on_operation(event);
    const auto horizon = replay.next_horizon();
    if (!horizon) return;
    for (const NamedCheck& check : all)
      check.check->settle(*horizon);
    replay.forget(*horizon);
  }

  replay::Replay replay;
  std::vector<NamedCheck> all;
};

class RandomRegister {
 public:
  RandomRegister(unsigned seed, const node::Promises& promises, Flaw flaw)
      : run_("", promises),
        random_(seed),
        promises_(promises),
        flaw_(flaw),
        appends_(seed % 2 == 0) {}

  const WrittenRun& play(unsigned steps, unsigned clients) {
    for (unsigned step = 0; step < steps; ++step) {
      is_past_half_ = step > steps / 2;
      run_.wait(static_cast<int>(below(20)));
      advance(fmt::format("c{}", 1 + below(clients)));
      if (!late_.empty() && below(30) == 0) {
        apply(late_.back());
        late_.pop_back();
      }
      if (promises_.survives_power_loss || below(150) != 0) continue;
      run_.power_loss();
      states_.resize(states_.size() - below(std::min<std::size_t>(6, states_.size())));
    }
    return run_;
  }

  // The messages of the checks that do not pass.
  std::string objections() {
    Checks checks;
    play(600, 4).tell(checks);
    std::string text;
    for (const NamedCheck& check : checks.all)
      text += check.check->finish(check.name, {}).message;
    return text;
  }

 private:
  struct Request {
    OpKind op = OpKind::get;
    std::string value{};
    std::string expected{};
    std::optional<std::string> found{};  // by its last attempt
  };

  std::size_t below(std::size_t limit) { return random_() % limit; }
  evidence::Operation& last_event() { return std::get<evidence::Operation>(run_.events.back()); }

  void apply(Request& request) {
    const bool lags = request.op == OpKind::get && !promises_.fresh_reads;
    request.found =
        states_[states_.size() - 1 - (lags ? below(std::min<std::size_t>(4, states_.size())) : 0)];
    if (request.op == OpKind::cas && flaw_ == Flaw::cas_never_compares)
      request.found = request.expected;
    if (request.op == OpKind::get && flaw_ == Flaw::one_old_read && is_past_half_) {
      request.found = states_[below(states_.size())];
      flaw_ = Flaw::none;
    }
    const bool is_refused = request.op == OpKind::cas && request.found != request.expected;
    if (request.op == OpKind::get || is_refused) return;
    if (flaw_ == Flaw::drops_writes && below(3) == 0) return;
    states_.push_back((request.op == OpKind::append ? states_.back() : "") + request.value);
  }

  void advance(const std::string& client) {
    const auto open = open_.find(client);
    if (open == open_.end()) return invoke(client);
    Request& request = open->second;
    if (below(25) == 0) {
      if (!request.found) late_.push_back(request);
      run_.give_up(client);
    } else if ((!request.found || !promises_.writes_once) && below(25) == 0) {
      run_.fail(client);
    } else if (!request.found || (!promises_.writes_once && below(3) == 0)) {
      return apply(request);
    } else {
      answer(client, request);
    }
    open_.erase(open);
  }

  void invoke(const std::string& client) {
    constexpr OpKind kOperations[] = {OpKind::get, OpKind::get, OpKind::put,
                                      OpKind::cas, OpKind::cas, OpKind::append};
    Request& request = open_[client] = {kOperations[below(appends_ ? 6 : 5)]};
    if (request.op != OpKind::get) request.value = fmt::format("v{};", ++values_);
    if (request.op == OpKind::cas) request.expected = last_seen_[client];
    run_.invoke(client, request.op, "k1", {.value = request.value});
    last_event().expected = request.expected;
  }

  // Servers refuse a cas with or without the value that it found.
  void answer(const std::string& client, const Request& request) {
    const bool is_refused = request.op == OpKind::cas && request.found != request.expected;
    if (is_refused && below(2) == 0) return run_.refuse(client);
    run_.answer(client);
    last_event().swapped = request.op == OpKind::cas && !is_refused;
    if (request.op == OpKind::get || is_refused)
      last_event().value = last_seen_[client] = *request.found;
  }

  WrittenRun run_;
  std::mt19937 random_;
  node::Promises promises_;
  Flaw flaw_;
  bool appends_;
  bool is_past_half_ = false;
  std::vector<std::string> states_{1};
  std::map<std::string, Request> open_;
  std::map<std::string, std::string> last_seen_;
  std::vector<Request> late_;
  unsigned values_ = 0;
};

class RandomRegisters : public testing::TestWithParam<std::tuple<bool, bool, bool>> {
 protected:
  static node::Promises promises() {
    const auto [fresh, survives, once] = GetParam();
    return {.fresh_reads = fresh, .survives_power_loss = survives, .writes_once = once};
  }
};

TEST_P(RandomRegisters, pass_with_every_liberty_that_they_declare) {
  const char* asked = std::getenv("SQUALL_SEEDS");
  const auto seeds = asked == nullptr ? 8U : static_cast<unsigned>(std::stoul(asked));
  const auto first = static_cast<unsigned>(squall::seed_of_commit());
  for (unsigned seed = first; seed < first + seeds; ++seed)
    EXPECT_EQ(RandomRegister(seed, promises(), Flaw::none).objections(), "") << "seed " << seed;
}

TEST_P(RandomRegisters, fail_with_a_flaw_whatever_they_declare) {
  for (const Flaw flaw : {Flaw::cas_never_compares, Flaw::drops_writes}) {
    std::string objections;
    for (unsigned seed = 1; seed <= 6; ++seed)
      objections += RandomRegister(seed, promises(), flaw).objections();
    EXPECT_THAT(objections, HasSubstr("Linearizability")) << static_cast<int>(flaw);
  }
}

// A check that has forgotten too much says so, and the judge then repeats it on the whole run.
TEST_P(RandomRegisters, keep_their_verdicts_if_the_checks_forget) {
  unsigned compared = 0;
  unsigned repeated = 0;
  for (unsigned seed = 1; seed <= 8; ++seed) {
    RandomRegister system(seed, promises(), seed > 2 ? Flaw::one_old_read : Flaw::none);
    const WrittenRun& run = system.play(6000, 2);
    Checks whole;
    Checks forgetful(64);
    run.tell(whole);
    run.tell(forgetful);
    for (std::size_t i = 0; i < whole.all.size(); ++i) {
      const NamedCheck& check = forgetful.all[i];
      const CheckResult expected = whole.all[i].check->finish(check.name, {});
      const CheckResult found = check.check->finish(check.name, {});
      ASSERT_FALSE(whole.all[i].check->needs_whole_run());
      ++(check.check->needs_whole_run() ? repeated : compared);
      if (check.check->needs_whole_run()) continue;
      EXPECT_EQ(found.verdict, expected.verdict) << check.name << ", seed " << seed;
      EXPECT_EQ(found.message, expected.message) << check.name << ", seed " << seed;
    }
  }
  EXPECT_GT(compared, 5U);
  EXPECT_GT(repeated, 0U);
}

// Tier: all.
INSTANTIATE_TEST_SUITE_P(AllPromises, RandomRegisters,
                         testing::Combine(testing::Bool(), testing::Bool(), testing::Bool()));

}  // namespace
}  // namespace workloads
