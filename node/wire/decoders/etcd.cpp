// SPDX-License-Identifier: Apache-2.0
// etcd's transport, rafthttp. A member opens two streams to each peer, and receives messages in
// their endless responses. While a stream is down, and for a snapshot, the sender uses a POST.
#include <deque>
#include <utility>

#include "node/wire/decoders/decoder.h"
#include "node/wire/decoders/http_stream.h"
#include "node/wire/decoders/raftpb.h"
#include "proxy/wire/numbers.h"

namespace node::decoders {
namespace {

// Takes big-endian numbers and the bytes that they count from the front of a buffer.
class LengthPrefixed {
 public:
  explicit LengthPrefixed(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::uint64_t size) {
    is_short_ = is_short_ || size > rest_.size();
    if (is_short_) return {};
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }
  std::uint64_t number(std::size_t size = 8) { return squall::big_endian(take(size)); }
  bool is_short() const { return is_short_; }
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
  bool is_short_ = false;
};

class RaftHttp final : public Decoder {
 public:
  explicit RaftHttp(NodeLayout layout) : layout_(std::move(layout)) {}

  void feed(Side from, std::string_view bytes, Decoded& out) override {
    Direction& way = ways_.at(from);
    for (const HttpStream::Event& event : way.http.feed(bytes)) {
      if (event.kind == HttpStream::Event::kHead) {
        if (!event.header.empty() && !event.header.starts_with("3."))
          throw Undecodable("etcd's version " + event.header.substr(0, 20) + " is unknown");
        way.body = from == kClient ? begin_request(event.path) : begin_response(event.status);
        way.buffer.clear();
      } else if (event.kind == HttpStream::Event::kBody) {
        on_body(way, event.body, out);
      } else if (way.body == Body::one_message) {
        emit(raftpb::read_message(way.buffer, layout_), out);
      }
    }
  }

 private:
  enum class Body : std::uint8_t { other, one_message, messages, appends, snapshot, snapshot_data };
  struct Direction {
    HttpStream http;
    Body body = Body::other;
    std::string buffer{};
  };

  Body begin_request(std::string_view path) {
    constexpr std::size_t kMaxOpenRequests = 1000;
    if (responses_.size() == kMaxOpenRequests) throw Undecodable("requests get no responses");
    Body& response = responses_.emplace_back(Body::other);
    if (path == "/raft") return Body::one_message;
    if (path == "/raft/snapshot") return Body::snapshot;
    if (path.starts_with("/raft/stream/message/")) response = Body::messages;
    if (path.starts_with("/raft/stream/msgapp/")) response = Body::appends;
    if (response == Body::other && path.starts_with("/raft") && path != "/raft/probing")
      throw Undecodable("the path " + std::string(path.substr(0, 40)) + " is unknown");
    return Body::other;
  }

  // Go's server sends an error without a request if that was cut short.
  Body begin_response(unsigned status) {
    if (responses_.empty() || status < HttpStream::kFirstSuccess) return Body::other;
    const Body body = responses_.front();
    responses_.pop_front();
    return status == HttpStream::kFirstSuccess ? body : Body::other;
  }

  void on_body(Direction& way, std::string_view bytes, Decoded& out) {
    if (way.body == Body::snapshot_data) out.snapshot_term = term_;
    if (way.body == Body::other || way.body == Body::snapshot_data) return;
    append_bounded(way.buffer, bytes);
    std::string_view rest = way.buffer;
    while (!rest.empty() && way.body != Body::one_message && way.body != Body::snapshot_data) {
      LengthPrefixed frame(rest);
      std::optional<WireMessage> message =
          way.body == Body::appends ? read_append(frame) : read_whole(frame);
      if (frame.is_short()) break;
      rest = frame.rest();
      emit(std::move(message), out);
      if (way.body == Body::snapshot) way.body = Body::snapshot_data;
    }
    way.buffer.erase(0, way.buffer.size() - rest.size());
  }

  std::optional<WireMessage> read_whole(LengthPrefixed& frame) const {
    const std::string_view bytes = frame.take(frame.number());
    return frame.is_short() ? std::nullopt : raftpb::read_message(bytes, layout_);
  }

  // The format msgappv2 omits the term and the index if the entries follow the previous ones.
  std::optional<WireMessage> read_append(LengthPrefixed& frame) const {
    enum Form : std::uint8_t { kKeepAlive, kOnlyEntries, kWhole };
    const std::uint64_t form = frame.number(1);
    if (form == kKeepAlive) return std::nullopt;
    if (form == kWhole) return read_whole(frame);
    if (form != kOnlyEntries) throw Undecodable("a frame of msgappv2 has an unknown type");
    std::vector<std::string_view> entries;
    for (std::uint64_t left = frame.number(); left > 0 && !frame.is_short(); --left)
      entries.push_back(frame.take(frame.number()));
    WireMessage message{WireType::append_entries, term_, index_, term_, frame.number()};
    if (frame.is_short()) return std::nullopt;
    for (const std::string_view entry : entries)
      message.entries.push_back(raftpb::read_entry(entry, layout_));
    return message;
  }

  void emit(std::optional<WireMessage> message, Decoded& out) {
    if (!message) return;
    term_ = message->term;
    index_ = message->log_index.value_or(0) + message->entries.size();
    if (message->is_append() && message->entries.empty()) message->type = WireType::heartbeat;
    // Once for each connection is enough for the evidence.
    if (!message->sender_id.empty() && std::exchange(has_named_sender_, true))
      message->sender_id.clear();
    out.messages.push_back(*std::move(message));
  }

  static constexpr const char* kVersionHeader = "X-Server-Version";
  std::array<Direction, 2> ways_{
      {{{HttpStream::kRequests, kVersionHeader}}, {{HttpStream::kResponses, kVersionHeader}}}};
  std::deque<Body> responses_;  // to the open requests
  std::uint64_t term_ = 0;      // of the previous message
  std::uint64_t index_ = 0;     // of its last entry
  bool has_named_sender_ = false;
  NodeLayout layout_;
};

}  // namespace

std::unique_ptr<Decoder> etcd(const NodeLayout& layout) {
  return std::make_unique<RaftHttp>(layout);
}

}  // namespace node::decoders
