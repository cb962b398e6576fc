// SPDX-License-Identifier: Apache-2.0
// The Raft of ovsdb-server (ovsdb/raft-rpc.c): JSON-RPC notifications in both directions, with
// nothing between them.
#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "node/wire/decoders/decoder.h"
#include "node/wire/decoders/json_splitter.h"

namespace node::decoders {
namespace {

using Json = nlohmann::json;

std::uint64_t unsigned_at(const Json& object, const char* key) {
  return object.at(key).get_ref<const Json::number_unsigned_t&>();
}

void read_servers(const Json& servers, WireEntry& entry, const NodeLayout& layout) {
  std::vector<std::string> addresses;
  for (const Json& address : servers)
    addresses.push_back(address.get<std::string>());
  set_voters(entry, addresses, layout);
}

std::optional<WireMessage> read_notification(const std::string& method, const Json& args,
                                             const NodeLayout& layout) {
  using enum WireType;
  const auto at = [&args](const char* key) { return unsigned_at(args, key); };
  const bool is_pre_vote = args.value("is_prevote", false);
  if (method == "append_request") {
    WireMessage message{args.at("log").empty() ? heartbeat : append_entries, at("term"),
                        at("prev_log_index"), at("prev_log_term"), at("leader_commit")};
    for (const Json& one : args.at("log")) {
      // The dump sorts the keys, whose order differs between the servers.
      message.entries.push_back({unsigned_at(one, "term"), content_digest(one.dump())});
      if (one.contains("servers")) read_servers(one["servers"], message.entries.back(), layout);
    }
    return message;
  }
  if (method == "append_reply") {
    WireMessage message{at("n_entries") == 0 ? heartbeat_reply : append_entries_reply, at("term")};
    message.success = args.at("result") == "OK";
    if (*message.success) message.log_index = at("prev_log_index") + at("n_entries");
    return message;
  }
  if (method == "vote_request")
    return WireMessage{is_pre_vote ? pre_vote : request_vote, at("term"), at("last_log_index"),
                       at("last_log_term")};
  if (method == "vote_reply") {
    return WireMessage{.type = is_pre_vote ? pre_vote_reply : request_vote_reply,
                       .term = at("term"),
                       .success = args.at("vote") == args.at("to")};
  }
  if (method == "install_snapshot_request") {
    WireMessage message{install_snapshot, at("term"), at("last_index"), at("last_term")};
    WireEntry configuration;
    read_servers(args.at("last_servers"), configuration, layout);
    message.voters = configuration.nodes;
    return message;
  }
  if (method == "install_snapshot_reply")
    return WireMessage{.type = install_snapshot_reply,
                       .term = at("term"),
                       .log_index = at("last_index"),
                       .success = true};
  if (method == "become_leader") return WireMessage{timeout_now, at("term")};
  constexpr std::array kBesideFigure{"hello_", "add_server_", "remove_server_", "execute_command_"};
  if (std::ranges::none_of(kBesideFigure,
                           [&](const char* name) { return method.starts_with(name); }))
    throw Undecodable("the method " + method.substr(0, 40) + " is unknown");
  return std::nullopt;
}

class RaftRpc final : public Decoder {
 public:
  explicit RaftRpc(NodeLayout layout) : layout_(std::move(layout)) {}

  void feed(Side from, std::string_view bytes, Decoded& out) override try {
    while (const std::optional<std::string> text = splitters_.at(from).take(bytes)) {
      const Json rpc = Json::parse(*text);
      // Only the keep-alive is a request, so it has the only replies.
      const std::string method =
          rpc.contains("result") ? "echo" : rpc.at("method").get<std::string>();
      if (method == "echo") continue;
      if (auto message = read_notification(method, rpc.at("params").at(0), layout_))
        out.messages.push_back(*std::move(message));
    }
  } catch (const Json::exception&) {
    throw Undecodable("a message is not a Raft RPC of ovsdb");
  }

 private:
  std::array<JsonSplitter, 2> splitters_;
  NodeLayout layout_;
};

}  // namespace

std::unique_ptr<Decoder> ovsdb(const NodeLayout& layout) {
  return std::make_unique<RaftRpc>(layout);
}

}  // namespace node::decoders
