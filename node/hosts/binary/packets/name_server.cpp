// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/packets/name_server.h"

#include <cctype>
#include <optional>

#include "node/protocol/protocol.h"

namespace node {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kDnsHeader = 12;
constexpr std::string_view kTypeAClassIn = "\0\1\0\1"sv;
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
    for (const char letter : query.substr(at + 1, length))
      name += static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    at += 1 + length;
  }
  const std::size_t end = at + 1 + kTypeAClassIn.size();
  if (end > query.size()) return std::nullopt;
  return DnsQuestion{name, query.substr(kDnsHeader, end - kDnsHeader)};
}

// An `ip` of 0 gives no record.
std::string dns_response(std::string_view query, const DnsQuestion& question, DnsCode code,
                         std::uint32_t ip = 0) {
  constexpr unsigned kRecursionAvailable = 0x80;
  std::string message(query.substr(0, 2));  // its id
  message += '\x85';                        // an authoritative response to a recursive query
  message += static_cast<char>(kRecursionAvailable | static_cast<unsigned>(code));
  message +=
      ip != 0 ? "\0\1\0\1\0\0\0\0"sv : "\0\1\0\0\0\0\0\0"sv;  // the sizes of the four sections
  message += question.bytes;
  if (ip == 0) return message;
  message += "\xc0\x0c";  // points to the name in the question
  message += kTypeAClassIn;
  message += "\0\0\0\0\0\4"sv;  // a TTL of 0, and the size of the address
  for (const int shift : {24, 16, 8, 0})
    message += static_cast<char>(ip >> shift & 0xff);
  return message;
}

}  // namespace

NameServer::Reply NameServer::answer(std::string_view query, const AddressBook& book) const {
  const std::optional<DnsQuestion> question = question_in(query);
  if (!question) return {};
  const Lookups lookups = book.of(asker).lookups;
  if (lookups == Lookups::hang) return {.met_broken_resolver = true};
  if (lookups == Lookups::fail)
    return {.message = dns_response(query, *question, DnsCode::server_failure),
            .met_broken_resolver = true};

  const std::string& name =
      aliases.contains(question->name) ? aliases.at(question->name) : question->name;
  const raft::NodeId node = host_from_name(name).value_or(raft::NodeId{});
  const bool exists = node == kClientHost || (node.value > 0 && node.value <= nodes);
  if (!exists) return {dns_response(query, *question, DnsCode::no_such_name)};

  const AddressBook::Entry& entry = book.of(node);
  const std::uint32_t ip = lookups == Lookups::stale ? entry.previous_ip : entry.record;
  const bool wants_ipv4 = question->bytes.ends_with(kTypeAClassIn);
  return {
      .message = dns_response(query, *question, ip == 0 ? DnsCode::no_such_name : DnsCode::no_error,
                              wants_ipv4 ? ip : 0),
      .met_broken_resolver = lookups == Lookups::stale && ip != entry.ip,
      .met_wrong_record = lookups == Lookups::work && entry.has_wrong_record};
}

}  // namespace node
