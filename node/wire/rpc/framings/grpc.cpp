// SPDX-License-Identifier: Apache-2.0
// gRPC over HTTP/2 (RFC 9113). nghttp2's sessions must be one end of a connection, so an observer
// walks the frames itself, and gives nghttp2 the compressed headers.
#include "node/wire/rpc/framings/grpc.h"

#include <algorithm>
#include <map>
#include <utility>

#include <nghttp2/nghttp2.h>

#include "node/wire/rpc/framings/framing.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

constexpr std::size_t kHttp2HeadBytes = 9;

struct Http2Frame {
  std::uint32_t type = 0;
  std::uint32_t flags = 0;
  std::uint32_t stream = 0;
  std::string_view payload{};

  bool has(std::uint32_t flag) const { return (flags & flag) != 0; }

  // The data or the headers, without padding and priority.
  std::string_view content() const {
    constexpr std::size_t kPriorityBytes = 5;
    if (type == NGHTTP2_CONTINUATION) return payload;
    const bool has_priority = type == NGHTTP2_HEADERS && has(NGHTTP2_FLAG_PRIORITY);
    const bool is_padded = has(NGHTTP2_FLAG_PADDED);
    const std::size_t before = (is_padded ? 1U : 0U) + (has_priority ? kPriorityBytes : 0U);
    const std::size_t after = is_padded ? squall::big_endian(payload.substr(0, 1)) : 0;
    if (before + after > payload.size()) throw Undecodable("a frame of HTTP/2 is too short");
    return payload.substr(before, payload.size() - before - after);
  }
};

class HeaderInflater {
 public:
  HeaderInflater() {
    // The peer's settings say how large the table may get. This only permits any of them.
    constexpr std::size_t kMaxTableBytes = 1 << 20;
    nghttp2_hd_inflater* made = nullptr;
    if (nghttp2_hd_inflate_new(&made) != 0) throw std::bad_alloc();
    inflater_.reset(made);
    nghttp2_hd_inflate_change_table_size(made, kMaxTableBytes);
  }

  template <class Visit>
  void feed(std::string_view bytes, bool ends_block, const Visit& visit) {
    for (;;) {
      nghttp2_nv header{};
      int flags = 0;
      const auto used = nghttp2_hd_inflate_hd2(inflater_.get(), &header, &flags,
                                               reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                               bytes.size(), ends_block ? 1 : 0);
      if (used < 0) throw Undecodable("the headers of HTTP/2 cannot be decompressed");
      bytes.remove_prefix(static_cast<std::size_t>(used));
      const bool has_header = (flags & NGHTTP2_HD_INFLATE_EMIT) != 0;
      if (has_header)
        visit(std::string_view(reinterpret_cast<const char*>(header.name), header.namelen),
              std::string_view(reinterpret_cast<const char*>(header.value), header.valuelen));
      const bool is_final = (flags & NGHTTP2_HD_INFLATE_FINAL) != 0;
      if (is_final) nghttp2_hd_inflate_end_headers(inflater_.get());
      if (is_final || (!has_header && bytes.empty())) return;
    }
  }

 private:
  std::unique_ptr<nghttp2_hd_inflater, void (*)(nghttp2_hd_inflater*)> inflater_{
      nullptr, nghttp2_hd_inflate_del};
};

class Grpc final : public Framing {
 public:
  explicit Grpc(Encodings encodings) : encodings_(std::move(encodings)) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    std::string& buffer = buffers_.at(from);
    decoders::append_bounded(buffer, bytes);
    std::string_view rest = buffer;
    for (; from == kClient && !preface_.empty() && !rest.empty(); rest.remove_prefix(1)) {
      if (rest.front() != preface_.front()) throw Undecodable("it is not HTTP/2, which gRPC uses");
      preface_.remove_prefix(1);
    }
    while (rest.size() >= kHttp2HeadBytes) {
      const auto number_at = [&rest](std::size_t at, std::size_t length) {
        return squall::big_endian<std::uint32_t>(rest.substr(at, length));
      };
      const std::size_t size = number_at(0, 3);
      if (rest.size() < kHttp2HeadBytes + size) break;
      on_frame(from,
               {number_at(3, 1), number_at(4, 1), number_at(5, 4) & INT32_MAX,
                rest.substr(kHttp2HeadBytes, size)},
               out);
      rest.remove_prefix(kHttp2HeadBytes + size);
    }
    buffer.erase(0, buffer.size() - rest.size());
  }

 private:
  struct Stream {
    std::string path;
    std::string compression;
    std::array<std::string, 2> data;  // of an unfinished message
    bool is_cancelled = false;
  };

  void on_frame(Side from, const Http2Frame& frame, Frames& out) {
    if (frame.type == NGHTTP2_HEADERS || frame.type == NGHTTP2_CONTINUATION)
      on_headers(from, frame, out);
    const auto stream = streams_.find(frame.stream);
    if (stream == streams_.end()) return;
    if (frame.type == NGHTTP2_DATA) on_data(from, frame, stream->second, out);
    const bool is_last = (frame.type == NGHTTP2_DATA || frame.type == NGHTTP2_HEADERS) &&
                         frame.has(NGHTTP2_FLAG_END_STREAM);
    const bool is_reset = frame.type == NGHTTP2_RST_STREAM;
    // A reply may cross the client's cancellation, and its sender is bound by it all the same.
    if (from == kClient && is_reset) stream->second.is_cancelled = true;
    if (from == kServer && (is_last || is_reset)) forget(stream, out);
  }

  void on_headers(Side from, const Http2Frame& frame, Frames& out) {
    constexpr std::size_t kMaxText = 300;
    if (from == kClient && frame.type == NGHTTP2_HEADERS) {
      make_room(out);
      streams_.try_emplace(frame.stream);
    }
    const auto stream = streams_.find(frame.stream);
    inflaters_.at(from).feed(frame.content(), frame.has(NGHTTP2_FLAG_END_HEADERS),
                             [&](std::string_view name, std::string_view value) {
                               if (stream == streams_.end()) return;
                               value = value.substr(0, kMaxText);
                               if (name == ":path") stream->second.path = value;
                               if (name == "grpc-encoding") stream->second.compression = value;
                             });
  }

  void on_data(Side from, const Http2Frame& frame, Stream& stream, Frames& out) {
    std::string& data = stream.data.at(from);
    data += frame.content();
    buffered_ += frame.content().size();
    if (buffered_ > decoders::kMaxMessageBytes) throw Undecodable("a message exceeds 64 MiB");
    std::string_view rest = data;
    while (const std::optional<GrpcMessage> message = take_grpc_message(rest)) {
      Frame& one = out.emplace_back(
          Frame{.name = stream.path.substr(stream.path.rfind('/') + 1), .channel = frame.stream});
      if (message->is_compressed) {
        mark_compressed(one, stream.compression);
      } else {
        read_body(one, *encodings_.at(from), message->bytes, {stream.path, from == kServer});
      }
    }
    buffered_ -= data.size() - rest.size();
    data.erase(0, data.size() - rest.size());
  }

  void make_room(Frames& out) {
    constexpr std::size_t kMaxStreams = 10'000;
    if (streams_.size() < kMaxStreams) return;
    const auto cancelled =
        std::ranges::find_if(streams_, [](const auto& one) { return one.second.is_cancelled; });
    if (cancelled == streams_.end()) throw Undecodable("calls of gRPC get no replies");
    forget(cancelled, out);
  }

  void forget(std::map<std::uint32_t, Stream>::iterator stream, Frames& out) {
    buffered_ -= stream->second.data[kClient].size() + stream->second.data[kServer].size();
    out.push_back({.channel = stream->first, .ends_channel = true});
    streams_.erase(stream);
  }

  Encodings encodings_;
  std::string_view preface_ = NGHTTP2_CLIENT_MAGIC;  // its part that is still to come
  std::array<std::string, 2> buffers_;
  std::array<HeaderInflater, 2> inflaters_;
  std::map<std::uint32_t, Stream> streams_;
  std::size_t buffered_ = 0;  // in all streams
};

}  // namespace

std::optional<GrpcMessage> take_grpc_message(std::string_view& data) {
  constexpr std::size_t kHeadBytes = 5;
  if (data.size() < kHeadBytes) return std::nullopt;
  const std::size_t size = squall::big_endian(data.substr(1, 4));
  if (data.size() < kHeadBytes + size) return std::nullopt;
  const GrpcMessage message{data.front() != 0, data.substr(kHeadBytes, size)};
  data.remove_prefix(kHeadBytes + size);
  return message;
}

std::string with_length32(std::string_view bytes) {
  std::string framed;
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    framed += static_cast<char>(bytes.size() >> shift & 0xFFU);
  return framed.append(bytes);
}

std::unique_ptr<Framing> grpc_framing(Encodings encodings) {
  return std::make_unique<Grpc>(std::move(encodings));
}

}  // namespace node::rpc
