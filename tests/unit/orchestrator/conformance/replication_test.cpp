// SPDX-License-Identifier: Apache-2.0
// The guards of replication, commits, applied entries and reads: each accepts correct traces and
// refuses incorrect ones.
#include "tests/unit/orchestrator/conformance/trace.h"

namespace checks::spec {
namespace {

// n1 follows n2 in term 3. It has three entries, of terms 1, 2 and 2, and has committed the first.
Trace follower_with_three() {
  Trace trace;
  trace.follows(3).gets({1, 2, 2}, 1).persists();
  return trace;
}

TEST(Appending, by_a_leader_adds_entries_of_its_term_at_the_end) {
  EXPECT_ACCEPTED(Trace().leads(1).request().appends({1, 1}));
  EXPECT_REFUSED(Trace().leads(2).request(), "not the next one");
  EXPECT_REFUSED(Trace().follows(1).leads(2).request().appends({1}), "an entry of another term");
  EXPECT_REFUSED(Trace().leads(1).persists().appends({1}),
                 "no client requested the entry, and it is neither a new leader's no-op nor C_new");
  EXPECT_REFUSED(Trace().leads(1).request().logs(evidence::EntriesAppended{{{{5}, {1}, 9}}}),
                 "it appends entry 5");
}

TEST(Appending, by_a_follower_starts_after_the_matching_entry) {
  EXPECT_ACCEPTED(follower_with_three().gets({3}));
  EXPECT_REFUSED(follower_with_three().request().appends({3}),
                 "it received no entries from the leader of its term");
  Trace trace = follower_with_three();
  evidence::AppendEntries request = trace.append_entries(1);
  request.prev_log_term = {3};
  EXPECT_REFUSED(trace.from(2, request).appends({3}), "its log lacks the entry at prevLogIndex");
  Trace more = follower_with_three();
  EXPECT_REFUSED(more.from(2, more.append_entries(1)).appends({3, 3}),
                 "the appended entries are not the last ones of the request");
  Trace later = follower_with_three();
  EXPECT_REFUSED(later.from(2, later.append_entries(1)).appends({4}), "later term");
  Trace stale = follower_with_three();
  request = stale.append_entries(1);
  request.term = {2};
  EXPECT_REFUSED(stale.from(2, request).appends({2}),
                 "the message has an older term than the node");
}

TEST(Truncating, needs_a_conflicting_entry) {
  const evidence::AppendEntries request{{3}, {1}, {1}, 2, {0}};
  EXPECT_ACCEPTED(follower_with_three().from(2, request).truncates(2).appends({3, 3}));
  EXPECT_ACCEPTED(follower_with_three().from(2, request).truncates(3).appends({3}));
  EXPECT_REFUSED(follower_with_three().from(2, request).truncates(2).appends({2, 3}),
                 "the deleted entry does not conflict with the leader's");
  EXPECT_REFUSED(follower_with_three().from(2, request).truncates(2).persists(),
                 "it deleted conflicting entries but did not append the leader's");
  const evidence::AppendEntries heartbeat{{3}, {1}, {1}, 0, {0}};
  EXPECT_REFUSED(follower_with_three().from(2, heartbeat).truncates(2),
                 "the request has no entry at the first deleted index");
  const evidence::AppendEntries first{{3}, {0}, {0}, 1, {0}};
  EXPECT_REFUSED(follower_with_three().from(2, first).truncates(1), "it knows to be committed");
  EXPECT_REFUSED(follower_with_three().timer().truncates(2),
                 "it received no entries from the leader of its term");
  const evidence::AppendEntries elsewhere{{3}, {1}, {2}, 2, {0}};
  EXPECT_REFUSED(follower_with_three().from(2, elsewhere).truncates(2),
                 "its log lacks the entry at prevLogIndex");
}

TEST(Rejecting, needs_a_true_reason) {
  const auto rejects = [](evidence::AppendEntries request, const std::string& reason) {
    return follower_with_three()
        .from(2, request)
        .logs(evidence::AppendRejected{{2}, request.term, request.prev_log_index, reason});
  };
  EXPECT_ACCEPTED(rejects({{2}, {3}, {2}, 0, {0}}, "old_term"));
  EXPECT_ACCEPTED(rejects({{3}, {4}, {2}, 0, {0}}, "log_too_short"));
  EXPECT_ACCEPTED(rejects({{3}, {3}, {3}, 0, {0}}, "term_mismatch"));
  EXPECT_REFUSED(rejects({{3}, {3}, {2}, 0, {0}}, "old_term"),
                 "the request does not have an older term");
  EXPECT_REFUSED(rejects({{3}, {3}, {2}, 0, {0}}, "log_too_short"), "its log is long enough");
  EXPECT_REFUSED(rejects({{3}, {3}, {2}, 0, {0}}, "term_mismatch"),
                 "its log has the entry at prevLogIndex");
  EXPECT_REFUSED(rejects({{3}, {3}, {2}, 0, {0}}, "mood"), "the reason is unknown");
  EXPECT_REFUSED(
      follower_with_three().timer().logs(evidence::AppendRejected{{2}, {3}, {3}, "old_term"}),
      "it received no such request");
}

TEST(Progress, follows_acknowledgements_and_rejections) {
  const auto leads = [] { return Trace().leads(1).request().appends({1, 1}).persists(); };
  const evidence::ProgressChanged replicates{{2}, "probe", "replicate", {2}, {3}};
  EXPECT_ACCEPTED(leads().from(2, appended(1, 2)).logs(replicates));
  EXPECT_REFUSED(leads().from(3, appended(1, 2)).logs(replicates), "has not acknowledged");
  EXPECT_REFUSED(
      leads().from(2, evidence::AppendEntriesReply{{1}, {1}, {0}, false, {0}}).logs(replicates),
      "has not acknowledged");
  EXPECT_REFUSED(
      leads().from(2, evidence::AppendEntriesReply{{1}, {0}, {0}, true, {2}}).logs(replicates),
      "the reply answers a request from another term");
  EXPECT_REFUSED(leads()
                     .from(2, appended(1, 2))
                     .logs(evidence::ProgressChanged{{2}, "probe", "replicate", {1}, {3}}),
                 "the follower has acknowledged more than its matchIndex");
  EXPECT_REFUSED(leads()
                     .from(2, appended(1, 2))
                     .logs(evidence::ProgressChanged{{2}, "snapshot", "replicate", {2}, {3}}),
                 "the old replication mode is not the follower's mode");
  EXPECT_REFUSED(leads()
                     .from(2, appended(1, 1))
                     .logs(evidence::ProgressChanged{{2}, "probe", "replicate", {2}, {3}}),
                 "acknowledged less");
  EXPECT_REFUSED(leads()
                     .from(2, appended(1, 7))
                     .logs(evidence::ProgressChanged{{2}, "probe", "replicate", {7}, {8}}),
                 "beyond the leader's log");
  EXPECT_REFUSED(leads()
                     .from(2, appended(1, 1))
                     .logs(evidence::ProgressChanged{{2}, "probe", "replicate", {1}, {9}}),
                 "nextIndex is beyond the end of the leader's log");
  EXPECT_REFUSED(leads()
                     .from(4, appended(1, 2))
                     .logs(evidence::ProgressChanged{{4}, "probe", "replicate", {2}, {3}}),
                 "the reply comes from a node that is not a member");
  EXPECT_REFUSED(
      leads().timer().logs(evidence::ProgressChanged{{4}, "probe", "snapshot", {0}, {1}}),
      "the follower is not a member");
  EXPECT_REFUSED(follower_with_three().timer().logs(replicates), "it is not a leader");

  const auto replicating = [&] {
    return leads()
        .from(2, appended(1, 1))
        .logs(evidence::ProgressChanged{{2}, "probe", "replicate", {1}, {3}});
  };
  EXPECT_REFUSED(replicating().from(2, appended(1, 2)).logs(replicates),
                 "the old replication mode is not the follower's mode");
  const evidence::ProgressChanged probes{{2}, "replicate", "probe", {1}, {2}};
  const evidence::AppendEntriesReply refusal{{1}, {1}, {2}, false, {0}};
  EXPECT_ACCEPTED(replicating().from(2, refusal).logs(probes));
  EXPECT_REFUSED(replicating().timer().logs(probes), "the follower has not rejected anything");
  EXPECT_REFUSED(
      replicating().timer().logs(evidence::ProgressChanged{{2}, "replicate", "snapshot", {1}, {2}}),
      "the leader's log still has the next entry");
  EXPECT_REFUSED(replicating()
                     .from(2, refusal)
                     .logs(evidence::ProgressChanged{{2}, "replicate", "probe", {1}, {3}}),
                 "nextIndex is beyond the rejected prevLogIndex");
  EXPECT_REFUSED(replicating()
                     .from(2, refusal)
                     .logs(evidence::ProgressChanged{{2}, "replicate", "probe", {0}, {2}}),
                 "the follower's matchIndex decreased");
}

// n1 leads term 4 and has six entries, of terms 1, 2, 2, 4, 4 and 4. n2 has acknowledged the first;
// the others are in flight.
Trace has_six() {
  Trace trace = follower_with_three();
  trace.leads(4).request().appends({4, 4, 4}).from(2, appended(4, 1));
  return trace.logs(evidence::ProgressChanged{{2}, "probe", "replicate", {1}, {7}});
}

TEST(Progress, moves_next_index_back_to_the_conflict) {
  const auto goes_back = [](evidence::AppendEntriesReply refusal, unsigned next_index) {
    return has_six()
        .from(2, refusal)
        .logs(evidence::ProgressChanged{{2}, "replicate", "probe", {1}, {next_index}});
  };
  const evidence::AppendEntriesReply too_short{{4}, {4}, {6}, false, {0}, {3}, {0}};
  EXPECT_ACCEPTED(goes_back(too_short, 3));
  EXPECT_REFUSED(goes_back(too_short, 2), "nextIndex does not follow from the rejection");
  EXPECT_REFUSED(goes_back(too_short, 6), "nextIndex does not follow from the rejection");
  const evidence::AppendEntriesReply of_a_known_term{{4}, {4}, {6}, false, {0}, {2}, {2}};
  EXPECT_ACCEPTED(goes_back(of_a_known_term, 4));
  EXPECT_REFUSED(goes_back(of_a_known_term, 2), "nextIndex does not follow from the rejection");
  const evidence::AppendEntriesReply of_an_unknown_term{{4}, {4}, {6}, false, {0}, {5}, {3}};
  EXPECT_ACCEPTED(goes_back(of_an_unknown_term, 5));
  EXPECT_REFUSED(goes_back(of_an_unknown_term, 4), "nextIndex does not follow from the rejection");
}

// n1 leads and has a snapshot that covers all its three entries. Its log keeps the last `trailing`
// of them.
Trace has_snapshot(std::uint64_t trailing) {
  evidence::Protocol protocol = figure2();
  protocol.trailing_entries = trailing;
  Trace trace(protocol);
  trace.follows(1).gets({1, 1, 1}, 3).persists().applies(3).after(1000).leads(2);
  return trace.request().logs(evidence::SnapshotTaken{trace.entry(3), 0, 9});
}

TEST(Progress, switches_to_a_snapshot_for_compacted_entries) {
  const evidence::ProgressChanged goes_over{{2}, "probe", "snapshot", {0}, {2}};
  EXPECT_ACCEPTED(has_snapshot(0).timer().logs(goes_over));
  EXPECT_ACCEPTED(has_snapshot(1).timer().logs(goes_over));
  EXPECT_REFUSED(has_snapshot(2).timer().logs(goes_over),
                 "the leader's log still has the next entry");
}

TEST(Committing, needs_a_quorum_that_has_the_entry) {
  const auto leads = [] { return Trace().leads(1).request().appends({1, 1}).persists(); };
  EXPECT_ACCEPTED(leads().from(2, appended(1, 2)).commits(2, {2, 2, 0}));
  Trace back = leads().counts(2, 1).commits(1, {2, 1, 0});
  EXPECT_REFUSED(back.from(3, appended(1, 2)).commits(2, {2, 0, 2}), "a matchIndex decreased");
  EXPECT_REFUSED(leads().from(2, appended(1, 1)).commits(2, {2, 1, 0}),
                 "the entry is not on a quorum of its configuration");
  EXPECT_REFUSED(leads().from(2, appended(1, 2)).commits(2, {2, 2}),
                 "it does not count exactly the members of its configuration");
  EXPECT_REFUSED(leads().from(2, appended(1, 2)).commits(2, {2, 9, 0}), "beyond its log");
  EXPECT_REFUSED(leads().timer().commits(2, {2, 2, 0}),
                 "neither a write nor an acknowledgement caused the commit");
  EXPECT_REFUSED(leads()
                     .from(2, evidence::AppendEntriesReply{{1}, {1}, {2}, false, {0}})
                     .commits(2, {2, 2, 0}),
                 "neither a write nor an acknowledgement caused the commit");
  EXPECT_REFUSED(
      leads().from(2, evidence::AppendEntriesReply{{1}, {0}, {0}, true, {2}}).commits(2, {2, 2, 0}),
      "the reply answers a request from another term");
  EXPECT_REFUSED(leads().request().appends({1}).from(2, appended(1, 3)).commits(3, {3, 3, 0}),
                 "is not durable");
}

TEST(Committing, happens_as_soon_as_a_quorum_has_acknowledged) {
  const auto leads = [] { return Trace().leads(1).request().appends({1, 1}).persists(); };
  EXPECT_REFUSED(leads().from(4, appended(1, 2)).commits(2, {2, 2, 0}),
                 "the reply comes from a node that is not a member");
  EXPECT_REFUSED(leads().from(2, appended(1, 0)).commits(2, {2, 2, 0}),
                 "the acknowledged index is below the matchIndex and can't cause a commit");
  EXPECT_REFUSED(leads().from(2, appended(1, 9)).commits(2, {2, 2, 0}),
                 "a matchIndex is below the acknowledged index");
  EXPECT_REFUSED(leads().from(2, appended(1, 1)).commits(1, {2, 1, 1}),
                 "a matchIndex advanced without an acknowledgement");
  EXPECT_REFUSED(leads().from(2, appended(1, 2)).commits(1, {2, 2, 0}), "has a later entry");
  // n3 has replied before. It can't have acknowledged entry 1 then: n1 and n3 are a quorum, so n1
  // would have committed the entry at once.
  const auto counts = [&] { return leads().counts(3, 0); };
  EXPECT_ACCEPTED(counts().from(2, appended(1, 1)).commits(1, {2, 1, 0}));
  EXPECT_REFUSED(counts().from(2, appended(1, 1)).commits(1, {2, 1, 1}), "was not committed");
  EXPECT_REFUSED(counts().from(2, appended(1, 2)).commits(2, {2, 2, 2}), "was not committed");
}

TEST(Committing, never_counts_copies_of_an_earlier_terms_entry) {
  Trace trace = follower_with_three();
  trace.leads(4);
  EXPECT_ACCEPTED(trace);
  EXPECT_REFUSED(trace.from(2, appended(4, 3)).commits(3, {3, 3, 0}),
                 "the entry has an earlier term");
}

TEST(Committing, by_a_follower_obeys_the_leaders_commit_index) {
  EXPECT_ACCEPTED(
      follower_with_three().from(2, evidence::AppendEntries{{3}, {3}, {2}, 0, {2}}).commits(2));
  EXPECT_ACCEPTED(
      follower_with_three().from(2, evidence::AppendEntries{{3}, {2}, {2}, 0, {3}}).commits(2));
  EXPECT_REFUSED(
      follower_with_three().from(2, evidence::AppendEntries{{3}, {2}, {2}, 0, {3}}).commits(3),
      "the commit index does not follow from the leader's message");
  EXPECT_REFUSED(
      follower_with_three().from(2, evidence::AppendEntries{{3}, {3}, {3}, 0, {3}}).commits(3),
      "its log does not have the entries that were sent");
  EXPECT_REFUSED(follower_with_three().timer().commits(2),
                 "it received no commit index from the leader of its term");
  EXPECT_REFUSED(follower_with_three()
                     .from(2, evidence::AppendEntries{{3}, {3}, {2}, 0, {2}})
                     .commits(2, {2, 2, 0}),
                 "only a leader commits by counting");
  EXPECT_REFUSED(
      follower_with_three().from(2, evidence::AppendEntries{{3}, {3}, {2}, 0, {1}}).commits(1),
      "to a higher one");
  EXPECT_REFUSED(follower_with_three()
                     .from(2, evidence::AppendEntries{{3}, {3}, {2}, 0, {2}})
                     .logs(evidence::CommitAdvanced{{1}, {2}, {2}, 5, {}, {}}),
                 "its log has another entry at this index");
}

TEST(Applying, goes_in_order_through_committed_and_durable_entries) {
  EXPECT_ACCEPTED(follower_with_three().applies(1));
  EXPECT_REFUSED(follower_with_three().applies(2), "the entry is not committed");
  EXPECT_REFUSED(Trace().follows(3).gets({1, 2}, 1).applies(1),
                 "the entry is not durable on this node, which could lose it in a crash");
  EXPECT_REFUSED(follower_with_three().applies(1).logs(
                     evidence::Applied{{{{{1}, {1}, 1}, {}, 0, {}, "noop"}}, {1}, {}}),
                 "the first entry does not follow the last applied one");
  EXPECT_REFUSED(
      follower_with_three().logs(evidence::Applied{{{{{1}, {2}, 1}, {}, 0, {}, "noop"}}, {1}, {}}),
      "the applied entry differs from the one in its log");
  EXPECT_REFUSED(follower_with_three().applies(1, "configuration"),
                 "the applied entry and the log disagree on whether this is a configuration");
}

TEST(Reading, waits_until_a_quorum_confirms_the_leader) {
  const auto leads = [](evidence::Protocol protocol) {
    return Trace(protocol)
        .leads(1)
        .persists()
        .from(2, appended(1, 1))
        .commits(1, {1, 1, 0})
        .applies(1);
  };
  evidence::ReadServed read;
  read.read_index = read.log_index = {1};
  EXPECT_ACCEPTED(leads(extended()).from(3, appended(1, 1)).logs(read));
  const auto late = [&](evidence::Protocol protocol) { return leads(protocol).after(1); };
  // n1 applied entry 1 at the same moment, so the read may have been confirmed before and waited
  // for it.
  EXPECT_ACCEPTED(leads(extended()).written().logs(read));
  EXPECT_REFUSED(late(extended()).request().logs(read), "no member confirmed that it still leads");
  EXPECT_REFUSED(late(extended()).written().logs(read), "no member confirmed that it still leads");
  EXPECT_REFUSED(late(extended()).from(2, vote_request(1, 0, 0)).logs(read),
                 "no member confirmed that it still leads");
  EXPECT_REFUSED(late(extended()).from(4, appended(1, 1)).logs(read),
                 "the confirmation comes from a node that is not a member");
  EXPECT_REFUSED(late(extended()).from(2, appended(0, 1)).logs(read),
                 "no member confirmed that it still leads");
  EXPECT_REFUSED(late(extended()).follows(2).request().logs(read),
                 "no leader granted the read index");
  evidence::Protocol lease = extended();
  lease.reads = evidence::Protocol::Reads::lease;
  EXPECT_ACCEPTED(leads(lease).request().logs(read));
  const evidence::ReadIndexReply granted{{1}, {1}, true, {1}};
  EXPECT_ACCEPTED(leads(extended()).follows(2).from(2, granted).logs(read));
  EXPECT_REFUSED(
      late(extended()).from(2, evidence::ReadIndexReply{{1}, {1}, false, {1}}).logs(read),
      "did not grant");
  EXPECT_REFUSED(late(extended()).from(2, evidence::ReadIndexReply{{2}, {2}, true, {1}}).logs(read),
                 "did not grant");
  read.read_index = {2};
  EXPECT_REFUSED(leads(extended()).from(3, appended(1, 1)).logs(read),
                 "its state machine is not at the reported index");
}

TEST(Reading, in_a_cluster_of_five_needs_the_reply_of_a_member) {
  const auto leads = [] {
    Trace trace(extended(), voters({1, 2, 3, 4, 5}));
    trace.timer().logs(evidence::TimedOut{}).becomes(kPreCandidate, "election_timeout");
    trace.from(2, pre_vote(0, 1)).enters(1).becomes(kCandidate, "votes", {1, 2, 3});
    trace.votes(1, 1).persists().from(2, vote(1)).becomes(kLeader, "votes", {1, 2, 3});
    trace.appends({1}).persists().counts(2, 1).counts(3, 1).commits(1, {1, 1, 1, 0, 0}).applies(1);
    return trace.after(1).request().appends({1});
  };
  evidence::ReadServed read;
  read.read_index = read.log_index = {1};
  EXPECT_ACCEPTED(leads().from(5, appended(1, 1)).logs(read));
  EXPECT_REFUSED(leads().from(6, appended(1, 1)).logs(read),
                 "the confirmation comes from a node that is not a member");
  EXPECT_REFUSED(leads().from(5, appended(0, 1)).logs(read),
                 "no member confirmed that it still leads");
  EXPECT_REFUSED(leads().written().logs(read), "no member confirmed that it still leads");
  read.read_index = {0};
  EXPECT_REFUSED(leads().from(5, appended(1, 1)).logs(read),
                 "the read index was never its commit index in this term");
}

TEST(Reading, from_a_new_leader_waits_for_its_first_commit) {
  Trace trace(extended());
  trace.follows(1).gets({1}, 1).persists().applies(1).after(1000).leads(2);
  evidence::ReadServed read;
  read.read_index = read.log_index = {1};
  EXPECT_ACCEPTED(trace);
  EXPECT_REFUSED(trace.from(2, appended(2, 0)).logs(read), "no entry of its own term is committed");
}

TEST(Reading, goes_through_the_log_without_read_index) {
  EXPECT_REFUSED(follower_with_three()
                     .applies(1)
                     .from(2, evidence::ReadIndexReply{{3}, {3}, true, {1}})
                     .logs(evidence::ReadServed{"c1", 1, "k", {1}, {1}, 0}),
                 "its reads go through the log");
}

}  // namespace
}  // namespace checks::spec
