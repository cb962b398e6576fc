// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/ignored_keys.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "node/client/request_templates.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/suggest.h"

namespace engine {
namespace {

class IgnoredKeys {
 public:
  using Node = scenario::YamlNode;

  explicit IgnoredKeys(const std::string& file) : file_(file) {}

  void in_client(const Node& client) {
    // By the keys of `client`: the protocols that use each.
    constexpr std::array<std::pair<const char*, const char*>, 7> kUsers{
        {{"port", "http grpc redis line frame"},
         {"host", "http grpc redis line frame"},
         {"proto", "grpc"},
         {"headers", "http grpc"},
         {"encoding", "http line frame"},
         {"ok", "http grpc redis line frame command"},
         {"refused", "http grpc redis line frame command"}}};
    for (const auto& [key, protocols] : kUsers) {
      const bool is_condition = scenario::is_among(key, "ok refused");
      std::vector<const Node*> heirs;
      for (const Node& request : client.children) {
        if (!scenario::is_among(request.key,
                                "read write cas create status add_member remove_member"))
          continue;
        const bool is_status = is_condition && request.key == "status";
        const bool uses_it = !is_status && speaks(request, protocols);
        if (!uses_it)
          warn(request.find(key),
               is_status ? "any reply with a good status counts" : "this protocol has none");
        if (uses_it && request.find(key) == nullptr) heirs.push_back(&request);
        if (key == std::string_view("headers") && speaks(request, "grpc")) in_metadata(request);
      }
      if (heirs.empty())
        warn(client.find(key), "each request that could use it has its own, or none could");
      const auto is_grpc = [](const Node* request) { return speaks(*request, "grpc"); };
      if (key == std::string_view("headers") && !heirs.empty() &&
          std::ranges::all_of(heirs, is_grpc))
        in_metadata(client);
    }
  }

  void in_wire(const Node& wire, const scenario::ServerKind& server) {
    using Protocol = node::WireSpec::Protocol;
    const node::WireSpec& spec = server.spec.wire;
    if (spec.rpc.proto.empty()) warn(wire.find("messages"), "it needs 'proto'");
    if (!spec.rpc.proto.empty() && spec.rpc.encoding != "protobuf")
      warn(wire.find("encoding"), "with 'proto', the encoding is protobuf");
    if (spec.protocol != Protocol::none && spec.protocol != Protocol::nats)
      warn(wire.find("main_group"), "this protocol has no groups");
    if (server.reads_by_lease && spec.protocol != Protocol::etcd && spec.decoder.empty())
      warn(wire.find("leases"), "only 'protocol: etcd' and a 'decoder' show read indexes");
    if (const Node* mapping = wire.find("mapping"))
      for (const Node& type : mapping->children)
        for (const Node& field : type.children)
          if (!is_read(type.key, field.key) && field.text != "none")
            warn(&field, fmt::format("squall reads no such field of {}", type.key));
  }

  scenario::Errors take() {
    std::sort(found_.begin(), found_.end());
    return std::move(found_);
  }

 private:
  static bool speaks(const Node& request, const char* protocols) {
    return std::ranges::any_of(request.children, [protocols](const Node& one) {
      return scenario::is_among(one.key, protocols);
    });
  }

  // By node::rpc::Mapper.
  static bool is_read(const std::string& type, const std::string& field) {
    if (type.ends_with("_reply"))
      return scenario::is_among(field, "call term log_index success pre_vote");
    if (field.starts_with("entr") || field == "done")
      return scenario::is_among(type, "append_entries heartbeat install_snapshot");
    return field == "pre_vote" ? type == "request_vote" : field != "success";
  }

  void in_metadata(const Node& owner) {
    if (const Node* headers = owner.find("headers"))
      for (const Node& header : headers->children)
        if (!node::client::may_be_metadata(header.key))
          warn(&header, "it cannot be metadata of gRPC");
  }

  void warn(const Node* key, std::string_view why) {
    if (key != nullptr)
      found_.push_back(
          {file_, key->key_at, fmt::format("warning: '{}' is ignored: {}", key->key, why)});
  }

  const std::string& file_;
  scenario::Errors found_;
};

}  // namespace

// The file is read again, because only it has the positions. A pipe cannot be.
scenario::Errors ignored_keys_of(const scenario::NodeKind& kind) {
  std::error_code none;
  if (!kind.speaks.is_binary() || !std::filesystem::is_regular_file(kind.file, none)) return {};
  const scenario::YamlNode root =
      scenario::with_options(scenario::parse_yaml_file(kind.file).root, kind.server().chosen);
  IgnoredKeys keys(kind.file);
  if (const scenario::YamlNode* client = root.find("client")) keys.in_client(*client);
  if (const scenario::YamlNode* wire = root.find("wire")) keys.in_wire(*wire, kind.server());
  return keys.take();
}

scenario::Errors ignored_keys_of(const scenario::Scenario& scenario) {
  scenario::Errors all;
  std::set<std::string> files;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    if (files.insert(kind->file).second)
      std::ranges::move(ignored_keys_of(*kind), std::back_inserter(all));
  return all;
}

}  // namespace engine
