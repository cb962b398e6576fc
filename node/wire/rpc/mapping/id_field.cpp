// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/id_field.h"

#include <algorithm>
#include <set>

namespace node::rpc {
namespace {

// Each reply that a node gets must repeat the value of one request that it has sent to that peer,
// and that has had no reply. A connection may count from the start, and reuse the value of one that
// has ended.
bool is_repeated_by_replies(const std::string& path, const std::vector<ObservedCall>& calls) {
  constexpr std::size_t kFewestIds = 8;
  std::map<std::pair<raft::NodeId, raft::NodeId>, std::multiset<std::string>> open;
  std::set<std::string> repeated;
  std::size_t replies = 0;
  for (const auto& [node, peer, is_sent, call] : calls) {
    if (!call.has_content() || call.is_reply == is_sent) continue;
    std::multiset<std::string>& ids = open[{node, peer}];
    const std::string id = call.body.text_at(path);
    if (!call.is_reply) {
      ids.insert(id);
      continue;
    }
    // Where both ends ask, each may number its own messages, and those numbers agree by chance.
    if (!call.is_from_server || !ids.contains(id)) return false;
    ids.erase(ids.find(id));
    repeated.insert(id);
    ++replies;
  }
  // Each peer of each leader may have a sequence of its own.
  const bool changes_with_each_call = repeated.size() * open.size() >= replies;
  return repeated.size() >= kFewestIds && changes_with_each_call;
}

}  // namespace

std::string id_field_in(const std::vector<ObservedCall>& calls) {
  const auto last_reply = std::find_if(calls.rbegin(), calls.rend(), [](const auto& one) {
    return one.call.is_reply && one.call.has_content();
  });
  if (last_reply == calls.rend()) return {};
  for (const auto& [path, value] : fields_of(last_reply->call.body)) {
    if (value->is_scalar() && !raft_name_of(path) && is_repeated_by_replies(path, calls))
      return path;
  }
  return {};
}

}  // namespace node::rpc
