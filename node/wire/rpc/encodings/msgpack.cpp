// SPDX-License-Identifier: Apache-2.0
#include <utility>

#define MSGPACK_NO_BOOST
#include <cstdlib>

#include <msgpack/null_visitor.hpp>
#include <msgpack/object.hpp>
#include <msgpack/pack.hpp>
#include <msgpack/sbuffer.hpp>
#include <msgpack/unpack.hpp>

#include "node/wire/rpc/encodings/encoding.h"
#include "node/wire/rpc/encodings/tree_builder.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

// Finds the end of a value without copying it. The library calls these functions by their names.
struct MsgpackEnd : msgpack::null_visitor {
  bool start_array(std::uint32_t) { return descend(); }
  bool start_map(std::uint32_t) { return descend(); }
  bool end_array() { return --depth < decoders::kMaxNesting; }
  bool end_map() { return end_array(); }
  static void parse_error(std::size_t, std::size_t) {
    throw Undecodable("a message is not msgpack");
  }

  bool descend() {
    Budget().spend(++depth);
    return true;
  }

  std::size_t depth = 0;
};

struct MsgpackEvents : msgpack::null_visitor {
  bool visit_nil() { return add({}); }
  bool visit_boolean(bool value) { return add(Tree::of_flag(value)); }
  bool visit_positive_integer(std::uint64_t value) {
    return add(Tree::of_number(static_cast<std::int64_t>(value)));
  }
  bool visit_negative_integer(std::int64_t value) { return add(Tree::of_number(value)); }
  bool visit_float32(float value) { return add(Tree::of_real(value)); }
  bool visit_float64(double value) { return add(Tree::of_real(value)); }
  bool visit_str(const char* bytes, std::uint32_t size) {
    return add(Tree::of_text({bytes, size}));
  }
  bool visit_bin(const char* bytes, std::uint32_t size) { return visit_str(bytes, size); }
  // Its first byte is its type.
  bool visit_ext(const char* bytes, std::uint32_t size) { return visit_str(bytes + 1, size - 1); }
  bool start_array(std::uint32_t) { return open(Tree::Kind::list); }
  bool start_map(std::uint32_t) { return open(Tree::Kind::map); }
  bool start_map_key() { return is_key = true; }
  bool end_array() {
    builder.close();
    return true;
  }
  bool end_map() { return end_array(); }

  bool add(Tree value) {
    std::exchange(is_key, false) ? builder.set_key(value.shown()) : builder.add(std::move(value));
    return true;
  }
  bool open(Tree::Kind kind) {
    if (is_key) throw Undecodable("a key of msgpack is a list or a map");
    builder.open(kind);
    return true;
  }

  TreeBuilder builder;
  bool is_key = false;
};

void pack_tree(const Tree& tree, msgpack::packer<msgpack::sbuffer>& packer) {
  const auto pack_text = [&packer](const std::string& text) {
    const auto size = static_cast<std::uint32_t>(text.size());
    packer.pack_str(size).pack_str_body(text.data(), size);
  };
  const auto count = static_cast<std::uint32_t>(tree.children.size());
  if (tree.kind == Tree::Kind::null) packer.pack_nil();
  if (tree.kind == Tree::Kind::flag) tree.number != 0 ? packer.pack_true() : packer.pack_false();
  if (tree.kind == Tree::Kind::number) packer.pack_int64(tree.number);
  if (tree.is_numeral) {
    const auto whole = squall::parse_number<std::uint64_t>(tree.text);
    whole ? packer.pack_uint64(*whole)
          : packer.pack_double(std::strtod(tree.text.c_str(), nullptr));
  } else if (tree.kind == Tree::Kind::text) {
    pack_text(tree.text);
  }
  if (tree.kind == Tree::Kind::list) packer.pack_array(count);
  if (tree.kind == Tree::Kind::map) packer.pack_map(count);
  for (const Tree& child : tree.children) {
    if (tree.kind == Tree::Kind::map) pack_text(child.key);
    pack_tree(child, packer);
  }
}

class MsgpackEncoding final : public Encoding {
 public:
  std::optional<Tree> take(std::string_view& bytes) override {
    if (bytes.empty()) return std::nullopt;
    const std::size_t kept = unfinished_.size();
    if (kept > 0) decoders::append_bounded(unfinished_, bytes);
    const std::string_view all = kept > 0 ? unfinished_ : bytes;
    std::size_t end = 0;
    if (MsgpackEnd finder; !msgpack::parse(all.data(), all.size(), end, finder)) {
      if (kept == 0) decoders::append_bounded(unfinished_, bytes);
      bytes = {};
      return std::nullopt;
    }
    MsgpackEvents events;
    msgpack::parse(all.data(), end, events);
    bytes.remove_prefix(end - kept);
    unfinished_.clear();
    return events.builder.take();
  }

  bool drop_unfinished() override { return !std::exchange(unfinished_, {}).empty(); }

 private:
  std::string unfinished_;
};

}  // namespace

std::string msgpack_of(const Tree& tree) {
  msgpack::sbuffer bytes;
  msgpack::packer packer(bytes);
  pack_tree(tree, packer);
  return {bytes.data(), bytes.size()};
}

std::unique_ptr<Encoding> msgpack_encoding() {
  return std::make_unique<MsgpackEncoding>();
}

}  // namespace node::rpc
