// SPDX-License-Identifier: Apache-2.0
// Go's gob, as its package documentation specifies it. A stream is a series of counted messages.
// Each defines a type, with a negative id, or holds a value. A value with an interface in it may
// pause for the definition of the concrete type, and go on in the next message.
#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "node/wire/rpc/encodings/encoding.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

enum GobId : std::uint8_t {
  kGobBool = 1,
  kGobInt,
  kGobUint,
  kGobFloat,
  kGobBytes,
  kGobString,
  kGobComplex,
  kGobInterface,
};

struct GobType {
  // In the order of the fields of Go's wireType. The three after these have their own marshalers.
  enum Form : std::uint8_t { kArray, kSlice, kStruct, kMap, kOpaque };

  Form form = kOpaque;
  std::string name{};
  std::int64_t key = 0;
  std::int64_t element = 0;
  std::vector<std::pair<std::string, std::int64_t>> fields{};
};
using GobTypes = std::map<std::int64_t, GobType>;

struct GobIsShort {};  // the stream so far ends before the next message does

// Reads one value from the front of a stream.
class GobReader {
 public:
  GobReader(std::string_view stream, GobTypes& types) : stream_(stream), types_(types) {}

  std::size_t unread() const { return stream_.size(); }

  Tree next_value() {
    Tree value = top_value(next_type_id(false), 0);
    if (!message_.empty()) fail();
    return value;
  }

 private:
  [[noreturn]] static void fail() { throw Undecodable("a message is not gob"); }

  std::string_view bytes(std::uint64_t count) {
    if (count > message_.size()) fail();
    return std::exchange(message_, message_.substr(count)).substr(0, count);
  }

  // A small number is one byte. Otherwise that byte is the negated count of big-endian bytes.
  static std::size_t bytes_after(char first) {
    const auto byte = static_cast<unsigned char>(first);
    if (byte >= 0x80 && byte < 0xF8) fail();
    return byte < 0x80 ? 0 : 0x100U - byte;
  }

  std::uint64_t unsigned_number() {
    const char first = bytes(1).front();
    if (bytes_after(first) == 0) return static_cast<unsigned char>(first);
    return squall::big_endian(bytes(bytes_after(first)));
  }

  std::int64_t signed_number() {
    const std::uint64_t value = unsigned_number();
    return static_cast<std::int64_t>((value & 1U) != 0 ? ~(value >> 1U) : value >> 1U);
  }

  double real_number() { return std::bit_cast<double>(std::byteswap(unsigned_number())); }
  std::string_view counted_bytes() { return bytes(unsigned_number()); }

  void enter_message() {
    if (stream_.empty() || stream_.size() <= bytes_after(stream_.front())) throw GobIsShort{};
    message_ = stream_;
    const std::uint64_t size = unsigned_number();
    if (size > decoders::kMaxMessageBytes) fail();
    if (size > message_.size()) throw GobIsShort{};
    stream_ = message_.substr(size);
    message_ = message_.substr(0, size);
  }

  std::int64_t next_type_id(bool is_in_interface) {
    for (;;) {
      if (message_.empty()) enter_message();
      const std::int64_t id = signed_number();
      if (id >= 0) return id;
      if (id == INT64_MIN) fail();
      define(-id);
      if (message_.empty()) continue;
      if (!is_in_interface) fail();
      unsigned_number();  // within an outer interface, the count of the next message is inline
    }
  }

  // A struct lists the fields that are not zero, each after its distance from the one before.
  template <class Visit>
  void for_each_field(std::size_t count, const Visit& visit) {
    std::size_t next = 0;
    while (const std::uint64_t distance = unsigned_number()) {
      if (distance > count - next) fail();
      next += distance;
      visit(next - 1);
    }
  }

  // Both CommonType and fieldType are a name and an id.
  std::pair<std::string, std::int64_t> name_and_id() {
    constexpr std::size_t kMaxName = 256;
    std::pair<std::string, std::int64_t> pair;
    for_each_field(2, [&](std::size_t field) {
      if (field == 0) pair.first = counted_bytes().substr(0, kMaxName);
      if (field == 1) pair.second = signed_number();
    });
    return pair;
  }

  void define(std::int64_t id) {
    constexpr std::size_t kForms = 7;
    constexpr std::size_t kMaxTypes = 512;
    constexpr std::size_t kMaxFields = 256;
    GobType type;
    for_each_field(kForms, [&](std::size_t form) {
      type = {static_cast<GobType::Form>(std::min<std::size_t>(form, GobType::kOpaque))};
      for_each_field(3, [&](std::size_t field) {
        if (field == 0) {
          type.name = name_and_id().first;
        } else if (type.form == GobType::kStruct) {
          const std::uint64_t count = unsigned_number();
          if (count > kMaxFields - type.fields.size()) fail();
          for (std::uint64_t i = 0; i < count; ++i)
            type.fields.push_back(name_and_id());
        } else if (const std::int64_t number = signed_number(); type.form == GobType::kMap) {
          (field == 1 ? type.key : type.element) = number;
        } else if (field == 1) {
          type.element = number;
        }
      });
    });
    if (types_.size() >= kMaxTypes && !types_.contains(id)) fail();
    // A sender with a new encoder for each message defines its types again. A type that is being
    // read must not change.
    if (is_reading_value_) {
      types_.try_emplace(id, std::move(type));
    } else {
      types_[id] = std::move(type);
    }
  }

  // Anything but a struct is sent as the only field of one.
  Tree top_value(std::int64_t id, std::size_t depth) {
    is_reading_value_ = true;
    const auto type = types_.find(id);
    const bool is_struct = type != types_.end() && type->second.form == GobType::kStruct;
    if (!is_struct && unsigned_number() != 0) fail();
    Tree top = value(id, depth);
    if (is_struct) top.add(kTypeKey, Tree::of_text(type->second.name));
    return top;
  }

  Tree interface_value(std::size_t depth) {
    if (counted_bytes().empty()) return {};  // the name of the concrete type
    const std::int64_t id = next_type_id(true);
    unsigned_number();  // the size of the value
    return top_value(id, depth + 1);
  }

  Tree zero_of(std::int64_t id) const {
    if (id == kGobBool) return Tree::of_flag(false);
    if (id == kGobInt || id == kGobUint) return Tree::of_number(0);
    if (id == kGobBytes || id == kGobString) return Tree::of_text("");
    const auto type = types_.find(id);
    const bool is_slice = type != types_.end() && type->second.form == GobType::kSlice;
    return {is_slice ? Tree::Kind::list : Tree::Kind::null};
  }

  Tree struct_value(const GobType& type, std::size_t depth) {
    Tree map{Tree::Kind::map};
    for (const auto& [name, id] : type.fields) {
      budget_.spend(depth, name.size());
      map.add(name, zero_of(id));
    }
    for_each_field(type.fields.size(), [&](std::size_t field) {
      map.children[field] = value(type.fields[field].second, depth + 1);
      map.children[field].key = type.fields[field].first;
    });
    return map;
  }

  Tree value(std::int64_t id, std::size_t depth) {
    budget_.spend(depth);
    if (id == kGobBool) return Tree::of_flag(unsigned_number() != 0);
    if (id == kGobInt) return Tree::of_number(signed_number());
    if (id == kGobUint) return Tree::of_number(static_cast<std::int64_t>(unsigned_number()));
    if (id == kGobFloat) return Tree::of_real(real_number());
    if (id == kGobBytes || id == kGobString) return Tree::of_text(counted_bytes());
    if (id == kGobComplex)
      return {.kind = Tree::Kind::list,
              .children = {Tree::of_real(real_number()), Tree::of_real(real_number())}};
    if (id == kGobInterface) return interface_value(depth);
    const auto found = types_.find(id);
    if (found == types_.end()) fail();
    const GobType& type = found->second;
    if (type.form == GobType::kOpaque) return Tree::of_text(counted_bytes());
    if (type.form == GobType::kStruct) return struct_value(type, depth);
    Tree all{type.form == GobType::kMap ? Tree::Kind::map : Tree::Kind::list};
    for (std::uint64_t left = unsigned_number(); left > 0; --left) {
      const Tree key = type.form == GobType::kMap ? value(type.key, depth + 1) : Tree::of_text("");
      all.add(key.is_scalar() ? key.shown() : "", value(type.element, depth + 1));
    }
    return all;
  }

  std::string_view stream_;   // after the current message
  std::string_view message_;  // its rest
  GobTypes& types_;
  Budget budget_;
  bool is_reading_value_ = false;
};

class GobEncoding final : public Encoding {
 public:
  std::optional<Tree> take(std::string_view& bytes) override {
    if (bytes.empty()) return std::nullopt;
    const std::size_t kept = unfinished_.size();
    if (kept > 0) decoders::append_bounded(unfinished_, bytes);
    try {
      GobReader reader(kept > 0 ? unfinished_ : bytes, types_);
      Tree value = reader.next_value();
      bytes.remove_prefix(bytes.size() - std::min(reader.unread(), bytes.size()));
      unfinished_.clear();
      return value;
    } catch (const GobIsShort&) {
      if (kept == 0) decoders::append_bounded(unfinished_, bytes);
      bytes = {};
      return std::nullopt;
    }
  }

  bool drop_unfinished() override { return !std::exchange(unfinished_, {}).empty(); }

 private:
  std::string unfinished_;
  GobTypes types_;
};

}  // namespace

std::unique_ptr<Encoding> gob_encoding() {
  return std::make_unique<GobEncoding>();
}

}  // namespace node::rpc
