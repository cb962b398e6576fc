// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/own_clerks.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/program/own_exit.h"
#include "node/hosts/program/step_watchdog.h"
#include "node/output/crash_identity.h"
#include "node/protocol/clerk_calls.h"
#include "node/server/exit_codes.h"
#include "orchestrator/cluster/node_kind.h"

namespace cluster {
namespace {

std::filesystem::path made_log_path(const evidence::RunFolder& folder) {
  std::filesystem::create_directories(folder.clerks() / node::kWorkFolder);
  return folder.clerks().replace_extension("jsonl");
}

node::PeerBytes from_node(NodeId node, proxy::MessageId id, proxy::MessageId call,
                          std::string payload) {
  return {{.kind = proxy::MessageKind::reply,
           .src = static_cast<proxy::Address>(node.value),
           .id = id,
           .in_reply_to = call},
          std::move(payload)};
}

// As the proxy tells it (proxy/network.cpp).
node::PeerBytes notice_of_loss(NodeId node, proxy::MessageId call, bool is_unreachable) {
  node::PeerBytes notice = from_node(node, proxy::kNoticeOfLoss, call, {});
  if (is_unreachable) notice.envelope.kind = proxy::MessageKind::request;
  return notice;
}

// The clerks exit with code 1 if they find a bug in the service. Only their reason matters then.
ClerksFailed failure_of_clerks(const node::KindCrashed& crash) {
  const auto* ended = dynamic_cast<const node::ProgramCrashed*>(&crash);
  if (ended == nullptr) return {crash.what(), node::identity_of_crash(crash.what(), 1, 0)};
  const node::OwnExit& exit = ended->exit;
  return {exit.exit_code == 1 && !exit.reason.empty() ? exit.reason : crash.what(), exit.identity};
}

}  // namespace

OwnClerks::OwnClerks(const scenario::Scenario& scenario, const evidence::RunFolder& folder,
                     Cluster& cluster)
    : cluster_(cluster), log_(made_log_path(folder)) {
  const node::ServerSettings settings = server_settings(scenario, NodeId{}, 1);
  try {
    host_ = node::launch(launch_of_clerks(scenario.cluster, settings, folder), settings, {}, {});
    perform(host_->start(now()));
  } catch (const std::exception& error) {
    throw evidence::HarnessError(std::string("the clerks: ") + error.what());
  }
  step(node::input_of(node::Go{}));
}

void OwnClerks::ask(const node::ClientRequest& request, const std::vector<NodeId>& only) {
  Clerk& clerk = clerks_[request.client];
  clerk.only = only;
  if (std::exchange(clerk.request, request.request) == request.request) return;
  clerk.answered_by = {};
  step(node::Requests{{request}});
}

Event OwnClerks::next(Time deadline) {
  while (events_.empty()) {
    Event event = cluster_.next(std::min(deadline, wake_at_.value_or(deadline)));
    if (!std::holds_alternative<DeadlineReached>(event)) {
      if (absorb(event)) continue;
      return event;
    }
    if (wake_at_ && *wake_at_ <= cluster_.now()) step(node::Wake{});
    if (events_.empty() && cluster_.now() >= deadline) return event;
  }
  Event event = std::move(events_.front());
  events_.pop_front();
  return event;
}

bool OwnClerks::absorb(const Event& event) {
  if (const auto* report = std::get_if<NetworkReport>(&event)) {
    const auto* lost = std::get_if<proxy::Lost>(&report->report);
    if (lost != nullptr) fail_call(lost->request);
    return lost != nullptr;
  }
  if (const auto* exited = std::get_if<NodeExited>(&event)) {
    if (incarnations_[exited->node] == exited->incarnation) fail_calls_to(exited->node);
    return false;
  }
  const auto* message = std::get_if<NodeMessage>(&event);
  if (message == nullptr) return false;
  if (std::holds_alternative<node::Ready>(message->message)) {
    fail_calls_to(message->node);  // the end of its last process may be reported later
    incarnations_[message->node] = message->incarnation;
  }
  const auto* reply = std::get_if<node::ClientReply>(&message->message);
  if (reply != nullptr) on_reply(*reply);
  return reply != nullptr;
}

void OwnClerks::on_reply(const node::ClientReply& reply) {
  const auto* result = std::get_if<node::OpResult>(&reply.outcome);
  if (result == nullptr) return fail_call(reply.request);  // the node has not begun yet
  const auto open = open_.extract(reply.request);
  if (!open) return;  // a duplicate, or a late reply of a dead process
  const Call& call = open.mapped();
  Clerk& clerk = clerks_[call.client];
  clerk.answered_by = call.node;
  clerk.term = reply.term;
  step(from_node(call.node, reply.request, call.id, result->value));
}

void OwnClerks::fail_call(std::uint64_t number) {
  if (const auto open = open_.extract(number))
    step(notice_of_loss(open.mapped().node, open.mapped().id, false));
}

void OwnClerks::fail_calls_to(NodeId node) {
  incarnations_[node] = 0;
  std::erase_if(open_, [node](const auto& open) { return open.second.node == node; });
  step(notice_of_loss(node, 0, false));
}

void OwnClerks::send(node::PeerBytes& frame) {
  const NodeId node{static_cast<std::uint64_t>(frame.envelope.dst)};
  std::string client = node::client_of_call(frame.payload);
  const std::vector<NodeId>& only = clerks_[client].only;
  const std::uint32_t incarnation = incarnations_[node];
  if (incarnation == 0 || (!only.empty() && !std::ranges::contains(only, node))) {
    inputs_.emplace_back(notice_of_loss(node, frame.envelope.id, true));
    return;
  }
  open_[++calls_] = {node, frame.envelope.id, std::move(client)};
  cluster_.request(node, node::call_request(calls_, incarnation, std::move(frame.payload)));
}

void OwnClerks::step(node::Input&& input) {
  inputs_.push_back(std::move(input));
  try {
    for (; host_ && !inputs_.empty(); inputs_.pop_front())
      perform(host_->step(now(), std::move(inputs_.front())));
  } catch (const node::KindCrashed& crash) {
    host_.reset();
    wake_at_.reset();
    events_.emplace_back(failure_of_clerks(crash));
  } catch (const node::EndlessStep& error) {
    throw node::EndlessStep(std::string("the clerks: ") + error.what());
  } catch (const std::runtime_error& error) {
    throw evidence::HarnessError(std::string("the clerks: ") + error.what());
  }
  inputs_.clear();
}

void OwnClerks::perform(node::Output& output) {
  log_.append(output.evidence);
  wake_at_ = output.wake_at;
  for (node::PeerBytes& frame : output.frames)
    send(frame);
  for (node::FromNode& message : output.replies) {
    auto* reply = std::get_if<node::ClientReply>(&message);
    if (reply == nullptr) continue;
    const Clerk& clerk = clerks_[reply->client];
    if (clerk.answered_by == NodeId{}) {
      events_.emplace_back(
          ClerksFailed{fmt::format("{}/{}: the clerk has returned before any server answered",
                                   reply->client, reply->request)});
      continue;
    }
    reply->term = clerk.term;
    events_.emplace_back(NodeMessage{clerk.answered_by, 0, std::move(message)});
  }
}

}  // namespace cluster
