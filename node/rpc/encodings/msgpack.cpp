// SPDX-License-Identifier: Apache-2.0
#include <utility>

#define MSGPACK_NO_BOOST
#include <cstdlib>

#include <msgpack/null_visitor.hpp>
#include <msgpack/object.hpp>
#include <msgpack/pack.hpp>
#include <msgpack/sbuffer.hpp>
#include <msgpack/unpack.hpp>

#include "node/rpc/encodings/encoding.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

// Finds the end of a value without copying it. The library calls these functions by their names.
struct MsgpackEnd : msgpack::null_visitor {
  bool start_array(std::uint32_t) { return descend(); }
  bool start_map(std::uint32_t) { return descend(); }
  bool end_array() { return --depth < decoders::kMaxNesting; }
  bool end_map() { return end_array(); }
  bool start_array_item() { return count(); }
  bool start_map_value() { return count(); }
  static void parse_error(std::size_t, std::size_t) {
    throw Undecodable("a message is not msgpack");
  }

  bool descend() {
    budget.spend(++depth);
    return true;
  }
  bool count() {
    budget.spend(depth);
    return true;
  }

  Budget budget;
  std::size_t depth = 0;
};

Tree tree_of_packed(const msgpack::object& value) {
  const auto& via = value.via;
  switch (value.type) {
    case msgpack::type::BOOLEAN:
      return Tree::of_flag(via.boolean);
    case msgpack::type::POSITIVE_INTEGER:
      return Tree::of_number(static_cast<std::int64_t>(via.u64));
    case msgpack::type::NEGATIVE_INTEGER:
      return Tree::of_number(via.i64);
    case msgpack::type::FLOAT32:
    case msgpack::type::FLOAT64:
      return Tree::of_real(via.f64);
    case msgpack::type::STR:
      return Tree::of_text({via.str.ptr, via.str.size});
    case msgpack::type::BIN:
      return Tree::of_text({via.bin.ptr, via.bin.size});
    case msgpack::type::EXT:
      return Tree::of_text({via.ext.data(), via.ext.size});
    case msgpack::type::ARRAY: {
      Tree list{Tree::Kind::list};
      for (std::uint32_t i = 0; i < via.array.size; ++i)
        list.children.push_back(tree_of_packed(via.array.ptr[i]));
      return list;
    }
    case msgpack::type::MAP: {
      Tree map{Tree::Kind::map};
      for (std::uint32_t i = 0; i < via.map.size; ++i) {
        const Tree key = tree_of_packed(via.map.ptr[i].key);
        if (!key.is_scalar()) throw Undecodable("a key of msgpack is a list or a map");
        map.add(key.shown(), tree_of_packed(via.map.ptr[i].val));
      }
      return map;
    }
    default:
      return {};
  }
}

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
    // Only now are the sizes known to be true. The library allocates a list before it reads it.
    Tree value = tree_of_packed(msgpack::unpack(all.data(), end).get());
    bytes.remove_prefix(end - kept);
    unfinished_.clear();
    return value;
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
