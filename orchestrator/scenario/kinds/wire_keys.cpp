// SPDX-License-Identifier: Apache-2.0
// The key `wire` of a server's kind. docs/reference/wire.md explains it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/wire_message.h"
#include "node/wire/rpc/formats.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_scalar.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

Value departure_value(std::string& id) {
  constexpr std::size_t kMaxIdLength = 100;
  return followed_by(text(id, kMaxIdLength), [&id](const YamlNode& node, Reading& reading) {
    std::vector<std::string_view> ids;
    for (const checks::Rule* rule : checks::all_rules())
      if (rule->permits(checks::by::kDeparture)) ids.push_back(rule->id);
    if (!id.empty() && !std::ranges::contains(ids, id))
      reading.refuse(node, "the id of a rule that squall checks on the wire",
                     did_you_mean(id, ids));
  });
}

constexpr std::size_t kMaxRpcText = 300;

Value texts_by_key(std::map<std::string, std::string>& field, const std::string& expected,
                   const std::vector<std::string_view>& keys = {}) {
  const auto read_text = [&field](const YamlNode& entry, Reading& reading) {
    if (entry.kind != YamlNode::Kind::scalar || entry.text.size() > kMaxRpcText)
      reading.refuse(entry, "a name, in quotes if it has a comma or a brace");
    field[entry.key] = entry.text;
  };
  return without_default(entries_value(expected, read_text, keys));
}

Value mapping_value(node::RpcSpec::Mapping& mapping) {
  const auto read_type = [&mapping](const YamlNode& type, Reading& reading) {
    const auto& roles = node::RpcSpec::kRoles;
    texts_by_key(mapping[type.key], "a map from fields to the server's names",
                 {roles.begin(), roles.end()})
        .read(type, reading);
    for (const YamlNode& role : type.children) {
      const bool takes_constant =
          role.key == "success" || role.key == "done" || role.key == "pre_vote";
      if (!takes_constant || role.quoted) continue;
      if (is_old_boolean(role.text)) reading.fail(role.at, advice_on_old_boolean(role.text));
      if (const std::optional<bool> flag = plain_boolean(role.text))
        mapping[type.key][role.key] = *flag ? "true" : "false";
    }
  };
  static constexpr auto kTypes = words_of(node::WireType{});
  // The last two are those of etcd's read index, which no mapping can express.
  return without_default(entries_value("a map from types of messages to their fields", read_type,
                                       {kTypes.begin(), kTypes.end() - 2}));
}

Value name_in(const auto& formats, std::string& field) {
  std::vector<std::string_view> names;
  for (const auto& format : formats)
    names.push_back(format.name);
  return without_default(word(field, names));
}

void rpc_fields(Form& f, node::RpcSpec& rpc) {
  const auto is_length = [](const std::string& one) { return one[0] == 'l' || one == "varint"; };
  f.optional("framing", name_in(node::rpc::kFramingTraits, rpc.framing));
  f.optional("prefix", list<std::string>(rpc.prefix, "words", [](std::string& one) {
               return word(one, {"length16", "length16le", "length32", "length32le", "length64",
                                 "length64le", "varint", "type8", "type16", "type16le", "type32",
                                 "type32le", "skip8", "skip16", "skip32", "skip64"});
             }));
  f.optional("length_counts", without_default(word(rpc.length_counts, {"body", "rest", "all"})));
  f.optional("encoding", name_in(node::rpc::kEncodingTraits, rpc.encoding));
  f.optional("proto", one_or_more_texts(rpc.proto));
  f.optional("messages", texts_by_key(rpc.messages, "a map from calls to messages of protobuf"));
  f.optional("call_field", text(rpc.call_field, kMaxRpcText));
  f.optional("id_field", text(rpc.id_field, kMaxRpcText));
  f.optional("mapping", mapping_value(rpc.mapping));
  f.optional("ignore", list<std::string>(rpc.ignore, "patterns",
                                         [](std::string& one) { return text(one, kMaxRpcText); }));
  f.check(rpc.prefix.empty() || std::ranges::count_if(rpc.prefix, is_length) == 1, {"prefix"},
          "'prefix' needs exactly one length");
  const auto framing = named_in(node::rpc::kFramingTraits, rpc.framing);
  const auto encoding = named_in(node::rpc::kEncodingTraits, rpc.encoding);
  f.check(rpc.framing.empty() || framing.has_prefix ||
              (rpc.prefix.empty() && rpc.length_counts.empty()),
          {"prefix", "length_counts"}, "this key needs 'framing: length_prefix'");
  f.check(!encoding.needs_schema || f.has("proto"), {"encoding"},
          rpc.encoding + " needs 'proto': the .proto files of the messages");
  f.check(rpc.encoding.empty() || encoding.values >= framing.takes, {"framing", "encoding"},
          framing.takes == node::rpc::Values::text
              ? "only JSON fits into " + rpc.framing
              : rpc.encoding + " needs a framing that says where a message ends");
}

}  // namespace

Value wire_value(ServerKind& kind) {
  return map("wire", [&kind](Form& f) {
    using Protocol = node::WireSpec::Protocol;
    node::WireSpec& wire = kind.spec.wire;
    f.required("port", port_value(wire.port, kind.spec.layout));
    rpc_fields(f, wire.rpc);
    f.optional("protocol",
               without_default(word<Protocol>(wire.protocol, {{"etcd", Protocol::etcd},
                                                              {"hashicorp", Protocol::hashicorp},
                                                              {"nats", Protocol::nats},
                                                              {"ovsdb", Protocol::ovsdb}})));
    f.optional("decoder", command_value(wire.decoder));
    f.optional("first_byte", without_default(number(wire.first_byte, 0, UINT8_MAX)));
    f.optional("log_files", list<std::string>(wire.log_files, "patterns", data_file_pattern));
    f.optional("main_group", text(wire.main_group, 200));
    f.optional("leases", flag(kind.reads_by_lease));
    f.optional("departs_from", list<std::string>(kind.departs_from, "rule ids", departure_value));
    const int decoders =
        int{f.has("protocol")} + int{f.has("decoder")} + int{wire.rpc != node::RpcSpec{}};
    f.check(decoders <= 1, {"protocol", "decoder"},
            "'wire' takes one of 'protocol', 'decoder', and the keys of a framing and an encoding");
  });
}

}  // namespace scenario
