// SPDX-License-Identifier: Apache-2.0
// A unary call of gRPC. A connection carries one at a time, so closing it cancels just that one.
// A call is sent again only if the server has said that it did not process it.
#include <fmt/format.h>
#include <nghttp2/nghttp2.h>

#include "node/client/exchange.h"
#include "node/wire/rpc/framings/grpc.h"

namespace node::client {
namespace {

constexpr std::array<std::string_view, 17> kGrpcCodes{
    "OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
    "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
    "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
    "DATA_LOSS", "UNAUTHENTICATED"};

std::string_view text_of_bytes(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

class GrpcExchange final : public Exchange {
 public:
  explicit GrpcExchange(const RequestTemplates& client) : client_(client) {
    nghttp2_session_callbacks* callbacks = nullptr;
    if (nghttp2_session_callbacks_new(&callbacks) != 0) throw std::bad_alloc();
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_stream_close);
    const int failed = nghttp2_session_client_new(&session_, callbacks, &call_);
    nghttp2_session_callbacks_del(callbacks);
    if (failed != 0) throw std::bad_alloc();
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
  }
  ~GrpcExchange() override { nghttp2_session_del(session_); }
  GrpcExchange(const GrpcExchange&) = delete;
  GrpcExchange& operator=(const GrpcExchange&) = delete;

  void begin(const Request& request) override {
    call_ = {request.method, '\0' + rpc::with_length32(request.bytes)};
    std::vector<std::pair<std::string, std::string>> texts{
        {":method", "POST"},
        {":scheme", "http"},
        {":path", request.method->path},
        {":authority", fmt::format("{}:{}", client_.host(), request.port)},
        {"content-type", "application/grpc"},
        {"te", "trailers"}};
    texts.append_range(request.metadata);
    std::vector<nghttp2_nv> headers;
    headers.reserve(texts.size());
    for (auto& [name, value] : texts)
      headers.push_back({reinterpret_cast<std::uint8_t*>(name.data()),
                         reinterpret_cast<std::uint8_t*>(value.data()), name.size(), value.size(),
                         NGHTTP2_NV_FLAG_NONE});
    const nghttp2_data_provider body{{}, provide};
    if (nghttp2_submit_request(session_, nullptr, headers.data(), headers.size(), &body, nullptr) <
        0)
      throw rpc::Undecodable("the connection takes no more calls");
  }

  std::string take_output() override {
    std::string all;
    const std::uint8_t* part = nullptr;
    for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &part)) > 0;)
      all += text_of_bytes(part, static_cast<std::size_t>(size));
    return all;
  }

  std::optional<Reply> on_bytes(std::string_view bytes) override {
    const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
    if (nghttp2_session_mem_recv(session_, data, bytes.size()) < 0 || bytes.starts_with("HTTP/1."))
      throw rpc::Undecodable("the port does not speak gRPC without TLS");
    if (!call_.is_over) return std::nullopt;
    const GrpcCall call = std::exchange(call_, {});
    // RFC 9113, 8.7. nghttp2 gives this code to a stream beyond the last one of a GOAWAY, too.
    if (call.is_refused) throw Unsent("the server did not process the call");
    if (!call.code || *call.code >= kGrpcCodes.size())
      throw rpc::Undecodable("the call ended without a status");
    const Tree status = Tree::of_text(kGrpcCodes.at(*call.code));
    if (*call.code != 0) return Reply(false, status, call.error);
    std::string_view rest = call.received;
    const std::optional<rpc::GrpcMessage> message = rpc::take_grpc_message(rest);
    if (!message || message->is_compressed)
      throw rpc::Undecodable("the reply is missing or compressed");
    return Reply::of_body(true, status,
                          client_.schema().decode(call.method->output, message->bytes));
  }

  bool is_reusable() const override { return nghttp2_session_check_request_allowed(session_) != 0; }

 private:
  struct GrpcCall {
    const rpc::Schema::Method* method = nullptr;
    std::string unsent{};
    std::string received{};
    std::optional<std::size_t> code{};
    std::string error{};
    bool is_over = false;
    bool is_refused = false;
  };

  static ssize_t provide(nghttp2_session*, std::int32_t, std::uint8_t* buffer, std::size_t room,
                         std::uint32_t* flags, nghttp2_data_source*, void* call) {
    std::string& unsent = static_cast<GrpcCall*>(call)->unsent;
    const std::size_t size = unsent.copy(reinterpret_cast<char*>(buffer), room);
    unsent.erase(0, size);
    if (unsent.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t, void* its_call) {
    GrpcCall& call = *static_cast<GrpcCall*>(its_call);
    const std::string_view text = text_of_bytes(value, value_size);
    if (text_of_bytes(name, name_size) == "grpc-message") call.error = rpc::percent_decoded(text);
    if (text_of_bytes(name, name_size) == "grpc-status")
      call.code = static_cast<std::size_t>(Tree::of_text(text).integer().value_or(-1));
    return 0;
  }

  static int on_data(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes,
                     std::size_t size, void* call) {
    std::string& received = static_cast<GrpcCall*>(call)->received;
    if (received.size() > decoders::kMaxMessageBytes) return NGHTTP2_ERR_CALLBACK_FAILURE;
    received += text_of_bytes(bytes, size);
    return 0;
  }

  static int on_stream_close(nghttp2_session*, std::int32_t, std::uint32_t error, void* call) {
    static_cast<GrpcCall*>(call)->is_refused = error == NGHTTP2_REFUSED_STREAM;
    static_cast<GrpcCall*>(call)->is_over = true;
    return 0;
  }

  const RequestTemplates& client_;
  GrpcCall call_;
  nghttp2_session* session_ = nullptr;
};

}  // namespace

std::unique_ptr<Exchange> grpc_exchange(const RequestTemplates& client) {
  return std::make_unique<GrpcExchange>(client);
}

}  // namespace node::client
