// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/rpc_watch.h"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/protocol/protocol.h"
#include "node/protocol/rpc_texts.h"
#include "proxy/wire/seconds.h"
#include "proxy/wire/utf8.h"
#include "raft/random.h"

namespace node {
namespace {

constexpr const char* kRefusalMark = "refuses";
constexpr std::size_t kQuotedRequest = 300;  // bytes

std::optional<std::uint64_t> id_in(const nlohmann::json& body, const char* name) {
  const auto id = body.find(name);
  if (id == body.end() || !id->is_number_unsigned()) return std::nullopt;
  return id->get<std::uint64_t>();
}

std::size_t content_of(const nlohmann::json& body) {
  std::size_t hash = 0;
  for (const auto& [name, value] : body.items()) {
    if (name == "msg_id" || name == "in_reply_to") continue;
    hash = raft::mix(hash ^ std::hash<std::string>()(name)) + std::hash<nlohmann::json>()(value);
  }
  return hash;
}

bool has_refusing_field(const nlohmann::json& body) {
  for (const auto& [name, value] : body.items()) {
    if (value == false && shows_refusal(name + ":false")) return true;
  }
  return false;
}

}  // namespace

void RpcWatch::mark_refusal(nlohmann::json& whole, const std::string& shown) {
  if (whole.at("body").contains("in_reply_to") && shows_refusal(shown)) whole[kRefusalMark] = true;
}

std::string RpcWatch::on_request(raft::NodeId self, const squall_message& message,
                                 const nlohmann::json& body, const std::string& shown) {
  const raft::NodeId peer{message.peer};
  const bool has_payload = message.entries > 0 || message.type == SQUALL_INSTALL_SNAPSHOT;
  const auto found =
      peers_[peer].on_request({id_in(body, "msg_id"), content_of(body), has_payload});
  if (!found) return {};
  const std::string text = shown.empty() ? body.dump() : shown;
  return fmt::format(
      "{0} keeps sending {1} a request that {1} has already answered, and gets the same answer "
      "again: {2} times in {3:.1f} s. The last request is {4}{5}",
      node_name(self), node_name(peer), found->repeats, squall::in_seconds(found->lasted),
      squall::first_bytes(text, kQuotedRequest), text.size() > kQuotedRequest ? "..." : "");
}

void RpcWatch::on_reply(raft::NodeId peer, const nlohmann::json& whole, raft::Time now) {
  const nlohmann::json& body = whole.at("body");
  const bool refuses = whole.contains(kRefusalMark) || has_refusing_field(body);
  peers_[peer].on_reply({id_in(body, "in_reply_to"), content_of(body), refuses}, now);
}

}  // namespace node
