// SPDX-License-Identifier: Apache-2.0
// The key `client` of a kind file, and the requests that it makes of squall's operations.
// docs/reference/client.md explains the keys. The scenario reader has checked their form.
#pragma once

#include <chrono>
#include <map>

#include "node/client/escaping.h"
#include "node/protocol/client_config.h"
#include "node/protocol/node_layout.h"
#include "node/wire/rpc/encodings/protobuf.h"

namespace node::client {

struct Request {
  enum class Protocol : std::uint8_t { http, grpc, redis, line, msgpack_stream, frame, command };

  Protocol protocol{};
  std::uint16_t port = 0;
  std::string bytes{};                          // for gRPC, those of the message alone
  const rpc::Schema::Method* method = nullptr;  // of gRPC
  std::vector<std::string> command{};
  std::map<std::string, std::string> metadata{};  // of gRPC
};

// The functions throw rpc::Undecodable.
class RequestTemplates {
 public:
  explicit RequestTemplates(const Config& config);

  // The map of a request, such as "read". Null if the kind lacks it.
  const Tree* find(std::string_view name) const { return keys_.find(name); }
  // A key of the request, or else of the whole client.
  const Tree* setting(const Tree& request, std::string_view key) const;
  const rpc::Schema& schema() const { return schema_; }
  std::string host() const { return keys_.text_at("host"); }
  const NodeLayout& layout() const { return layout_; }
  std::size_t own_number() const { return self_; }  // of its node
  // Of the survey that runs it.
  std::int64_t time_scale() const { return time_scale_; }
  std::chrono::microseconds timeout() const;
  std::uint16_t port_of(const Tree& described) const;
  bool runs_commands() const;
  bool uses_msgpack() const { return keys_.text_at("encoding") == "msgpack"; }

  Request request(const Tree& described, const Values& values) const;
  // Makes each request once, so that a wrong method or field shows before any run.
  void try_all() const;

  // By `key_encoding` or `value_encoding`. Without that key, in the harmless form (scripts.h) if
  // any command embeds such a text: all requests must spell it alike.
  std::string encoded(std::string_view key, const std::string& text) const;
  std::string decoded_value(const std::string& text) const;

 private:
  bool embeds_any(std::initializer_list<std::string_view> placeholders) const;
  // Nothing if the body is sent as a text.
  std::optional<std::string> packed(const Tree& body, const Values& values) const;
  std::string http_request(const Tree& described, const Values& values, std::uint16_t port) const;

  Tree keys_;
  rpc::Schema schema_;
  NodeLayout layout_;
  std::size_t self_;
  std::int64_t time_scale_;
  bool embeds_keys_ = embeds_any({"key"});
  bool embeds_values_ = embeds_any({"value", "from", "to"});
};

// False for a header that HTTP/2 forbids, or that gRPC sets itself.
bool may_be_metadata(std::string_view header);

// Whether the server answers on a connection of its own, to the port in {reply_port}.
bool is_answered_by_call(const Tree& described);

}  // namespace node::client
