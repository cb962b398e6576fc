// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/open_requests.h"

namespace node {
namespace {

constexpr std::size_t kMaxOpenRequests = 100'000;  // a program need not answer

}  // namespace

void OpenRequests::on_sent(raft::NodeId peer, proxy::MessageId number, std::uint64_t msg_id) {
  if (sent_.size() >= kMaxOpenRequests) sent_.erase(sent_.begin());
  sent_[{peer, msg_id}] = number;
}

void OpenRequests::on_answered(raft::NodeId peer, std::uint64_t msg_id) {
  sent_.erase({peer, msg_id});
}

std::vector<std::uint64_t> OpenRequests::on_lost(raft::NodeId peer, proxy::MessageId number) {
  std::vector<std::uint64_t> lost;
  auto open = sent_.lower_bound({peer, 0});
  while (open != sent_.end() && open->first.first == peer) {
    if (number != 0 && open->second != number) {
      ++open;
      continue;
    }
    lost.push_back(open->first.second);
    open = sent_.erase(open);
  }
  return lost;
}

void OpenRequests::on_received(raft::NodeId peer, std::uint64_t msg_id, std::uint64_t id) {
  if (received_.size() >= kMaxOpenRequests) received_.erase(received_.begin());
  received_[{peer, msg_id}] = id;
}

std::uint64_t OpenRequests::id_for_reply(raft::NodeId peer, std::uint64_t msg_id) {
  const auto open = received_.extract({peer, msg_id});
  return open.empty() ? 0 : open.mapped();
}

}  // namespace node
