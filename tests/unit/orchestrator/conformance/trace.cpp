// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/conformance/trace.h"

#include <chrono>

namespace checks::spec {
namespace {

std::vector<raft::NodeId> nodes(const std::vector<unsigned>& numbers) {
  std::vector<raft::NodeId> all;
  for (const unsigned number : numbers)
    all.push_back({number});
  return all;
}

}  // namespace

evidence::Protocol figure2() {
  evidence::Protocol protocol;
  protocol.election_timeout_min = std::chrono::milliseconds(150);
  return protocol;
}

evidence::Protocol extended() {
  evidence::Protocol protocol = figure2();
  protocol.noop_on_election = protocol.pre_vote = protocol.check_quorum = true;
  protocol.leader_stickiness = true;
  protocol.reads = evidence::Protocol::Reads::read_index;
  return protocol;
}

evidence::Configuration voters(const std::vector<unsigned>& now, const std::vector<unsigned>& old) {
  return {nodes(now), nodes(old), {}};
}

Trace::Trace(evidence::Protocol protocol, evidence::Configuration first)
    : protocol_(protocol), first_(std::move(first)) {
  start();
}

Trace& Trace::start() {
  cause_ = evidence::UnknownCause{};
  before_.reset();
  role_ = raft::Role::follower;
  commit_ = applied_ = snapshot_;
  evidence::Started started;
  started.first_configuration = first_;
  started.protocol = protocol_;
  logs(started);
  evidence::Recovered recovered;
  recovered.voted_for = voted_for_;
  recovered.last = entry(last_index());
  recovered.snapshot = entry(static_cast<unsigned>(snapshot_.value));
  return logs(recovered);
}

Trace& Trace::restarts() {
  return start();
}

Trace& Trace::on(evidence::Cause cause) {
  cause_ = std::move(cause);
  before_ = evidence::Before{term_, voted_for_};
  return *this;
}

Trace& Trace::after(unsigned milliseconds) {
  now_ += std::chrono::milliseconds(milliseconds);
  return *this;
}

Trace& Trace::add_line(evidence::NodeEvent event) {
  event.node = {1};
  event.at = event.clock = now_;
  event.term = term_;
  event.role = role_;
  event.cause = cause_;
  if (!std::holds_alternative<evidence::ReadServed>(event.detail)) event.before = before_;
  const auto breach = lines_.add(event);
  if (breach && breach_.empty()) breach_ = breach->rule->with_source() + " | " + breach->detail;
  return *this;
}

evidence::LogEntry Trace::entry(unsigned index) const {
  return index == 0 ? evidence::LogEntry{} : log_.at(index - 1);
}

Trace& Trace::enters(unsigned term) {
  const evidence::TermAdvanced advanced{term_};
  term_ = {term};
  voted_for_ = {};
  return logs(advanced);
}

Trace& Trace::becomes(raft::Role role, const std::string& reason,
                      const std::vector<unsigned>& votes) {
  const evidence::LogEntry last = entry(last_index());
  const evidence::RoleChanged changed{role_,      reason,    nodes(votes),
                                      last.index, last.term, last.digest};
  role_ = role;
  return logs(changed);
}

Trace& Trace::votes(unsigned candidate, unsigned term, bool pre_vote) {
  if (!pre_vote) voted_for_ = {candidate};
  return logs(evidence::VoteGranted{{candidate}, {term}, pre_vote});
}

Trace& Trace::denies(unsigned candidate, unsigned term, const std::string& reason) {
  return logs(evidence::VoteDenied{{candidate}, {term}, false, reason});
}

Trace& Trace::appends(const std::vector<unsigned>& terms) {
  evidence::EntriesAppended appended;
  for (const unsigned term : terms) {
    const std::uint64_t before = log_.empty() ? 0 : log_.back().digest;
    log_.push_back({{last_index() + 1}, {term}, before * 31 + term});
    appended.entries.push_back(log_.back());
  }
  return logs(appended);
}

Trace& Trace::truncates(unsigned first) {
  const evidence::LogTruncated truncated{{first}, {last_index()}};
  log_.resize(first - 1);
  return logs(truncated);
}

Trace& Trace::commits(unsigned index, const std::vector<unsigned>& match, unsigned first) {
  evidence::CommitAdvanced advanced;
  advanced.from_commit_index = commit_;
  advanced.commit_index = commit_ = {index};
  advanced.log_term = entry(index).term;
  advanced.digest = entry(index).digest;
  for (unsigned i = 0; i < match.size(); ++i)
    advanced.match.push_back({{first + i}, {match[i]}});
  return logs(advanced);
}

Trace& Trace::counts(unsigned node, unsigned match) {
  return from(node, appended(static_cast<unsigned>(term_.value), match))
      .logs(evidence::ProgressChanged{{node}, "probe", "replicate", {match}, {match + 1}});
}

Trace& Trace::applies(unsigned up_to, const std::string& kind) {
  evidence::Applied applied;
  applied.commit_index = commit_;
  for (; applied_.value < up_to;) {
    ++applied_;
    applied.entries.push_back({entry(static_cast<unsigned>(applied_.value)), {}, 0, {}, kind});
  }
  cause_ = evidence::UnknownCause{};
  before_.reset();
  return logs(applied);
}

Trace& Trace::uses(unsigned index, const evidence::Configuration& configuration) {
  return logs(evidence::ConfigChanged{{index}, configuration});
}

Trace& Trace::persists() {
  cause_ = evidence::UnknownCause{};
  before_.reset();
  const evidence::LogEntry last = entry(last_index());
  logs(evidence::Persisted{voted_for_, last.index, last.digest, snapshot_});
  return written();
}

Trace& Trace::leads(unsigned term) {
  timer().logs(evidence::TimedOut{});
  if (protocol_.pre_vote) {
    becomes(kPreCandidate, "election_timeout");
    from(2, pre_vote(term - 1, term)).enters(term).becomes(kCandidate, "votes", {1, 2});
  } else {
    enters(term).becomes(kCandidate, "election_timeout");
  }
  votes(1, term).persists();
  from(2, vote(term)).becomes(kLeader, "votes", {1, 2});
  return protocol_.noop_on_election ? appends({term}) : *this;
}

Trace& Trace::follows(unsigned term, unsigned leader) {
  evidence::AppendEntries heartbeat = append_entries(0);
  heartbeat.term = {term};
  from(leader, heartbeat).enters(term);
  return role_ == raft::Role::follower ? *this : becomes(kFollower, "newer_term");
}

Trace& Trace::gets(const std::vector<unsigned>& entries_terms, unsigned leader_commit) {
  from(2, append_entries(static_cast<unsigned>(entries_terms.size()), leader_commit));
  appends(entries_terms);
  return leader_commit > 0 ? commits(leader_commit) : *this;
}

evidence::AppendEntries Trace::append_entries(unsigned entries, unsigned leader_commit) const {
  const evidence::LogEntry last = entry(last_index());
  return {term_, last.index, last.term, entries, {leader_commit}};
}

}  // namespace checks::spec
