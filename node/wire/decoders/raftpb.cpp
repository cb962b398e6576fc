// SPDX-License-Identifier: Apache-2.0
#include "node/wire/decoders/raftpb.h"

#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <protozero/pbf_reader.hpp>

namespace node::decoders::raftpb {
namespace {

// The fields of one protobuf message, by their numbers.
class Record {
 public:
  explicit Record(std::string_view bytes) try {
    protozero::pbf_reader reader(bytes.data(), bytes.size());
    while (reader.next()) {
      const std::uint32_t tag = reader.tag();
      if (tag < numbers_.size() && reader.wire_type() == protozero::pbf_wire_type::varint) {
        numbers_.at(tag) = reader.get_uint64();
      } else if (reader.wire_type() == protozero::pbf_wire_type::length_delimited) {
        const protozero::data_view view = reader.get_view();
        strings_.emplace_back(tag, std::string_view(view.data(), view.size()));
      } else {
        reader.skip();
      }
    }
  } catch (const protozero::exception&) {
    throw Undecodable("a message is not protobuf");
  }

  std::uint64_t number(std::uint32_t tag) const { return numbers_.at(tag); }
  std::vector<std::string_view> repeated(std::uint32_t tag) const {
    std::vector<std::string_view> all;
    for (const auto& [its, value] : strings_)
      if (its == tag) all.push_back(value);
    return all;
  }
  std::string_view bytes(std::uint32_t tag) const {
    const std::vector<std::string_view> all = repeated(tag);
    return all.empty() ? "" : all.front();
  }

 private:
  std::array<std::uint64_t, 16> numbers_{};
  std::vector<std::pair<std::uint32_t, std::string_view>> strings_;
};

enum MessageField : std::uint8_t {
  kType = 1,
  kFrom = 3,
  kTerm,
  kLogTerm,
  kIndex,
  kEntries,
  kCommit,
  kSnapshot,
  kReject,
  kContext = 12
};
enum EntryField : std::uint8_t { kEntryType = 1, kEntryTerm, kEntryData = 4 };
enum ChangeField : std::uint8_t { kChangeType = 2, kChangeMember, kChangeContext };
enum SnapshotField : std::uint8_t { kMetadata = 2, kMetadataIndex = 2, kMetadataTerm };

std::optional<WireType> type_of(std::uint64_t number) {
  using enum WireType;
  constexpr std::uint64_t kProposal = 2;
  constexpr std::uint64_t kTransferLeader = 13;
  static const std::map<std::uint64_t, WireType> kTypes{
      {3, append_entries},   {4, append_entries_reply},
      {5, request_vote},     {6, request_vote_reply},
      {7, install_snapshot}, {8, heartbeat},
      {9, heartbeat_reply},  {14, timeout_now},
      {15, read_index},      {16, read_index_reply},
      {17, pre_vote},        {18, pre_vote_reply}};
  if (number == kProposal || number == kTransferLeader) return std::nullopt;
  if (!kTypes.contains(number))
    throw Undecodable(fmt::format("the message type {} is unknown", number));
  return kTypes.at(number);
}

std::string read_id(std::string_view context) {
  return context.empty() ? "" : content_digest(context);
}

void read_change(const Record& change, WireEntry& entry, const NodeLayout& layout) {
  constexpr std::array kChanges{WireChange::add, WireChange::remove, WireChange::keep,
                                WireChange::keep};
  const std::uint64_t type = change.number(kChangeType);
  entry.change = type < kChanges.size() ? kChanges.at(type) : WireChange::unknown;
  entry.member = fmt::format("{:x}", change.number(kChangeMember));
  const auto member =
      nlohmann::json::parse(change.bytes(kChangeContext), nullptr, /*allow_exceptions=*/false);
  const auto urls = member.find("peerURLs");
  if (urls == member.end() || !urls->is_array() || urls->empty() || !urls->front().is_string())
    return;
  if (const auto found = layout.node_at(urls->front().get<std::string>())) entry.nodes = {*found};
}

}  // namespace

WireEntry read_entry(std::string_view bytes, const NodeLayout& layout) {
  constexpr std::uint64_t kConfChange = 1;
  const Record record(bytes);
  const std::uint64_t type = record.number(kEntryType);
  WireEntry entry{record.number(kEntryTerm), content_digest(record.bytes(kEntryData), type)};
  if (type == kConfChange) read_change(Record(record.bytes(kEntryData)), entry, layout);
  if (type > kConfChange) entry.change = WireChange::unknown;
  return entry;
}

std::optional<WireMessage> read_message(std::string_view bytes, const NodeLayout& layout) {
  using enum WireType;
  const Record record(bytes);
  const std::optional<WireType> type = type_of(record.number(kType));
  // The transport keeps a stream alive with heartbeats that have no sender.
  if (!type || (*type == heartbeat && record.number(kFrom) == 0)) return std::nullopt;
  WireMessage message{*type, record.number(kTerm)};
  if (message.is_append()) message.commit_index = record.number(kCommit);
  if (message.replicates() || message.answers_leader())
    message.sender_id = fmt::format("{:x}", record.number(kFrom));
  switch (*type) {
    case append_entries:
      for (const std::string_view entry : record.repeated(kEntries))
        message.entries.push_back(read_entry(entry, layout));
      [[fallthrough]];
    case request_vote:
    case pre_vote:
      message.log_index = record.number(kIndex);
      message.log_term = record.number(kLogTerm);
      break;
    case append_entries_reply:
      if (record.number(kReject) == 0) message.log_index = record.number(kIndex);
      [[fallthrough]];
    case request_vote_reply:
    case pre_vote_reply:
      message.success = record.number(kReject) == 0;
      break;
    case install_snapshot: {
      const Record metadata(Record(record.bytes(kSnapshot)).bytes(kMetadata));
      message.log_index = metadata.number(kMetadataIndex);
      message.log_term = metadata.number(kMetadataTerm);
      break;
    }
    case read_index_reply:
      message.log_index = record.number(kIndex);
      [[fallthrough]];
    case read_index:
      message.read = read_id(Record(record.bytes(kEntries)).bytes(kEntryData));
      break;
    default:
      message.read = read_id(record.bytes(kContext));
  }
  return message;
}

}  // namespace node::decoders::raftpb
