// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/message_codec.h"

#include "node/encoding/cereal_bytes.h"

// Cereal finds these functions through the namespace of their arguments.
namespace raft {

template <class Archive, class Tag>
void serialize(Archive& archive, Number<Tag>& number) {
  archive(number.value);
}

template <class Archive>
void save(Archive& archive, const Entry& entry) {
  archive(entry.term, entry.kind);
  if (entry.kind == EntryKind::noop) return;
  RAFT_ASSERT(entry.command != nullptr);
  archive(*entry.command);
}

template <class Archive>
void load(Archive& archive, Entry& entry) {
  archive(entry.term, entry.kind);
  if (entry.kind > EntryKind::configuration) archive.in().fail();
  if (entry.kind == EntryKind::noop) return;
  auto command = std::make_shared<std::string>();
  archive(*command);
  entry.command = std::move(command);
}

template <class Archive>
void serialize(Archive& archive, Configuration& configuration) {
  archive(configuration.voters, configuration.old_voters, configuration.learners);
}

template <class Archive>
void serialize(Archive& archive, RequestVote& m) {
  archive(m.term, m.last_log_index, m.last_log_term, m.pre_vote, m.transfer);
}

template <class Archive>
void serialize(Archive& archive, RequestVoteReply& m) {
  archive(m.term, m.asked_in, m.vote_granted, m.pre_vote);
}

template <class Archive>
void serialize(Archive& archive, AppendEntries& m) {
  archive(m.term, m.prev_log_index, m.prev_log_term, m.entries, m.leader_commit, m.round);
}

template <class Archive>
void serialize(Archive& archive, AppendEntriesReply& m) {
  archive(m.term, m.asked_in, m.prev_log_index, m.success, m.match_index, m.conflict_index,
          m.conflict_term, m.round);
}

template <class Archive>
void save(Archive& archive, const InstallSnapshot& m) {
  RAFT_ASSERT(m.data != nullptr);
  archive(m.term, m.last_included_index, m.last_included_term, m.configuration, m.size, m.offset,
          *m.data, m.round);
}

template <class Archive>
void load(Archive& archive, InstallSnapshot& m) {
  auto data = std::make_shared<std::string>();
  archive(m.term, m.last_included_index, m.last_included_term, m.configuration, m.size, m.offset,
          *data, m.round);
  m.data = std::move(data);
}

template <class Archive>
void serialize(Archive& archive, InstallSnapshotReply& m) {
  archive(m.term, m.asked_in, m.last_included_index, m.next_offset, m.installed, m.round);
}

template <class Archive>
void serialize(Archive& archive, TimeoutNow& m) {
  archive(m.term);
}

template <class Archive>
void serialize(Archive& archive, ReadIndex& m) {
  archive(m.term, m.read);
}

template <class Archive>
void serialize(Archive& archive, ReadIndexReply& m) {
  archive(m.term, m.asked_in, m.read, m.granted, m.index);
}

}  // namespace raft

namespace node {
namespace {

// A message as its place in the variant (1 byte) and its fields. These wrappers exist because each
// kind of message converts to raft::Message, so Cereal would find two ways to write it.
struct MessageToSave {
  const raft::Message& message;

  template <class Archive>
  void save(Archive& archive) const {
    archive(static_cast<std::uint8_t>(message.index()));
    std::visit([&archive](const auto& m) { archive(m); }, message);
  }
};

struct MessageToLoad {
  raft::Message& message;

  template <class Archive>
  void load(Archive& archive) {
    std::uint8_t tag = 0;
    archive(tag);
    load_alternative<0>(archive, tag);
  }

 private:
  template <std::size_t Index, class Archive>
  void load_alternative(Archive& archive, std::size_t tag) {
    if constexpr (Index == std::variant_size_v<raft::Message>) {
      archive.in().fail();
    } else if (tag == Index) {
      archive(message.emplace<Index>());
    } else {
      load_alternative<Index + 1>(archive, tag);
    }
  }
};

std::optional<raft::Message> load_message(ByteInput& archive, std::string_view bytes) {
  std::optional<raft::Message> message(std::in_place);
  MessageToLoad loaded{*message};
  if (!from_bytes(archive, bytes, loaded)) message.reset();
  return message;
}

// encoded_size() adds two parts: the size of an empty message of this kind, measured once, and the
// size of the entries, nodes and data that the message holds.
template <class Kind>
std::size_t empty_size() {
  static const std::size_t size = [] {
    Kind empty;
    if constexpr (std::is_same_v<Kind, raft::InstallSnapshot>)
      empty.data = std::make_shared<const std::string>();
    return encode_message(empty).size();
  }();
  return size;
}

template <class Kind>
std::size_t content_size(const Kind& /*message*/) {
  return 0;
}
std::size_t content_size(const raft::AppendEntries& message) {
  std::size_t size = 0;
  for (const raft::Entry& entry : message.entries)
    size += 9 + (entry.command ? 4 + entry.command->size() : 0);
  return size;
}
std::size_t content_size(const raft::InstallSnapshot& message) {
  const raft::Configuration& nodes = message.configuration;
  return 8 * (nodes.voters.size() + nodes.old_voters.size() + nodes.learners.size()) +
         message.data->size();
}

}  // namespace

struct MessageCodec::Archives {
  ByteOutput out;
  ByteInput in;
};

MessageCodec::MessageCodec() : archives_(std::make_unique<Archives>()) {}
MessageCodec::~MessageCodec() = default;

std::string_view MessageCodec::encode(const raft::Message& message) {
  return to_bytes(archives_->out, MessageToSave{message});
}

std::optional<raft::Message> MessageCodec::decode(std::string_view bytes) {
  return load_message(archives_->in, bytes);
}

std::string encode_message(const raft::Message& message) {
  ByteOutput archive;
  return std::string(to_bytes(archive, MessageToSave{message}));
}

std::size_t encoded_size(const raft::Message& message) {
  return std::visit(
      [](const auto& m) { return empty_size<std::decay_t<decltype(m)>>() + content_size(m); },
      message);
}

std::optional<raft::Message> decode_message(std::string_view bytes) {
  ByteInput archive;
  return load_message(archive, bytes);
}

}  // namespace node
