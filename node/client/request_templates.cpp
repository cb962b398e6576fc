// SPDX-License-Identifier: Apache-2.0
#include "node/client/request_templates.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "node/client/scripts.h"
#include "node/protocol/server_spec.h"
#include "node/wire/rpc/framings/grpc.h"
#include "proxy/wire/base64.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace node::client {
namespace {

// A text that is only the placeholder of a number becomes that number.
Tree filled_tree(Tree tree, const Values& values) {
  for (const auto& [name, value] : values) {
    if (tree.text != '{' + name + '}') continue;
    return {value.kind, value.number, value.text, tree.key};
  }
  tree.text = escaped(tree.text, values);
  for (Tree& child : tree.children) {
    child = filled_tree(std::move(child), values);
    child.key = filled(child.key, values);
  }
  return tree;
}

// JSON that is written as a text is still JSON, so that a quote in a value stays data.
Tree structured(const Tree& body) {
  if (!body.text.starts_with('{') && !body.text.starts_with('[')) return body;
  try {
    return rpc::parse_json_as_written(body.text);
  } catch (const rpc::Undecodable&) {
    return body;  // such as {value}
  }
}

// Also if it is valid only once its numbers are filled in, as {"seq": {id}} is.
bool is_json(const Tree& body) {
  const std::size_t first = body.text.find_first_not_of("{[ ");
  return !structured(body).is_scalar() ||
         (first > 0 && first < body.text.size() && body.text[first] == '"');
}

constexpr std::string_view kFormType = "application/x-www-form-urlencoded";

bool is_form(const Tree& body) {
  return !is_json(body) && body.text.find('=') < body.text.find_first_of(" {<");
}

bool is_json_string(std::string_view text) try {
  return rpc::parse_json(text).kind == Tree::Kind::text;
} catch (const rpc::Undecodable&) {
  return false;
}

std::string text_of_body(const Tree& body, const Values& values, Escape escape) {
  const Tree tree = structured(body);
  if (!tree.is_scalar()) return json_of(filled_tree(tree, values));
  if (!is_json_string(body.text)) return escaped(tree.shown(), values, escape);
  return substitute(body.text, values, [](std::string_view, const auto& named) {
    return within_quotes(named.second.shown());
  });
}

// A body such as {key}={value} may also be meant for a server that splits it at the sign, and
// decodes nothing. So it is changed as little as possible, unless its type says that it is a form.
Escape escape_of_body(const Tree& body, std::string_view type) {
  if (is_json(body)) return identity;
  const bool may_be_form = body.text.find('=') < body.text.find_first_of(" <");
  if (is_form(body) || (may_be_form && type.starts_with(kFormType))) return percent_encoded;
  return may_be_form && type.empty() ? within_form : identity;
}

std::map<std::string, std::string> metadata_of(const Tree* headers, const Values& values) {
  std::map<std::string, std::string> metadata;
  for (const Tree& header : headers != nullptr ? headers->children : std::vector<Tree>())
    if (may_be_metadata(header.key))
      metadata[squall::lower_case(header.key)] = escaped(header.shown(), values, within_line);
  return metadata;
}

std::string content_type_in(const Tree* headers) {
  for (const Tree& header : headers != nullptr ? headers->children : std::vector<Tree>())
    if (squall::lower_case(header.key) == "content-type") return squall::lower_case(header.text);
  return {};
}

}  // namespace

RequestTemplates::RequestTemplates(const Config& config)
    : keys_(rpc::parse_json_as_written(config.keys)),
      schema_(squall::from_base64(config.schema).value_or("")),
      layout_(config.layout.empty() ? NodeLayout() : decode_layout(config.layout)),
      self_(squall::parse_number<std::size_t>(config.self).value_or(0)),
      time_scale_(std::max<std::int64_t>(config.survey_time_scale, 1)) {
  if (keys_.find("port") == nullptr && !config.default_port.empty())
    keys_.add("port", rpc::parse_json(config.default_port));
}

bool RequestTemplates::embeds_any(std::initializer_list<std::string_view> placeholders) const {
  for (const Tree& described : keys_.children) {
    const Tree* words = described.find("command");
    for (const Tree& word : words != nullptr ? words->children : std::vector<Tree>()) {
      const auto is_embedded = [&word](std::string_view name) { return embeds(word.text, name); };
      if (std::ranges::any_of(placeholders, is_embedded)) return true;
    }
  }
  return false;
}

bool RequestTemplates::runs_commands() const {
  return std::ranges::any_of(
      keys_.children, [](const Tree& request) { return request.find("command") != nullptr; });
}

// The host has filled in {number}, in a pattern.
std::uint16_t RequestTemplates::port_of(const Tree& described) const {
  const Tree* port = setting(described, "port");
  if (port != nullptr && !port->children.empty())
    port = &port->children[std::min(self_ - layout_.first_number, port->children.size() - 1)];
  return port != nullptr ? squall::leading_number<std::uint16_t>(port->shown()).value_or(0) : 0;
}

const Tree* RequestTemplates::setting(const Tree& request, std::string_view key) const {
  const Tree* own = request.find(key);
  return own != nullptr ? own : keys_.find(key);
}

std::chrono::microseconds RequestTemplates::timeout() const {
  const Tree* stated = keys_.find("timeout_us");
  return std::chrono::microseconds(stated != nullptr ? stated->number : 0);
}

std::optional<std::string> RequestTemplates::packed(const Tree& body, const Values& values) const {
  if (!uses_msgpack() || structured(body).is_scalar()) return std::nullopt;
  return rpc::msgpack_of(filled_tree(structured(body), values));
}

std::string RequestTemplates::http_request(const Tree& described, const Values& values,
                                           std::uint16_t port) const {
  std::string head = escaped(described.text_at("http"), values, percent_encoded) + " HTTP/1.1\r\n";
  std::map<std::string, std::string> headers{{"Host", fmt::format("{}:{}", host(), port)}};
  headers["Connection"] = "close";
  const Tree* stated = setting(described, "headers");
  std::string content;
  if (uses_msgpack()) headers["Accept"] = "application/msgpack";
  const Tree* body = described.find("body");
  if (const auto bytes = body != nullptr ? packed(*body, values) : std::nullopt) {
    content = *bytes;
    headers["Content-Type"] = "application/msgpack";
  } else if (body != nullptr) {
    content = text_of_body(*body, values, escape_of_body(*body, content_type_in(stated)));
    headers["Content-Type"] = is_json(*body)   ? "application/json"
                              : is_form(*body) ? kFormType
                                               : "text/plain";
  }
  if (!head.starts_with("GET ") || !content.empty())
    headers["Content-Length"] = std::to_string(content.size());
  for (const Tree& header : stated != nullptr ? stated->children : std::vector<Tree>()) {
    std::erase_if(headers, [&header](const auto& usual) {
      return squall::lower_case(usual.first) == squall::lower_case(header.key);
    });
    headers[header.key] = escaped(header.shown(), values, within_line);
  }
  for (const auto& [name, value] : headers)
    head += fmt::format("{}: {}\r\n", name, value);
  return head + "\r\n" + content;
}

Request RequestTemplates::request(const Tree& described, const Values& values) const {
  using enum Request::Protocol;
  const std::uint16_t port = port_of(described);
  if (described.find("http") != nullptr) return {http, port, http_request(described, values, port)};
  if (const Tree* text = described.find("line")) {
    if (const auto bytes = packed(*text, values)) return {msgpack_stream, port, *bytes};
    return {line, port, text_of_body(*text, values, within_line) + '\n'};
  }
  if (const Tree* text = described.find("frame")) {
    const auto bytes = packed(*text, values);
    return {frame, port,
            rpc::with_length32(bytes ? *bytes : text_of_body(*text, values, identity))};
  }
  if (const Tree* words = described.find("command")) {
    std::vector<std::string> filled_words;
    for (const Tree& word : words->children)
      filled_words.push_back(filled_word(word.shown(), values));
    return {.protocol = command, .command = std::move(filled_words)};
  }
  if (const Tree* words = described.find("redis")) {
    std::string bytes = fmt::format("*{}\r\n", words->children.size());
    for (const Tree& given : words->children) {
      const std::string word = escaped(given.shown(), values);
      bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
    }
    return {redis, port, bytes};
  }
  const rpc::Schema::Method& method = schema_.method(described.text_at("grpc"));
  const Tree* body = described.find("body");
  // Before it is filled in, so that a key named "value" cannot change the form.
  const Tree form =
      body != nullptr ? schema_.with_map_entries(method.input, structured(*body)) : Tree{};
  const Tree message = filled_tree(form, values);
  return {grpc,    port, schema_.encode(method.input, message),
          &method, {},   metadata_of(setting(described, "headers"), values)};
}

void RequestTemplates::try_all() const {
  Values values;
  for (const char* name : {"key", "value", "from", "to", "member", "member_address"})
    values[name] = Tree::of_text("x");
  // The host fills in a node's own placeholders before the client sees them.
  for (const char* name : {"id", "reply_port", "member_number", "number", "nodes"})
    values[name] = Tree::of_number(1);
  for (const Tree& described : keys_.children) {
    if (described.find("grpc") == nullptr) continue;
    const Tree reply = schema_.decode(request(described, values).method->output, "");
    std::vector<std::string> paths{described.text_at("value")};
    for (const char* key : {"ok", "refused", "missing", "mismatch", "unchanged"}) {
      const Tree* condition = described.find(key);
      for (const Tree& part : condition != nullptr ? condition->children : std::vector<Tree>())
        paths.push_back(part.key);
    }
    for (const std::string& path : paths) {
      const std::string field = path.substr(0, path.find('.'));
      if (field.empty() || !std::isalpha(field.front()) || reply.find(field) != nullptr) continue;
      throw rpc::Undecodable(fmt::format("the reply to `{}` has no field '{}'. It is {}",
                                         described.key, field, json_of(reply)));
    }
  }
}

std::string RequestTemplates::encoded(std::string_view key, const std::string& text) const {
  const std::string encoding = keys_.text_at(key);
  if (encoding == "base64") return squall::base64_of(text);
  const bool is_embedded = key == "key_encoding" ? embeds_keys_ : embeds_values_;
  if (encoding != "hex") return is_embedded ? harmless_form(text) : text;
  return squall::hex_of(text);
}

// What cannot be decoded is a value that nobody wrote, and the checks must see it.
std::string RequestTemplates::decoded_value(const std::string& text) const {
  const std::string encoding = keys_.text_at("value_encoding");
  if (encoding == "base64") return squall::from_base64(text).value_or(text);
  if (encoding != "hex") return embeds_values_ ? from_harmless_form(text) : text;
  return squall::from_hex(text).value_or(text);
}

bool may_be_metadata(std::string_view header) {
  constexpr std::array kReserved{"connection", "content-length",    "content-type",
                                 "host",       "keep-alive",        "proxy-connection",
                                 "te",         "transfer-encoding", "upgrade"};
  return !header.starts_with(':') && !std::ranges::contains(kReserved, squall::lower_case(header));
}

bool is_answered_by_call(const Tree& described) {
  return json_of(described).contains("{reply_port}");
}

}  // namespace node::client
