// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>
#include <simdjson.h>

#include "node/wire/decoders/json_splitter.h"
#include "node/wire/rpc/encodings/encoding.h"
#include "node/wire/rpc/encodings/tree_builder.h"

namespace node::rpc {
namespace {

// The library's interface for events. Its own tree would have no limits.
struct JsonEvents {
  bool null() { return add({}); }
  bool boolean(bool value) { return add(Tree::of_flag(value)); }
  bool number_integer(std::int64_t value) { return add(Tree::of_number(value)); }
  bool number_unsigned(std::uint64_t value) {
    if (keeps_numerals && value > INT64_MAX) return add_numeral(std::to_string(value));
    return add(Tree::of_number(static_cast<std::int64_t>(value)));
  }
  bool number_float(double value, const std::string& text) {
    return keeps_numerals ? add_numeral(text) : add(Tree::of_real(value));
  }
  bool string(const std::string& value) { return add(Tree::of_text(value)); }
  static bool binary(const nlohmann::json::binary_t&) { return false; }
  bool start_object(std::size_t) { return open(Tree::Kind::map); }
  bool start_array(std::size_t) { return open(Tree::Kind::list); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool key(const std::string& name) {
    builder.set_key(name);
    return true;
  }
  static bool parse_error(std::size_t, const std::string&, const std::exception&) { return false; }

  bool add(Tree value) {
    builder.add(std::move(value));
    return true;
  }
  bool add_numeral(const std::string& text) {
    return add({.kind = Tree::Kind::text, .text = text, .is_numeral = true});
  }
  bool open(Tree::Kind kind) {
    builder.open(kind);
    return true;
  }
  bool close() {
    builder.close();
    return true;
  }

  bool keeps_numerals = false;
  TreeBuilder builder{};
};

Tree tree_of_json(std::string_view text, JsonEvents events) {
  if (!nlohmann::json::sax_parse(text, &events)) throw Undecodable("a message is not JSON");
  return events.builder.take();
}

Tree scalar_of(const simdjson::dom::element& value) {
  using enum simdjson::dom::element_type;
  switch (value.type()) {
    case STRING:
      return Tree::of_text(std::string_view(value));
    case INT64:
      return Tree::of_number(std::int64_t(value));
    case UINT64:
      return Tree::of_number(static_cast<std::int64_t>(std::uint64_t(value)));
    case DOUBLE:
      return Tree::of_real(double(value));
    case BOOL:
      return Tree::of_flag(bool(value));
    default:
      return {};
  }
}

void replay(const simdjson::dom::element& value, JsonEvents& events) {
  using Type = simdjson::dom::element_type;
  if (value.type() == Type::OBJECT) {
    events.open(Tree::Kind::map);
    for (const simdjson::dom::key_value_pair field : simdjson::dom::object(value)) {
      events.builder.set_key(std::string(field.key));
      replay(field.value, events);
    }
    events.close();
  } else if (value.type() == Type::ARRAY) {
    events.open(Tree::Kind::list);
    for (const simdjson::dom::element element : simdjson::dom::array(value))
      replay(element, events);
    events.close();
  } else {
    events.add(scalar_of(value));
  }
}

std::string json_string(const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain)) return '"' + text + '"';
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

class JsonEncoding final : public Encoding {
 public:
  std::optional<Tree> take(std::string_view& bytes) override {
    const std::optional<std::string> text = splitter_.take(bytes);
    return text ? std::optional(parse_json(*text)) : std::nullopt;
  }
  bool drop_unfinished() override { return std::exchange(splitter_, {}).is_within_value(); }
  bool delimits_value_at(std::string_view start) const override {
    return start.empty() || std::string_view("{[ \t\r\n").contains(start.front());
  }
  // RFC 8259 allows a body that is a scalar, such as the `true` of a granted vote.
  Tree read(std::string_view body, BodyOf of) override {
    if (!of.is_reply || delimits_value_at(body)) return Encoding::read(body, of);
    Tree fields{Tree::Kind::map};
    fields.add("result", parse_json(body));
    return fields.children.front().kind == Tree::Kind::null ? Tree{} : fields;
  }

 private:
  decoders::JsonSplitter splitter_;
};

}  // namespace

// simdjson is much faster. But it refuses a number beyond 64 bits and a byte order mark, and it
// needs many times the memory of its text.
Tree parse_json(std::string_view text) {
  constexpr std::size_t kMaxFastBytes = 8 << 20;
  simdjson::dom::parser parser;
  simdjson::dom::element root;
  if (text.size() > kMaxFastBytes ||
      parser.parse(text.data(), text.size()).get(root) != simdjson::SUCCESS)
    return tree_of_json(text, {});
  JsonEvents events;
  replay(root, events);
  return events.builder.take();
}

Tree parse_json_as_written(std::string_view text) {
  return tree_of_json(text, {.keeps_numerals = true});
}

std::string json_of(const Tree& tree) {
  if (tree.kind == Tree::Kind::null) return "null";
  if (tree.kind == Tree::Kind::flag) return tree.number != 0 ? "true" : "false";
  if (tree.kind == Tree::Kind::number) return std::to_string(tree.number);
  if (tree.kind == Tree::Kind::text) return tree.is_numeral ? tree.text : json_string(tree.text);
  const bool is_map = tree.kind == Tree::Kind::map;
  std::string text(1, is_map ? '{' : '[');
  for (const Tree& child : tree.children) {
    if (text.size() > 1) text += ',';
    if (is_map) text += json_string(child.key) + ':';
    text += json_of(child);
  }
  return text + (is_map ? '}' : ']');
}

std::unique_ptr<Encoding> json_encoding() {
  return std::make_unique<JsonEncoding>();
}

}  // namespace node::rpc
