// SPDX-License-Identifier: Apache-2.0
// The Raft of ovsdb-server (ovsdb/raft-rpc.c): JSON-RPC notifications in both directions, with
// nothing between them.
#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "node/decoders/decoder.h"

namespace node::decoders {
namespace {

using Json = nlohmann::json;

// Cuts a stream into its top-level objects, so that the parser reads each only once.
class ObjectSplitter {
 public:
  // Takes bytes up to the end of the next object, and returns that. Nothing if they do not end it.
  std::optional<std::string> take(std::string_view& bytes) {
    std::size_t used = 0;
    bool is_whole = false;
    while (used < bytes.size() && !is_whole)
      is_whole = ends_object(bytes[used++]);
    append_bounded(text_, bytes.substr(0, used));
    bytes.remove_prefix(used);
    return is_whole ? std::optional(std::exchange(text_, {})) : std::nullopt;
  }

 private:
  bool ends_object(char c) {
    if (depth_ == 0 && c != '{' && c != ' ' && c != '\n') throw Undecodable("it is not JSON-RPC");
    if (std::exchange(is_escaped_, false)) return false;
    if (c == '"') is_in_string_ = !is_in_string_;
    is_escaped_ = c == '\\';
    if (is_in_string_) return false;
    if ((c == '{' || c == '[') && ++depth_ > kMaxNesting)
      throw Undecodable("JSON is nested too deeply");
    return (c == '}' || c == ']') && --depth_ == 0;
  }

  std::string text_;
  std::size_t depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
};

std::uint64_t unsigned_at(const Json& object, const char* key) {
  return object.at(key).get_ref<const Json::number_unsigned_t&>();
}

void read_servers(const Json& servers, WireEntry& entry) {
  std::vector<std::string> addresses;
  for (const Json& address : servers)
    addresses.push_back(address.get<std::string>());
  set_voters(entry, addresses);
}

std::optional<WireMessage> read_notification(const std::string& method, const Json& args) {
  using enum WireType;
  const auto at = [&args](const char* key) { return unsigned_at(args, key); };
  const bool is_pre_vote = args.value("is_prevote", false);
  if (method == "append_request") {
    WireMessage message{args.at("log").empty() ? heartbeat : append_entries, at("term"),
                        at("prev_log_index"), at("prev_log_term"), at("leader_commit")};
    for (const Json& one : args.at("log")) {
      // The dump sorts the keys, whose order differs between the servers.
      message.entries.push_back({unsigned_at(one, "term"), content_digest(one.dump())});
      if (one.contains("servers")) read_servers(one["servers"], message.entries.back());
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
    read_servers(args.at("last_servers"), configuration);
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
  void feed(Side from, std::string_view bytes, Decoded& out) override try {
    while (const std::optional<std::string> text = splitters_.at(from).take(bytes)) {
      const Json rpc = Json::parse(*text);
      // Only the keep-alive is a request, so it has the only replies.
      const std::string method =
          rpc.contains("result") ? "echo" : rpc.at("method").get<std::string>();
      if (method == "echo") continue;
      if (auto message = read_notification(method, rpc.at("params").at(0)))
        out.messages.push_back(*std::move(message));
    }
  } catch (const Json::exception&) {
    throw Undecodable("a message is not a Raft RPC of ovsdb");
  }

 private:
  std::array<ObjectSplitter, 2> splitters_;
};

}  // namespace

std::unique_ptr<Decoder> ovsdb() {
  return std::make_unique<RaftRpc>();
}

}  // namespace node::decoders
