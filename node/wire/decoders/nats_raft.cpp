// SPDX-License-Identifier: Apache-2.0
#include "node/wire/decoders/nats_raft.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fnmatch.h>

namespace node::decoders {
namespace {

constexpr std::size_t kPeerIdBytes = 8;
constexpr std::size_t kVoteReplyBytes = 17;
constexpr std::uint64_t kMaxPeers = 256;
constexpr std::size_t kMaxInboxes = 8192;
constexpr NatsVersion kVotesHaveTerms{2, 10, 10};  // before, a vote has the voter's previous term
enum class NatsEntry : std::uint8_t { peer_state = 2, add_peer = 3, remove_peer = 4, snapshot = 6 };

// The change of 2.12.3 was backported to 2.11.12.
bool removes_at_once(const NatsVersion& version) {
  return version >= NatsVersion{2, 12, 3} ||
         (version >= NatsVersion{2, 11, 12} && version < NatsVersion{2, 12, 0});
}

class LittleEndian {
 public:
  explicit LittleEndian(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }
  std::string_view bytes(std::size_t count) {
    if (count > rest_.size()) throw Undecodable("a Raft message of NATS is too short");
    return std::exchange(rest_, rest_.substr(count)).substr(0, count);
  }
  std::uint64_t number(std::size_t size = 8) {
    const std::string_view all = bytes(size);
    std::uint64_t value = 0;
    for (const char one : all | std::views::reverse)
      value = value << 8U | static_cast<unsigned char>(one);
    return value;
  }
  // 0 at the end.
  std::uint64_t varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const std::uint64_t byte = number(1);
      value |= (byte & 0x7FU) << shift;
      if (byte < 0x80) break;
    }
    return value;
  }

 private:
  std::string_view rest_;
};

// The quorum follows the size of the cluster, of which a young group may know only a part.
std::vector<std::string> peers_in(LittleEndian state) {
  const std::uint64_t size = state.number(4);
  std::vector<std::string> ids;
  for (std::uint64_t known = state.number(4); known > 0; --known)
    ids.emplace_back(state.bytes(kPeerIdBytes));
  ids.resize(std::max(ids.size(), std::min(size, kMaxPeers)));
  return ids;
}

// All entries of an append share one index, so they are one entry in Raft's terms. A catch-up sends
// it again as it was stored, with the term and the commit index of that time. Newer versions add
// the present term at the end.
WireMessage read_append(std::string_view payload, std::uint64_t present_term) {
  LittleEndian in(payload);
  in.bytes(kPeerIdBytes);
  WireEntry batch{in.number()};
  WireMessage message{.type = WireType::heartbeat, .commit_index = in.number()};
  message.log_term = in.number();
  message.log_index = in.number();
  const std::uint64_t count = in.number(2);
  const std::string_view entries = in.rest();
  if (count > 0) message.type = WireType::append_entries;
  for (std::uint64_t i = 0; i < count; ++i) {
    LittleEndian entry(in.bytes(in.number(4)));
    const auto type = static_cast<NatsEntry>(entry.number(1));
    if (type == NatsEntry::peer_state) message.voter_ids = peers_in(entry);
    // A snapshot without a peer state is an ordinary entry.
    if (type == NatsEntry::snapshot && count == 2 && present_term != 0)
      message.type = WireType::install_snapshot;
    if (type != NatsEntry::add_peer && type != NatsEntry::remove_peer) continue;
    const WireChange change = type == NatsEntry::add_peer ? WireChange::add : WireChange::remove;
    batch.change = batch.change == WireChange::none ? change : WireChange::unknown;
    batch.member = entry.bytes(kPeerIdBytes);
  }
  batch.digest = content_digest(entries.substr(0, entries.size() - in.rest().size()));
  message.term = in.varint();
  if (message.term == 0)
    message.term = present_term == 0 || !message.is_append() ? batch.term : present_term;
  if (message.type == WireType::append_entries) message.entries.push_back(std::move(batch));
  return message;
}

WireMessage read_vote_request(std::string_view payload) {
  LittleEndian in(payload);
  WireMessage message{WireType::request_vote, in.number()};
  message.log_term = in.number();
  message.log_index = in.number();
  message.sender_id = in.bytes(kPeerIdBytes);
  return message;
}

}  // namespace

// Forwarded proposals are no Raft, and a leader does not count the replies to $NRG.CP, which only
// pace a catch-up.
std::optional<WireMessage> NatsRaft::read(const NatsMessage& message) {
  const std::string_view topic = message.subject.substr(kNatsRaftPrefix.size());
  if (topic.starts_with("AE.") || topic.starts_with("V.")) return read_request(message);
  if (topic.starts_with("R.")) return read_reply(message);
  if (topic.starts_with("CR.")) return read_catch_up(message);
  if (topic.starts_with("P.") || topic.starts_with("RP.") || topic.starts_with("CP."))
    return std::nullopt;
  throw Undecodable("the subject " + std::string(message.subject.substr(0, 40)) + " is unknown");
}

std::optional<WireMessage> NatsRaft::read_request(const NatsMessage& message) {
  const std::string_view topic = message.subject.substr(kNatsRaftPrefix.size());
  WireMessage request =
      topic.starts_with('V') ? read_vote_request(message.payload) : read_append(message.payload, 0);
  request.group = topic.substr(topic.find('.') + 1);
  for (WireEntry& entry : request.entries)
    entry.at_once = entry.change == WireChange::remove && removes_at_once(message.version);
  // A group with its log in memory has no stable storage, and Raft promises nothing then.
  if (::fnmatch("[SC]-R[0-9]M-*", request.group.c_str(), 0) == 0) return std::nullopt;
  Inbox& inbox = open(message.reply, request.group);
  if (inbox.oldest_term == 0) inbox.oldest_term = request.term;
  if (std::exchange(inbox.newest_term, request.term) != request.term) ++inbox.unanswered_terms;
  return request;
}

std::optional<WireMessage> NatsRaft::read_catch_up(const NatsMessage& message) {
  const Inbox* follower = find(message.subject);
  if (follower == nullptr) return std::nullopt;  // it was of an earlier process
  const Inbox* leader = find(message.reply);
  WireMessage append =
      read_append(message.payload, (leader != nullptr ? leader : follower)->newest_term);
  append.group = follower->group;
  return append;
}

std::optional<WireMessage> NatsRaft::read_reply(const NatsMessage& message) {
  Inbox* const inbox = find(message.subject);
  if (inbox == nullptr) return std::nullopt;
  LittleEndian in(message.payload);
  const bool is_vote = message.payload.size() == kVoteReplyBytes;
  WireMessage reply{.type = is_vote ? WireType::request_vote_reply : WireType::append_entries_reply,
                    .term = in.number(),
                    .group = inbox->group};
  if (!is_vote) reply.log_index = in.number();
  reply.sender_id = in.bytes(kPeerIdBytes);
  reply.success = (in.number(1) & 1U) != 0;
  if (is_vote && message.version < kVotesHaveTerms) {
    // The candidate counts it for its latest term, but the voter may have meant an earlier one.
    if (inbox->unanswered_terms > 1 && reply.success == true) reply.success.reset();
    if (inbox->unanswered_terms > 0) --inbox->unanswered_terms;
    reply.term = std::max(reply.term, inbox->newest_term);
  } else if (reply.acknowledges()) {
    inbox->oldest_term = std::max(inbox->oldest_term, reply.term);
  } else if (!is_vote && !message.reply.empty()) {
    // A request for a catch-up has the term of the follower's last entry.
    reply.log_term = std::exchange(reply.term, inbox->oldest_term);
    reply.ends_log = true;
    const std::uint64_t term = inbox->newest_term;
    open(message.reply, reply.group).newest_term = term;
  }
  return reply;
}

NatsRaft::Inbox* NatsRaft::find(std::string_view subject) {
  if (const auto older = older_inboxes_.find(subject); older != older_inboxes_.end())
    inboxes_.insert(older_inboxes_.extract(older));
  const auto found = inboxes_.find(subject);
  return found == inboxes_.end() ? nullptr : &found->second;
}

NatsRaft::Inbox& NatsRaft::open(std::string_view subject, const std::string& group) {
  if (Inbox* known = find(subject); known != nullptr && known->group == group) return *known;
  if (inboxes_.size() >= kMaxInboxes) older_inboxes_ = std::exchange(inboxes_, {});
  return inboxes_[std::string(subject)] = {group};
}

}  // namespace node::decoders
