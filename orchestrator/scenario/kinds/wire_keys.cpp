// SPDX-License-Identifier: Apache-2.0
// The key `wire` of a server's kind. docs/reference/wire.md explains it.
#include "orchestrator/policy/shared_rules.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

Value departure_value(std::string& id) {
  constexpr std::size_t kMaxIdLength = 100;
  Value value = text(id, kMaxIdLength);
  value.read = [&id, read = value.read](const YamlNode& node, Reading& reading) {
    read(node, reading);
    std::vector<std::string_view> ids;
    for (const checks::Rule* rule : checks::all_rules())
      if (rule->permits(checks::by::kDeparture)) ids.push_back(rule->id);
    if (!id.empty() && std::ranges::count(ids, id) == 0)
      reading.refuse(node, "the id of a rule that squall checks on the wire",
                     did_you_mean(id, ids));
  };
  return value;
}

Value without_default(Value value) {
  value.write = [] { return std::nullopt; };
  return value;
}

}  // namespace

Value wire_value(ServerKind& kind) {
  return map("wire", [&kind](Form& f) {
    using Protocol = node::WireSpec::Protocol;
    node::WireSpec& wire = kind.spec.wire;
    f.required("port", number(wire.port, 1, UINT16_MAX));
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
    f.check(f.has("protocol") != f.has("decoder"), {"protocol", "decoder"},
            "'wire' needs either 'protocol' or 'decoder'");
  });
}

}  // namespace scenario
