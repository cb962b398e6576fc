// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/final_reads.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// Clients draw their keys uniformly, so the first ones are a fair sample. The digests of the
// members' states cover all keys.
constexpr std::size_t kMaxFinalReads = 1'000;
constexpr unsigned kStaleReadsPerProbe = 10;
constexpr raft::Duration kBackoffAfterStaleRead{20'000};
// Divides the finish's timeout into the max backoff between two rounds, and the wait for a skipped
// write.
constexpr int kPartsOfTimeout = 10;

// Without digests, a write is judged only if its key is read.
std::vector<std::string> final_keys(RunContext& context, bool sees_store) {
  std::vector<std::string> keys;
  if (const Workload* workload = context.workload()) {
    const bool has_many = !sees_store && workload->keys().size() > kMaxFinalReads;
    // Such a server may have no clear answer for any other key.
    const bool needs_values =
        context.unclear_replies() != nullptr && context.unclear_replies()->has_doubtful_read();
    keys = has_many || needs_values ? workload->written_keys() : workload->keys();
    if (!sees_store && keys.size() < workload->keys().size()) {
      context.record(evidence::LeftUnchecked{
          std::string(checks::kUnwrittenValue.id),
          needs_values ? "the final reads left out the keys that nobody wrote, for which the "
                         "server has no clear reply"
                       : "the final reads left out the many keys that nobody wrote"});
    }
    if (!sees_store && keys.size() > kMaxFinalReads) {
      context.record(evidence::LeftUnchecked{
          std::string(checks::kLostRegisterWrite.id),
          fmt::format("the final reads cover only {} of the written keys", kMaxFinalReads)});
    }
    keys.resize(std::min(keys.size(), kMaxFinalReads));
  }
  if (sees_store) return keys;
  std::set<std::string> others = context.clerks().written_keys();
  if (context.wire() != nullptr) others.merge(std::set(context.submissions().written_keys()));
  for (const std::string& key : keys)
    others.erase(key);
  for (const std::string& key : others)
    keys.push_back(key);
  keys.emplace_back("probe");
  return keys;
}

std::vector<node::Operation> final_reads(RunContext& context, bool sees_store, bool may_be_stale) {
  // A broker has nothing to read, but each of its nodes must still serve.
  if (!scenario::offers(context.scenario(), scenario::can::kRead))
    return {{node::OpKind::put, "probe", "final", {}}};
  std::vector<node::Operation> reads;
  if (context.workload() != nullptr && context.workload()->usage() != nullptr)
    reads = context.workload()->reads_of_all();
  for (std::string& key : final_keys(context, sees_store))
    reads.push_back({node::OpKind::get, std::move(key), {}, {}});
  if (may_be_stale) std::rotate(reads.begin(), reads.end() - 1, reads.end());
  return reads;
}

bool may_lag(const node::Operation& read, const node::Promises& promises) {
  if (shape_of(read.kind).reply == node::Returns::elements) return !promises.fresh_set_reads;
  if (shape_of(read.kind).reply == node::Returns::steps)
    return promises.isolation != node::Isolation::strict_serializable;
  return !promises.fresh_reads && read.key != "probe";
}

// A node has ended or a leader has changed, and the kind does not promise to survive that.
bool may_have_lost_writes(const RunContext& context) {
  const node::Terms terms = scenario::terms_of(context.scenario());
  const ClusterView& view = context.view();
  const bool has_restarted = std::ranges::any_of(
      view.all(), [&view](raft::NodeId node) { return view.at(node).incarnation > 1; });
  if (checks::can_rely_on(checks::on::kSurvivingFailover, terms))
    return has_restarted && !terms.keeps_writes();
  return has_restarted || view.leaders().size() > 1;
}

// Equal for equal states. A set has no order.
std::string state_in(const evidence::Operation& answer) {
  if (shape_of(answer.op).reply != node::Returns::elements) return answer.value;
  node::ReplyFields reply = workloads::reply_of(answer);
  std::ranges::sort(reply.elements);
  return node::text_of(answer.op, reply);
}

}  // namespace

FinalReads::FinalReads(Caller& reader, RunContext& context)
    : reader_(reader),
      sees_store_(scenario::offers(context.scenario(), scenario::can::kStore)),
      may_be_stale_(!sees_store_ && scenario::terms_of(context.scenario()).promises.may_lag()),
      reads_(final_reads(context, sees_store_, may_be_stale_)),
      nodes_(sees_store_ || scenario::has_clerks(context.scenario()) ? 1 : context.view().size()) {
  leaders_at_start_ = context.view().leaders().size();
  // If only one node served, it led a system whose followers serve nobody.
  if (context.formed.serving.size() < 2) return;
  for (const raft::NodeId node : context.formed.serving) {
    // A server may refuse clients while it is a learner.
    if (std::ranges::contains(context.view().configuration().learners, node) &&
        scenario::kind_of(context.scenario().cluster.settings).speaks.is_binary())
      continue;
    if (context.view().configuration().contains(node)) owing_.insert(node);
  }
}

std::optional<raft::Duration> FinalReads::advance(RunContext& context) {
  reader_.wake(context);
  const bool is_overdue =
      insists_ && timeout_.has_expired(node_, unanswered_ + (context.now() - read_at_),
                                       context.finish_timeout(), context);
  if (!reader_.idle()) return std::nullopt;
  if (again_at_) {
    if (context.now() < *again_at_) return std::nullopt;
    if (renews_the_probe(context)) return std::nullopt;
    again_at_.reset();
    read(context);
    return std::nullopt;
  }
  // A new leader's first status may still name a node whose removal was committed.
  std::erase_if(owing_,
                [&](raft::NodeId node) { return !context.view().configuration().contains(node); });
  const bool has_insisted = std::exchange(insists_, false);
  const bool is_owed = has_insisted && owing_.contains(node_);
  const bool is_answered = has_begun_ && reader_.ok();
  has_begun_ = true;
  if (is_answered && waits_for_the_probe(context)) return std::nullopt;
  const raft::Duration took = context.now() - std::exchange(read_at_, context.now());
  // A read also ends early if it is aborted, as a transaction may be.
  unanswered_ += took;
  if (is_owed && !is_answered && !is_overdue) {
    again_at_ = context.now() + context.scaled(kBackoffAfterStaleRead);
    return took;
  }
  unanswered_ = {};
  if (is_answered) {
    last_answering_ = reader_.ok()->node;
    answering_.insert(last_answering_);
    key_is_read_ = true;
    note_answer(context);
    next_node();
  } else if (is_owed) {
    gone_.insert(node_);
  }
  // The last node's turn is not skipped if nobody has answered for this key.
  while (key_ < reads_.size() && is_left_out(node_) && (key_is_read_ || node_.value < nodes_))
    next_node();
  if (key_ < reads_.size()) {
    read(context);
  } else if (!begins_next_round(context)) {
    record_gaps(context);
  }
  return is_answered || has_insisted ? std::optional(took) : std::nullopt;
}

// The probe is the first write after the workload. A node that shows it has usually caught up.
bool FinalReads::waits_for_the_probe(RunContext& context) {
  if (!may_be_stale_ || key_ > 0 || repeating_since_ || !reader_.ok().value().value.empty())
    return false;
  stale_since_ = stale_since_.value_or(context.now());
  const raft::NodeId node = reader_.ok().value().node;
  if (timeout_.has_expired(node, context.now() - *stale_since_, context.finish_timeout(),
                           context)) {
    behind_.insert(node);
    return false;
  }
  again_at_ = context.now() + context.scaled(kBackoffAfterStaleRead);
  return true;
}

// A deposed leader may have acknowledged the probe, and lost it since. And a new leader without an
// entry of its own term commits nothing before its next write.
bool FinalReads::renews_the_probe(RunContext& context) {
  const bool has_new_leader = context.view().leaders().size() > leaders_at_start_;
  const bool may_be_lost =
      !checks::can_rely_on(checks::on::kSurvivingFailover, scenario::terms_of(context.scenario()));
  if (repeating_since_ || !(may_be_lost || has_new_leader)) return false;
  if (!stale_since_ || ++stale_reads_ % kStaleReadsPerProbe != 0) return false;
  reader_.invoke({node::OpKind::put, reads_.front().key, reader_.next_id(), {}}, context);
  return true;
}

void FinalReads::note_answer(const RunContext& context) {
  if (!may_be_stale_ || !may_lag(reads_[key_], scenario::terms_of(context.scenario()).promises))
    return;
  Answers& answers = answers_[key_];
  answers.states.insert(state_in(*reader_.ok()));
  answers.lag = std::max(answers.lag, context.known_writes()->lag_of(*reader_.ok()));
}

// Each key may lag by itself, as with shards or caches, so the probe proves nothing about it.
bool FinalReads::begins_next_round(const RunContext& context) {
  if (answers_.empty()) return false;
  repeating_since_ = repeating_since_.value_or(context.now());
  const raft::Duration waited = context.now() - *repeating_since_;
  if (waited >= context.finish_timeout()) return false;
  const raft::Duration part = context.finish_timeout() / kPartsOfTimeout;
  // Where writes may be lost, waiting for each would cost most runs the whole timeout.
  const bool gives_up_skipped = waited >= part && may_have_lost_writes(context);
  const KnownWrites::Lag tolerated =
      gives_up_skipped ? KnownWrites::Lag::skipped : KnownWrites::Lag::none;
  std::vector<node::Operation> unsettled;
  for (const auto& [place, answers] : std::exchange(answers_, {}))
    if (answers.states.size() > 1 || answers.lag > tolerated) unsettled.push_back(reads_[place]);
  if (unsettled.empty()) return false;
  reads_ = std::move(unsettled);
  key_ = 0;
  while (is_left_out(node_) && node_.value < nodes_)
    ++node_;
  again_at_ = context.now() + std::min(part, context.scaled(kBackoffAfterStaleRead) + waited / 2);
  return true;
}

void FinalReads::next_node() {
  stale_since_.reset();
  if (node_.value < nodes_) {
    ++node_;
    return;
  }
  node_ = raft::NodeId{1};
  key_is_read_ = false;
  ++key_;
}

// Each read of such a node would cost a timeout.
bool FinalReads::is_left_out(raft::NodeId node) const {
  return gone_.contains(node) || behind_.contains(node) ||
         (reader_.is_silent(node) && !owing_.contains(node));
}

bool FinalReads::has_lost_a_node(const RunContext& context) const {
  return std::ranges::any_of(gone_,
                             [&](raft::NodeId node) { return !context.view().is_given_up(node); });
}

void FinalReads::read(RunContext& context) {
  const bool can_answer = !sees_store_ && !context.view().is_given_up(node_) && !is_left_out(node_);
  if (can_answer) reader_.prefer(node_);
  // The wait for a lost node has given the other nodes their time to recover.
  insists_ = can_answer && owing_.contains(node_) && !has_lost_a_node(context);
  Conduct conduct;
  if (insists_) conduct.only = {node_};
  if (!insists_ && can_answer) conduct.second = last_answering_;
  reader_.invoke(reads_[key_], context, std::move(conduct));
}

void FinalReads::record_gaps(RunContext& context) const {
  const raft::Duration waited = context.finish_timeout();
  const std::string within = " within " + scenario::duration_text(waited);
  for (const raft::NodeId node : gone_) {
    if (!context.view().is_given_up(node))
      context.record_overdue(checks::kMemberDown, node, waited, "answered no final read" + within);
  }
  for (const raft::NodeId node : behind_)
    context.record_overdue(checks::kMemberBehind, node, waited,
                           "did not show the last write" + within);
  if (context.formed.is_presumed && answering_.size() == nodes_) {
    record_outcome(
        impossible("the cluster has formed before the first step",
                   fmt::format("only {} served then, and all nodes do now. `ready: "
                               "{{serves_within: ...}}` in the kind's file gives them more time",
                               describe(context.formed.serving))),
        context);
  }
}

}  // namespace run
