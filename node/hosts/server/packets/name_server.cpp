// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/name_server.h"

#include <array>
#include <optional>

#include <arpa/inet.h>

#include "node/protocol/protocol.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kDnsHeader = 12;
constexpr std::string_view kTypeAClassIn = "\0\1\0\1"sv;
constexpr std::string_view kTypePtrClassIn = "\0\14\0\1"sv;
enum class DnsCode : std::uint8_t { no_error = 0, server_failure = 2, no_such_name = 3 };

struct DnsQuestion {
  std::string name;
  std::string_view bytes;  // with its type and class
};

std::optional<DnsQuestion> question_in(std::string_view query) {
  std::string name;
  std::size_t at = kDnsHeader;
  while (at < query.size() && query[at] != 0) {
    const std::size_t length = static_cast<std::uint8_t>(query[at]);
    if (!name.empty()) name += '.';
    name += squall::lower_case(query.substr(at + 1, length));
    at += 1 + length;
  }
  const std::size_t end = at + 1 + kTypeAClassIn.size();
  if (end > query.size()) return std::nullopt;
  return DnsQuestion{name, query.substr(kDnsHeader, end - kDnsHeader)};
}

// `record` is the data of an answer of the type that was asked for; empty: there is none.
std::string dns_response(std::string_view query, const DnsQuestion& question, DnsCode code,
                         const std::string& record = {}) {
  constexpr unsigned kRecursionAvailable = 0x80;
  std::string message(query.substr(0, 2));  // its id
  message += '\x85';                        // an authoritative response to a recursive query
  message += static_cast<char>(kRecursionAvailable | static_cast<unsigned>(code));
  // the sizes of the four sections
  message += record.empty() ? "\0\1\0\0\0\0\0\0"sv : "\0\1\0\1\0\0\0\0"sv;
  message += question.bytes;
  if (record.empty()) return message;
  message += "\xc0\x0c";  // points to the name in the question
  message += question.bytes.substr(question.bytes.size() - kTypeAClassIn.size());
  message += "\0\0\0\0\0"sv;  // a TTL of 0, and the high byte of the record's size
  return message + static_cast<char>(record.size()) + record;
}

std::string address_record(std::uint32_t ip) {
  std::string record;
  for (const int shift : {24, 16, 8, 0})
    record += static_cast<char>(ip >> shift & 0xff);
  return record;
}

std::string name_record(std::string_view name) {
  std::string record;
  while (!name.empty()) {
    const std::string_view label = name.substr(0, name.find('.'));
    record.append(1, static_cast<char>(label.size())).append(label);
    name.remove_prefix(std::min(name.size(), label.size() + 1));
  }
  return record + '\0';
}

// "2.0.77.10.in-addr.arpa" is 10.77.0.2.
std::optional<std::uint32_t> ip_of_reverse_name(const std::string& name) {
  constexpr std::string_view kSuffix = ".in-addr.arpa";
  std::array<std::uint8_t, 4> bytes{};
  if (!name.ends_with(kSuffix) ||
      ::inet_pton(AF_INET, name.substr(0, name.size() - kSuffix.size()).c_str(), bytes.data()) != 1)
    return std::nullopt;
  return std::uint32_t{bytes[3]} << 24 | std::uint32_t{bytes[2]} << 16 |
         std::uint32_t{bytes[1]} << 8 | bytes[0];
}

// None if the name is unknown.
raft::NodeId node_named(const std::string& name, const HostNames& names) {
  if (names.aliases.contains(name))
    return host_from_name(names.aliases.at(name)).value_or(raft::NodeId{});
  if (name == node_name(kClientHost)) return kClientHost;
  const NodeLayout without_hosts{.first_number = names.layout.first_number};
  return names.layout.node_of_host(name).value_or(
      without_hosts.node_of_host(name).value_or(raft::NodeId{}));
}

}  // namespace

std::string name_in_query(std::string_view query) {
  return question_in(query).value_or(DnsQuestion{}).name;
}

NameServer::Reply NameServer::answer(std::string_view query, const AddressBook& book) const {
  const std::optional<DnsQuestion> question = question_in(query);
  if (!question) return {};
  const Lookups lookups = book.of(names.self).lookups;
  if (lookups == Lookups::hang) return {.met_broken_resolver = true};
  if (lookups == Lookups::fail)
    return {.message = dns_response(query, *question, DnsCode::server_failure),
            .met_broken_resolver = true};

  const std::optional<std::uint32_t> asked_ip = ip_of_reverse_name(question->name);
  const raft::NodeId node = asked_ip ? book.owner_of(*asked_ip) : node_named(question->name, names);
  const bool exists = node == kClientHost || (node.value > 0 && node.value <= names.nodes);
  if (!exists) return {dns_response(query, *question, DnsCode::no_such_name)};
  if (asked_ip) {
    const bool wants_name = question->bytes.ends_with(kTypePtrClassIn);
    return {dns_response(query, *question, DnsCode::no_error,
                         wants_name ? name_record(names.layout.host_of(node)) : "")};
  }

  const AddressBook::Entry& entry = book.of(node);
  const std::uint32_t ip = lookups == Lookups::stale ? entry.previous_ip : entry.record;
  const bool wants_ipv4 = question->bytes.ends_with(kTypeAClassIn);
  return {
      .message = dns_response(query, *question, ip == 0 ? DnsCode::no_such_name : DnsCode::no_error,
                              wants_ipv4 && ip != 0 ? address_record(ip) : ""),
      .met_broken_resolver = lookups == Lookups::stale && ip != entry.ip,
      .met_wrong_record = lookups == Lookups::work && entry.has_wrong_record};
}

}  // namespace node
