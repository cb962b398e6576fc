// SPDX-License-Identifier: Apache-2.0
// The checks judge a line in bounded time, however long the log is. n1 leads, and n3 keeps up. n2
// has a slow disk: it has half a million entries to sync when it installs a snapshot of a million
// entries, which replaces them. After that, the pending writes finish one by one. A check that
// walked back along the replaced log for each of them would take hours.
#include <gmock/gmock.h>

#include "orchestrator/checks/check.h"
#include "orchestrator/replay/log_bytes.h"
#include "orchestrator/replay/sessions.h"

namespace checks {
namespace {

constexpr std::uint64_t kEntries = 1'000'000;
constexpr std::uint64_t kAtOnce = 100;  // entries in one line
constexpr std::uint64_t kReplaced = kEntries / 2;
constexpr raft::Term kTerm{1};

class LongLogTest : public testing::Test {
 protected:
  LongLogTest() : digests_{0} {
    for (std::uint64_t i = 1; i <= kEntries + kAtOnce; ++i) {
      digests_.push_back(replay::chained(digests_.back(), {i}, kTerm, replay::EntryKind::noop, {}));
    }
  }

  // Feeds the next line of a node to the checks.
  void line(unsigned node, std::uint64_t at, decltype(evidence::NodeEvent::detail) detail) {
    evidence::NodeEvent event;
    event.node = {node};
    event.where = {evidence::file_of(event.node), ++lines_};
    event.at = event.clock = raft::Time{static_cast<std::int64_t>(at)};
    event.term = kTerm;
    event.role = node == kLeader ? raft::Role::leader : raft::Role::follower;
    event.detail = std::move(detail);
    replay_.on_node(event);
    for (const NamedCheck& check : checks_)
      check.check->on_node(event);
  }

  evidence::LogEntry entry(std::uint64_t index) const {
    return {{index}, index == 0 ? raft::Term{} : kTerm, digests_[index]};
  }
  // A line with kAtOnce entries, up to `last`.
  evidence::EntriesAppended appended(std::uint64_t last) const {
    evidence::EntriesAppended all;
    for (std::uint64_t i = last - kAtOnce + 1; i <= last; ++i)
      all.entries.push_back(entry(i));
    return all;
  }
  evidence::Applied applied(std::uint64_t last) const {
    evidence::Applied all;
    all.commit_index = {last};
    for (std::uint64_t i = last - kAtOnce + 1; i <= last; ++i)
      all.entries.push_back({entry(i), "", 0, evidence::Effect::effective, "noop"});
    return all;
  }
  evidence::Persisted persisted(std::uint64_t last, std::uint64_t snapshot = 0) const {
    return {{kLeader}, {last}, digests_[last], {snapshot}};
  }
  evidence::CommitAdvanced committed(std::uint64_t last) const {
    return {{last - kAtOnce}, {last}, kTerm, digests_[last], {}, raft::Index{last}};
  }

  void start(unsigned node) {
    evidence::Started started;
    started.first_configuration.voters = {{1}, {2}, {3}};
    line(node, 0, started);
    line(node, 1, evidence::TermAdvanced{});
    line(node, 1, evidence::VoteGranted{{kLeader}, kTerm, false});
    line(node, 2, persisted(0));
  }

  static constexpr unsigned kLeader = 1;
  replay::Replay replay_;
  std::vector<NamedCheck> checks_ = *make_checks(
      {"election_safety", "log_matching", "leader_completeness", "state_machine_safety",
       "digests_recomputed", "commit_safety", "acknowledged_when_durable"},
      replay_);
  std::vector<std::uint64_t> digests_;  // by index
  std::uint32_t lines_ = 0;
};

// Tier: all.
TEST_F(LongLogTest, is_judged_in_seconds) {
  // A batch of entries takes four microseconds: it is appended, persisted, committed and applied.
  const auto when = [](std::uint64_t last) { return 10 + 4 * last / kAtOnce; };
  const std::uint64_t all = kEntries + kAtOnce;

  start(kLeader);
  line(kLeader, 3, evidence::RoleChanged{raft::Role::candidate, "votes", {{1}, {3}}, {}, {}, 0});
  for (std::uint64_t last = kAtOnce; last <= all; last += kAtOnce) {
    line(kLeader, when(last), appended(last));
    line(kLeader, when(last) + 1, persisted(last));
    evidence::CommitAdvanced commit = committed(last);
    commit.match = {{{1}, {last}}, {{2}, {}}, {{3}, {last}}};
    line(kLeader, when(last) + 2, commit);
    line(kLeader, when(last) + 3, applied(last));
  }

  start(2);
  for (std::uint64_t last = kAtOnce; last <= kReplaced; last += kAtOnce)
    line(2, when(last), appended(last));
  const std::uint64_t installed = when(kEntries) + 3;
  line(2, installed, evidence::SnapshotInstalled{{kLeader}, entry(kEntries)});
  line(2, installed, evidence::ConfigChanged{{kEntries}, {{{1}, {2}, {3}}, {}, {}}});
  for (std::uint64_t last = kAtOnce; last <= kReplaced; last += kAtOnce)
    line(2, installed + 1, persisted(last));
  line(2, installed + 2, persisted(kEntries, kEntries));

  start(3);
  for (std::uint64_t last = kAtOnce; last <= all; last += kAtOnce) {
    line(3, when(last), appended(last));
    line(3, when(last) + 1, persisted(last));
    line(3, when(last) + 2, committed(last));
    line(3, when(last) + 3, applied(last));
  }

  for (const NamedCheck& check : checks_) {
    const CheckResult result = check.check->finish(check.name, {});
    EXPECT_EQ(result.verdict, Verdict::pass) << check.name << ": " << result.message;
  }
}

// With a search for each eviction, this would take ten billion steps and exceed the test's timeout.
TEST(ManySessions, are_evicted_in_the_order_of_their_last_use) {
  constexpr std::uint64_t kMost = 100'000;
  replay::Sessions sessions;
  sessions.limit(kMost);
  raft::Index index;
  const auto use = [&](std::uint64_t client, std::uint64_t request) {
    ++index;
    sessions.admit(std::to_string(client), request, index, index);
  };
  for (std::uint64_t client = 1; client < 2 * kMost; ++client) {
    use(client, 1);
    if (client == kMost + 1) use(2, 2);
  }
  EXPECT_EQ(sessions.all().size(), kMost);
  EXPECT_TRUE(sessions.all().contains("2"));
  EXPECT_EQ(sessions.forgotten_up_to(), raft::Index{kMost});
}

}  // namespace
}  // namespace checks
