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
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ConfirmedReplies, remarks, stated, denials, candidates)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RpcSpec, framing, prefix, length_counts, encoding, messages,
                                   call_field, id_field, ignore, mapping, schema, confirmed)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(WireSpec, port, protocol, decoder, first_byte, log_files,
                                   main_group, rpc)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ServerSpec, processes, environment, files, private_dirs, setup,
                                   setup_of_first, initiate, after_start, formed, user, driver,
                                   has_client, tells_leader, tells_terms, deduplicates, actions,
                                   recoveries, forbidden, restart_on, join, setup_to_join, start_as,
                                   left_text, here, path, wire, layout, starts, watches_dials,
                                   sync_counter, pcap, nodes_folder, aliases, has_tests,
                                   has_template)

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
  nlohmann::json all = spec;
  all["ready_timeout_us"] = spec.ready_timeout.count();
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

squall::Result<ServerSpec> decode_server_spec(std::string_view json) {
  try {
    const nlohmann::json all = nlohmann::json::parse(json);
    auto spec = all.get<ServerSpec>();
    spec.ready_timeout = std::chrono::microseconds(all.at("ready_timeout_us").get<std::int64_t>());
    return spec;
  } catch (const nlohmann::json::exception& error) {
    return squall::Error{error.what()};
  }
}

}  // namespace node
