// SPDX-License-Identifier: Apache-2.0
// The parts of the replay on which the checks rely: the state on a disk, a node's configuration,
// the committed log, the model of the store, sessions, and written values.
#include <string>

#include <gmock/gmock.h>

#include "orchestrator/replay/committed_sequence.h"
#include "orchestrator/replay/node_configuration.h"
#include "orchestrator/replay/on_disk.h"
#include "orchestrator/replay/sessions.h"
#include "orchestrator/replay/store_model.h"
#include "orchestrator/replay/written_values.h"

namespace checks {
namespace {

TEST(OnDisk, recovers_the_last_durable_state_or_a_later_one) {
  replay::OnDisk<int> disk(0);
  disk.update(1);
  disk.update(2);
  disk.update(3);
  EXPECT_TRUE(disk.persisted(2));
  EXPECT_FALSE(disk.persisted(1));
  EXPECT_TRUE(disk.persisted(2));  // again, by a write that changed another field
  auto lost = disk;
  EXPECT_FALSE(lost.recovered(1));
  auto kept = disk;
  EXPECT_TRUE(kept.recovered(2));
  EXPECT_TRUE(disk.recovered(3));
  EXPECT_FALSE(disk.recovered(2));
}

evidence::NodeEvent event(unsigned term, decltype(evidence::NodeEvent::detail) detail) {
  evidence::NodeEvent e;
  e.node = {1};
  e.term = {term};
  e.detail = std::move(detail);
  return e;
}

const evidence::Configuration kFirst{{{1}, {2}, {3}}, {}, {}};
const evidence::Configuration kSecond{{{1}, {2}, {4}}, {{1}, {2}, {3}}, {}};

TEST(NodeConfiguration, is_the_latest_one_in_the_log) {
  replay::NodeConfiguration node;
  EXPECT_EQ(node.in_log().latest(), nullptr);
  node.on_node(event(1, evidence::Started{1, 0, kFirst}));
  EXPECT_EQ(node.in_log().latest()->configuration, kFirst);
  node.on_node(event(1, evidence::EntriesAppended{{{{1}, {1}, 11}}}));
  node.on_node(event(1, evidence::Persisted{{}, {1}, 11, {}}));
  node.on_node(event(1, evidence::EntriesAppended{{{{2}, {1}, 12}, {{3}, {1}, 13}}}));
  node.on_node(event(1, evidence::ConfigChanged{{2}, kSecond}));
  EXPECT_EQ(node.in_log().latest()->index, raft::Index{2});
  EXPECT_EQ(node.in_log().in_force_at({1})->configuration, kFirst);
  EXPECT_EQ(node.in_log().in_force_at({9})->configuration, kSecond);
  node.on_node(event(2, evidence::LogTruncated{{2}, {3}}));
  node.on_node(event(2, evidence::ConfigChanged{{0}, kFirst}));
  EXPECT_EQ(node.in_log().latest()->index, raft::Index{0});
}

// The configurations in the replaced log may never have been committed.
TEST(NodeConfiguration, comes_from_the_snapshot_that_replaced_the_log) {
  replay::NodeConfiguration node;
  node.on_node(event(1, evidence::Started{1, 0, kFirst}));
  node.on_node(event(1, evidence::EntriesAppended{{{{1}, {1}, 11}}}));
  node.on_node(event(1, evidence::ConfigChanged{{1}, kSecond}));
  node.on_node(event(2, evidence::SnapshotInstalled{{2}, {{9}, {2}, 29}}));
  node.on_node(event(2, evidence::ConfigChanged{{9}, kFirst}));
  EXPECT_EQ(node.in_log().latest()->configuration, kFirst);
  EXPECT_TRUE(node.in_log().latest()->by_snapshot);
  EXPECT_EQ(node.in_log().in_force_at({8}), nullptr);
}

TEST(NodeConfiguration, is_recovered_with_the_log_after_a_restart) {
  replay::NodeConfiguration node;
  node.on_node(event(1, evidence::Started{1, 0, kFirst}));
  node.on_node(event(1, evidence::EntriesAppended{{{{1}, {1}, 11}, {{2}, {1}, 12}}}));
  node.on_node(event(1, evidence::ConfigChanged{{2}, kSecond}));
  node.on_node(event(1, evidence::Persisted{{}, {2}, 12, {}}));
  node.on_node(event(2, evidence::LogTruncated{{2}, {2}}));
  node.on_node(event(2, evidence::ConfigChanged{{0}, kFirst}));
  node.on_node(event(2, evidence::Started{1, 0, kFirst}));
  node.on_node(event(
      2, evidence::Recovered{{}, {{2}, {1}, 12}, {}, 0, 0}));  // the truncation was not durable
  EXPECT_EQ(node.in_log().latest()->configuration, kSecond);
  node.on_node(event(2, evidence::EntriesAppended{{{{3}, {2}, 13}}}));
  node.on_node(
      event(2, evidence::Recovered{{}, {{7}, {2}, 97}, {}, 0, 0}));  // no log that it ever had
  EXPECT_EQ(node.in_log().latest(), nullptr);
}

TEST(NodeConfiguration, has_the_index_of_the_snapshot_after_a_restart) {
  replay::NodeConfiguration node;
  node.on_node(event(1, evidence::Started{1, 0, kFirst}));
  node.on_node(
      event(1, evidence::EntriesAppended{{{{1}, {1}, 11}, {{2}, {1}, 12}, {{3}, {1}, 13}}}));
  node.on_node(event(1, evidence::ConfigChanged{{3}, kSecond}));
  node.on_node(event(1, evidence::Persisted{{}, {3}, 13, {2}}));
  node.on_node(event(1, evidence::Recovered{{}, {{3}, {1}, 13}, {{2}, {1}, 12}, 0, 0}));
  EXPECT_EQ(node.in_log().latest()->index, raft::Index{3});
  EXPECT_EQ(node.in_log().in_force_at({2})->index, raft::Index{2});
  EXPECT_EQ(node.in_log().in_force_at({2})->configuration, kFirst);
  node.on_node(event(2, evidence::LogTruncated{{3}, {3}}));
  node.on_node(event(2, evidence::ConfigChanged{{2}, kFirst}));
  EXPECT_EQ(node.in_log().latest()->index, raft::Index{2});
  EXPECT_EQ(node.in_log().latest()->before, nullptr);
}

TEST(NodeConfiguration, forgets_the_log_that_a_snapshot_replaced) {
  replay::NodeConfiguration node;
  node.on_node(event(1, evidence::Started{1, 0, kFirst}));
  node.on_node(event(1, evidence::EntriesAppended{{{{1}, {1}, 11}, {{2}, {1}, 12}}}));
  node.on_node(event(1, evidence::ConfigChanged{{2}, kSecond}));  // never committed
  evidence::SnapshotInstalled installed;
  installed.last = {{9}, {2}, 99};
  node.on_node(event(2, installed));
  node.on_node(event(2, evidence::ConfigChanged{{9}, kFirst}));
  EXPECT_EQ(node.in_log().latest()->index, raft::Index{9});
  EXPECT_EQ(node.in_log().latest()->before, nullptr);
  EXPECT_EQ(node.in_log().in_force_at({5}), nullptr);
}

TEST(CommittedSequence, fills_the_gap_that_a_snapshot_leaves) {
  const auto applies = [](raft::Index first, raft::Index last) {
    evidence::Applied applied;
    for (raft::Index i = first; i <= last; ++i)
      applied.entries.push_back(
          {{i, {1}, 10 + i.value}, "c1", i.value, evidence::Effect::effective, ""});
    return applied;
  };
  replay::Requests requests;
  replay::CommittedSequence sequence(requests);
  evidence::NodeEvent line = event(1, evidence::Stalled{});
  sequence.on_applied(line, applies({1}, {2}));
  sequence.on_applied(line, applies({6}, {8}));
  EXPECT_EQ(sequence.last_index(), raft::Index{2});
  line.node = {2};
  sequence.on_applied(line, applies({1}, {7}));
  EXPECT_EQ(sequence.last_index(), raft::Index{8});
  EXPECT_EQ(sequence.at({5}).node, raft::NodeId{2});
  EXPECT_EQ(sequence.at({8}).digest, 18u);
}

// A client's command. The store does not look at the client.
replay::ClientCommand command(node::OpKind op, const std::string& key, const std::string& value,
                              const std::string& expected) {
  return {"c1", 1, op, key, value, expected, {}};
}

TEST(StoreModel, executes_get_put_append_and_cas) {
  replay::StoreModel model;
  EXPECT_EQ(model.execute({1}, command(node::OpKind::get, "k", "", "")).value, "");
  model.execute({2}, command(node::OpKind::append, "k", "a", ""));
  model.execute({3}, command(node::OpKind::append, "k", "b", ""));
  EXPECT_EQ(model.execute({4}, command(node::OpKind::get, "k", "", "")).value, "ab");
  model.execute({5}, command(node::OpKind::put, "k", "c", ""));
  auto answer = model.execute({6}, command(node::OpKind::cas, "k", "d", "ab"));
  EXPECT_FALSE(answer.swapped);
  EXPECT_EQ(answer.value, "c");
  const auto swap = command(node::OpKind::cas, "k", "d", "c");
  answer = model.execute({7}, swap);
  EXPECT_TRUE(answer.swapped);
  EXPECT_EQ(answer.value, "c");
  EXPECT_EQ(model.execute({8}, command(node::OpKind::get, "k", "", "")).value, "d");
  EXPECT_TRUE(model.execute({9}, command(node::OpKind::cas, "new", "x", "")).swapped);
}

TEST(StoreModel, returns_the_value_of_a_key_at_an_earlier_index) {
  replay::StoreModel model;
  model.execute({2}, command(node::OpKind::append, "k", "a", ""));
  model.execute({5}, command(node::OpKind::append, "k", "b", ""));
  model.execute({7}, command(node::OpKind::put, "k", "c", ""));
  model.execute({8}, command(node::OpKind::cas, "k", "d", "no"));
  model.execute({9}, command(node::OpKind::cas, "k", "e", "c"));
  EXPECT_EQ(model.value_at("k", {1}), replay::ValueDigest(""));
  EXPECT_EQ(model.value_at("k", {2}), replay::ValueDigest("a"));
  EXPECT_EQ(model.value_at("k", {4}), replay::ValueDigest("a"));
  EXPECT_EQ(model.value_at("k", {6}), replay::ValueDigest("ab"));
  EXPECT_EQ(model.value_at("k", {8}), replay::ValueDigest("c"));
  EXPECT_EQ(model.value_at("k", {20}), replay::ValueDigest("e"));
  EXPECT_EQ(model.value_at("other", {20}), replay::ValueDigest(""));
  EXPECT_NE(replay::ValueDigest("ab"), replay::ValueDigest("ba"));
}

TEST(Sessions, execute_each_request_once_and_in_order) {
  replay::Sessions sessions;
  EXPECT_EQ(sessions.admit("c1", 1, {1}, {}), evidence::Effect::effective);
  EXPECT_EQ(sessions.admit("c1", 1, {2}, {}), evidence::Effect::duplicate);
  EXPECT_EQ(sessions.admit("c1", 5, {3}, {}), evidence::Effect::effective);
  EXPECT_EQ(sessions.admit("c1", 4, {4}, {}), evidence::Effect::stale);
  EXPECT_EQ(sessions.admit("c2", 4, {5}, {}), evidence::Effect::effective);
}

TEST(Sessions, forget_the_least_recently_used_one_at_the_limit) {
  replay::Sessions sessions;
  sessions.limit(2);
  sessions.admit("c1", 1, {1}, {});
  sessions.admit("c2", 1, {2}, {});
  EXPECT_EQ(sessions.admit("c1", 2, {3}, {}), evidence::Effect::effective);
  EXPECT_EQ(sessions.admit("c2", 1, {4}, {}),
            evidence::Effect::duplicate);  // a duplicate doesn't count as use
  EXPECT_EQ(sessions.admit("c3", 1, {5}, {2}), evidence::Effect::effective);
  EXPECT_EQ(sessions.forgotten_up_to(), raft::Index{2});
  EXPECT_EQ(sessions.admit("c1", 2, {6}, {}),
            evidence::Effect::duplicate);  // c1 is kept, c2 is forgotten
  EXPECT_EQ(sessions.admit("c2", 1, {7}, {1}), evidence::Effect::expired);
  EXPECT_EQ(sessions.admit("c1", 3, {8}, {}), evidence::Effect::effective);
  EXPECT_EQ(sessions.admit("c2", 2, {9}, {2}), evidence::Effect::effective);
}

TEST(WrittenValues, are_found_if_a_read_repeats_them) {
  replay::WrittenValues values;
  for (const char* value : {"c1.1 ", "c1.11 ", "c1.1", "c2.1 "})
    values.written(value);
  EXPECT_FALSE(values.repeated("k", ""));
  EXPECT_FALSE(values.repeated("k", "c1.1 c1.11 "));
  EXPECT_FALSE(values.repeated("k", "c1.1 c1.11 c2.1 "));
  EXPECT_FALSE(values.repeated("k", "c1.1 "));  // an older read
  EXPECT_EQ(values.repeated("k", "c1.1 c1.11 c2.1 c1.11 "), "c1.11 ");
  EXPECT_FALSE(values.repeated("other", "c1.1c1.11 c2.1 "));
  EXPECT_EQ(values.repeated("other", "c2.1 c2.1 "), "c2.1 ");
}

TEST(WrittenValues, ignore_unknown_values_and_values_written_twice) {
  replay::WrittenValues values;
  values.written("a");
  EXPECT_FALSE(values.repeated("k", "axa"));
  EXPECT_FALSE(values.repeated("k", "axaa"));
  values.written("b");
  values.written("b");  // written twice, so a read may contain it twice
  EXPECT_FALSE(values.repeated("k", "bab"));
}

}  // namespace
}  // namespace checks
