// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/server_spec.h"

#include <algorithm>
#include <cctype>

#include <nlohmann/json.hpp>

#include "proxy/wire/base64.h"

namespace node {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Port, numbers, pattern)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(NodeLayout, first_number, hosts, is_on_loopback, ports,
                                   peer_port, client_port)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ServerProcess, name, command, command_of_first, bootstrap,
                                   ready_port, ready_text)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ServerAction, command, signal, stops, request)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ServerRecovery, setup, flags)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ForbiddenOutput, text, is_assertion, explained_by)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PlannedExit, exit_code, text)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StartAs, is_outsider, recovery, members)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ConfirmedReplies, remarks, stated, denials)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RpcSpec, framing, prefix, length_counts, encoding, messages,
                                   call_field, id_field, ignore, mapping, schema, confirmed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(WireSpec, port, protocol, decoder, first_byte, log_files,
                                   main_group, rpc)

namespace {

template <class Spec, class Visit>
void for_each_spec_field(Spec& spec, const Visit& visit) {
  visit("processes", spec.processes);
  visit("environment", spec.environment);
  visit("files", spec.files);
  visit("private_dirs", spec.private_dirs);
  visit("setup", spec.setup);
  visit("setup_of_first", spec.setup_of_first);
  visit("initiate", spec.initiate);
  visit("after_start", spec.after_start);
  visit("formed", spec.formed);
  visit("user", spec.user);
  visit("driver", spec.driver);
  visit("tells_leader", spec.tells_leader);
  visit("tells_terms", spec.tells_terms);
  visit("deduplicates", spec.deduplicates);
  visit("actions", spec.actions);
  visit("recoveries", spec.recoveries);
  visit("forbidden", spec.forbidden);
  visit("restart_on", spec.restart_on);
  visit("join", spec.join);
  visit("setup_to_join", spec.setup_to_join);
  visit("start_as", spec.start_as);
  visit("left_text", spec.left_text);
  visit("here", spec.here);
  visit("path", spec.path);
  visit("wire", spec.wire);
  visit("layout", spec.layout);
  visit("starts", spec.starts);
  visit("watches_dials", spec.watches_dials);
  visit("sync_counter", spec.sync_counter);
  visit("pcap", spec.pcap);
  visit("nodes_folder", spec.nodes_folder);
  visit("aliases", spec.aliases);
  visit("has_tests", spec.has_tests);
  visit("has_template", spec.has_template);
}

}  // namespace

bool is_assignment(std::string_view word) {
  const auto is_of_name = [](unsigned char c) {
    return std::isupper(c) != 0 || std::isdigit(c) != 0 || c == '_';
  };
  const std::size_t sign = word.find('=');
  return sign != std::string_view::npos && sign > 0 &&
         std::ranges::all_of(word.substr(0, sign), is_of_name);
}

std::string encode_layout(const NodeLayout& layout) {
  return squall::hex_of(nlohmann::json(layout).dump());
}

NodeLayout decode_layout(const std::string& digits) {
  return nlohmann::json::parse(squall::from_hex(digits).value_or("")).get<NodeLayout>();
}

std::string encode_server_spec(const ServerSpec& spec) {
  nlohmann::json all{{"ready_timeout_us", spec.ready_timeout.count()}};
  for_each_spec_field(spec, [&all](const char* key, const auto& value) { all[key] = value; });
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

squall::Result<ServerSpec> decode_server_spec(std::string_view json) {
  try {
    const nlohmann::json all = nlohmann::json::parse(json);
    ServerSpec spec;
    for_each_spec_field(spec, [&all](const char* key, auto& value) { all.at(key).get_to(value); });
    spec.ready_timeout = std::chrono::microseconds(all.at("ready_timeout_us").get<std::int64_t>());
    return spec;
  } catch (const nlohmann::json::exception& error) {
    return squall::Error{error.what()};
  }
}

}  // namespace node
