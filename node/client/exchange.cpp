// SPDX-License-Identifier: Apache-2.0
#include "node/client/exchange.h"

#include "node/wire/decoders/http_stream.h"
#include "proxy/wire/numbers.h"
#include "raft/assert.h"

namespace node::client {
namespace {

using decoders::append_bounded, decoders::HttpStream;

// Errors are often plain texts all the same. Each ASCII character is also a number of msgpack, so a
// body that begins with one is a text.
std::optional<Tree> unpacked(const RequestTemplates& client, std::string_view bytes) try {
  constexpr unsigned char kLastAscii = 127;
  if (!client.uses_msgpack() || bytes.empty() || static_cast<unsigned char>(bytes[0]) <= kLastAscii)
    return std::nullopt;
  std::optional<Tree> body = rpc::msgpack_encoding()->take(bytes);
  return bytes.empty() ? body : std::nullopt;
} catch (const rpc::Undecodable&) {
  return std::nullopt;
}

class HttpExchange final : public Exchange {
 public:
  explicit HttpExchange(const RequestTemplates& client) : client_(client) {}

  void begin(const Request& request) override {
    http_.expect_response(!request.bytes.starts_with("HEAD "));
    Exchange::begin(request);
  }
  std::optional<Reply> on_bytes(std::string_view bytes) override { return read(http_.feed(bytes)); }
  std::optional<Reply> on_close() override {
    std::optional<Reply> reply = read(http_.close());
    if (reply) reply->is_unframed = !reply->has_body_fields();  // JSON shows its own end
    return reply;
  }

 private:
  std::optional<Reply> read(const std::vector<HttpStream::Event>& events) {
    for (const HttpStream::Event& event : events) {
      if (event.kind == HttpStream::Event::kHead) status_ = event.status;
      append_bounded(body_, event.body);
      if (event.kind != HttpStream::Event::kEnd || status_ < HttpStream::kFirstSuccess) continue;
      const bool is_good = status_ < HttpStream::kFirstRedirect;
      if (const std::optional<Tree> body = unpacked(client_, body_))
        return Reply::of_body(is_good, Tree::of_number(status_), *body);
      return Reply::of_output(is_good, Tree::of_number(status_), body_);
    }
    return std::nullopt;
  }

  const RequestTemplates& client_;
  HttpStream http_{HttpStream::kResponses, "Connection"};
  unsigned status_ = 0;
  std::string body_;
};

// RESP2. No command for one key answers with an array.
class RedisExchange final : public Exchange {
 public:
  std::optional<Reply> on_bytes(std::string_view bytes) override {
    append_bounded(read_, bytes);
    const std::size_t end = read_.find("\r\n");
    if (end == std::string::npos) return std::nullopt;
    const std::string line = read_.substr(1, end - 1);
    if (read_[0] == '+' || read_[0] == ':') return Reply(true, Tree::of_text("ok"), line);
    if (read_[0] == '-') return Reply(false, Tree::of_text("error"), line);
    const std::optional<std::int64_t> size = Tree::of_text(line).integer();
    if (size == -1) return Reply(true, Tree::of_text("nil"), "");
    if (read_[0] != '$' || !size || size < 0)
      throw rpc::Undecodable("the reply is no string, number or error of Redis");
    if (std::cmp_less(read_.size() - end - 2, *size)) return std::nullopt;
    return Reply(true, Tree::of_text("ok"), read_.substr(end + 2, static_cast<std::size_t>(*size)));
  }

 private:
  std::string read_;
};

// A line that a close cuts short could pass for a shorter value, so only JSON may end without a
// line break.
class LineExchange final : public Exchange {
 public:
  std::optional<Reply> on_bytes(std::string_view bytes) override {
    append_bounded(read_, bytes);
    std::size_t end = read_.find('\n', read_.size() - bytes.size());
    if (end == std::string::npos) return std::nullopt;
    if (end > 0 && read_[end - 1] == '\r') --end;
    return Reply(true, {}, read_.substr(0, end));
  }
  bool has_surplus() const override {
    const std::size_t end = read_.find('\n');
    return end != std::string::npos && end + 1 < read_.size();
  }
  std::optional<Reply> on_close() override {
    Reply reply(true, {}, read_);
    return reply.has_body_fields() ? std::optional(std::move(reply)) : std::nullopt;
  }

 private:
  std::string read_;
};

// A value of msgpack shows its own end.
class MsgpackExchange final : public Exchange {
 public:
  std::optional<Reply> on_bytes(std::string_view bytes) override {
    const std::optional<Tree> body = encoding_->take(bytes);
    has_surplus_ = !bytes.empty();
    return body ? std::optional(Reply::of_body(true, {}, *body)) : std::nullopt;
  }
  bool has_surplus() const override { return has_surplus_; }

 private:
  bool has_surplus_ = false;
  std::unique_ptr<rpc::Encoding> encoding_ = rpc::msgpack_encoding();
};

class FrameExchange final : public Exchange {
 public:
  explicit FrameExchange(const RequestTemplates& client) : client_(client) {}

  std::optional<Reply> on_bytes(std::string_view bytes) override {
    constexpr std::size_t kPrefixBytes = 4;
    append_bounded(read_, bytes);
    const std::size_t size = squall::big_endian(read_.substr(0, kPrefixBytes));
    if (read_.size() < kPrefixBytes + size) return std::nullopt;
    const std::string_view text = std::string_view(read_).substr(kPrefixBytes, size);
    const std::optional<Tree> body = unpacked(client_, text);
    has_surplus_ = read_.size() > kPrefixBytes + size;
    return body ? Reply::of_body(true, {}, *body) : Reply(true, {}, text);
  }
  bool has_surplus() const override { return has_surplus_; }

 private:
  bool has_surplus_ = false;
  const RequestTemplates& client_;
  std::string read_;
};

}  // namespace

std::unique_ptr<Exchange> exchange_for(Request::Protocol protocol, const RequestTemplates& client) {
  using enum Request::Protocol;
  RAFT_ASSERT(protocol != command);
  if (protocol == grpc) return grpc_exchange(client);
  if (protocol == http) return std::make_unique<HttpExchange>(client);
  if (protocol == redis) return std::make_unique<RedisExchange>();
  if (protocol == line) return std::make_unique<LineExchange>();
  if (protocol == msgpack_stream) return std::make_unique<MsgpackExchange>();
  return std::make_unique<FrameExchange>(client);
}

}  // namespace node::client
