// SPDX-License-Identifier: Apache-2.0
// The part of Server that handles client requests, membership changes and leadership transfers.
#include <algorithm>
#include <stdexcept>
#include <utility>

#include "node/protocol/command.h"
#include "node/server/server.h"
#include "raft/assert.h"

namespace node {
namespace {

using raft::Index;
using raft::NodeId;
using Refusal = raft::Proposal::Refusal;

ClientError error_of(Refusal refusal) {
  switch (refusal) {
    case Refusal::transferring:
      return ClientError::transferring;
    case Refusal::overloaded:
      return ClientError::overloaded;
    default:
      return ClientError::not_leader;
  }
}

bool has(const std::vector<NodeId>& nodes, NodeId node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// The voters (or learners) after a change, ascending. Nodes in `moved` get the other role.
std::vector<NodeId> changed(std::vector<NodeId> members, const std::vector<NodeId>& added,
                            const std::vector<NodeId>& moved, const std::vector<NodeId>& removed) {
  members.erase(std::remove_if(members.begin(), members.end(),
                               [&](NodeId node) { return has(moved, node) || has(removed, node); }),
                members.end());
  for (const NodeId node : added) {
    if (!has(members, node)) members.push_back(node);
  }
  std::sort(members.begin(), members.end());
  return members;
}

struct InputOf {
  Input operator()(ClientRequest& request) const { return Requests{{std::move(request)}}; }
  Input operator()(ChangeMachine& /*change*/) const { return reject_machine_fault(); }
  template <class Message>
  Input operator()(Message& message) const {
    return Control{std::move(message)};
  }

 private:
  static Input reject_machine_fault() {
    throw std::logic_error("a Server has no input for machine faults");
  }
};

}  // namespace

raft::ChangeMembers members_after(const ChangeMembers& change, const raft::Configuration& now) {
  return {changed(now.voters, change.voters, change.learners, change.remove),
          changed(now.learners, change.learners, change.voters, change.remove)};
}

Input input_of(ToNode message) {
  return std::visit(InputOf{}, message);
}

void Server::on_requests(Requests& input) {
  std::vector<ClientRequest> commands;
  std::vector<ClientRequest> reads;
  for (ClientRequest& request : input.requests) {
    if (!check_limits(request) || !is_of_register(request.operation.kind)) {
      reply_error(request, ClientError::malformed);
    } else if (request.operation.kind == OpKind::get && settings_.raft.reads != raft::Reads::log) {
      reads.push_back(std::move(request));
    } else {
      commands.push_back(std::move(request));
    }
  }
  if (!commands.empty()) propose(std::move(commands));
  if (!reads.empty()) confirm_reads(std::move(reads));
}

void Server::propose(std::vector<ClientRequest> requests) {
  std::vector<raft::Command> commands;
  commands.reserve(requests.size());
  for (const ClientRequest& request : requests)
    commands.push_back(std::make_shared<const std::string>(encode_command(request)));
  const raft::HardState before = raft_.hard_state();
  raft::Output output = raft_.step(now_.mono, raft::Propose{std::move(commands)});
  RAFT_ASSERT(output.proposal.has_value());
  const raft::Proposal proposal = *output.proposal;
  Index index = proposal.first_index;
  for (ClientRequest& request : requests) {
    if (!proposal.accepted()) {
      reply_error(request, error_of(proposal.refusal));
      continue;
    }
    out_.replies.push_back(Accepted{request.client, request.request, index, proposal.term});
    waiting_[index] = Waiting{proposal.term, std::move(request.client), request.request};
    ++index;
  }
  on_raft_output(std::move(output), RequestCause{}, before);
}

// Asks Raft to confirm all reads of one burst together.
void Server::confirm_reads(std::vector<ClientRequest> requests) {
  const raft::ReadId id = raft_.next_read_id();
  unconfirmed_reads_.emplace(id, std::move(requests));
  run_raft(raft::Read{id}, RequestCause{});
}

void Server::on_read_answer(const raft::ReadAnswer& answer) {
  auto reads = unconfirmed_reads_.extract(answer.id);
  RAFT_ASSERT(!reads.empty());
  if (answer.granted) {
    confirmed_reads_.push_back({answer.index, std::move(reads.mapped())});
    return;
  }
  for (const ClientRequest& request : reads.mapped())
    reply_error(request,
                raft_.leader_id() == NodeId{} ? ClientError::not_leader : ClientError::unconfirmed);
}

// "it waits for its state machine to advance at least as far as the readIndex" (dissertation, 6.4).
void Server::serve_reads(const Cause& cause) {
  const Index applied = raft_.last_applied();
  const auto ready = std::stable_partition(
      confirmed_reads_.begin(), confirmed_reads_.end(),
      [applied](const ConfirmedReads& reads) { return reads.read_index > applied; });
  for (auto reads = ready; reads != confirmed_reads_.end(); ++reads) {
    for (const ClientRequest& request : reads->requests) {
      evidence_.record({raft_.term(), raft_.role(), &cause},
                       evidence::ReadServed{request.client, request.request, request.operation.key,
                                            reads->read_index, applied, applied_digest_});
      out_.replies.emplace_back(ClientReply{.client = request.client,
                                            .request = request.request,
                                            .outcome = store_.get(request.operation.key),
                                            .log_index = applied,
                                            .term = raft_.term(),
                                            .leader = {}});
    }
  }
  confirmed_reads_.erase(ready, confirmed_reads_.end());
}

void Server::change_members(const ChangeMembers& change) {
  run_and_answer(change.id, members_after(change, raft_.configuration()));
}

void Server::transfer_leadership(const TransferLeadership& transfer) {
  run_and_answer(transfer.id, raft::TransferLeadership{transfer.target});
}

void Server::run_and_answer(std::uint64_t id, raft::Input input) {
  const raft::HardState before = raft_.hard_state();
  raft::Output output = raft_.step(now_.mono, std::move(input));
  RAFT_ASSERT(output.proposal.has_value());
  out_.replies.push_back(Answer{id, output.proposal->refusal, output.proposal->leader});
  on_raft_output(std::move(output), RequestCause{}, before);
}

// Replies `truncated` to the clients whose commands were at `first` or later: those entries are
// gone from this log. Another node may still commit its copy of an entry, so the outcome is
// uncertain, but the client need not wait for its timeout.
void Server::fail_waiting_from(Index first) {
  for (auto w = waiting_.lower_bound(first); w != waiting_.end();) {
    reply_error(w->second, ClientError::truncated);
    w = waiting_.erase(w);
  }
}

void Server::reply_error(const Waiting& waiting, ClientError error, raft::Index log_index) {
  out_.replies.push_back(ClientReply{.client = waiting.client,
                                     .request = waiting.request,
                                     .outcome = error,
                                     .log_index = log_index,
                                     .term = {},
                                     .leader = raft_.leader_id()});
}

void Server::reply_error(const ClientRequest& request, ClientError error) {
  reply_error(Waiting{raft_.term(), request.client, request.request}, error);
}

}  // namespace node
