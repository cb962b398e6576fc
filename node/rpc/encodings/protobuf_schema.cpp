// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "node/rpc/encodings/protobuf.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

using WireForm = protozero::pbf_wire_type;

// FieldDescriptorProto.Type
enum ProtoType : std::uint8_t {
  kDouble = 1,
  kFloat,
  kInt64,
  kUint64,
  kInt32,
  kFixed64,
  kFixed32,
  kBool,
  kString,
  kGroup,
  kMessage,
  kBytes,
  kUint32,
  kEnum,
  kSfixed32,
  kSfixed64,
  kSint32,
  kSint64,
};

WireForm form_of(std::uint64_t type) {
  if (type == kString || type == kBytes || type == kMessage) return WireForm::length_delimited;
  if (type == kDouble || type == kFixed64 || type == kSfixed64) return WireForm::fixed64;
  if (type == kFloat || type == kFixed32 || type == kSfixed32) return WireForm::fixed32;
  return WireForm::varint;
}

// One occurrence of a field on the wire.
struct ProtoRecord {
  std::uint32_t number = 0;
  WireForm form{};
  std::uint64_t bits = 0;
  std::string_view bytes{};
};

template <class Visit>
void for_each_record(std::string_view bytes, const Visit& visit) try {
  protozero::pbf_reader reader(bytes.data(), bytes.size());
  while (reader.next()) {
    ProtoRecord record{reader.tag(), reader.wire_type()};
    if (record.form == WireForm::varint) record.bits = reader.get_uint64();
    if (record.form == WireForm::fixed64) record.bits = reader.get_fixed64();
    if (record.form == WireForm::fixed32) record.bits = reader.get_fixed32();
    if (record.form == WireForm::length_delimited) {
      const protozero::data_view view = reader.get_view();
      record.bytes = {view.data(), view.size()};
    }
    visit(record);
  }
} catch (const protozero::exception&) {
  throw Undecodable("a message is not protobuf");
}

std::uint64_t take_packed(WireForm form, std::string_view& bytes) {
  if (form == WireForm::varint) {
    const char* at = bytes.data();
    const std::uint64_t bits = protozero::decode_varint(&at, at + bytes.size());
    bytes.remove_prefix(static_cast<std::size_t>(at - bytes.data()));
    return bits;
  }
  const std::size_t size = form == WireForm::fixed64 ? 8 : 4;
  if (bytes.size() < size) throw protozero::end_of_buffer_exception();
  std::uint64_t bits = 0;
  for (std::size_t i = size; i-- > 0;)
    bits = bits << 8U | static_cast<unsigned char>(bytes[i]);
  bytes.remove_prefix(size);
  return bits;
}

// Each descriptor has its name in field 1, and a file has its package in field 2.
std::string text_in(std::string_view descriptor, std::uint32_t number = 1) {
  std::string text;
  for_each_record(descriptor, [&](const ProtoRecord& record) {
    if (record.number == number) text = record.bytes;
  });
  return text;
}

Schema::Field field_in(std::string_view descriptor) {
  enum : std::uint8_t { kName = 1, kNumber = 3, kLabel, kType, kTypeName, kOneofIndex = 9 };
  constexpr std::uint64_t kLabelRepeated = 3;
  Schema::Field field;
  for_each_record(descriptor, [&](const ProtoRecord& record) {
    if (record.number == kName) field.name = record.bytes;
    if (record.number == kNumber) field.number = static_cast<std::uint32_t>(record.bits);
    if (record.number == kLabel) field.is_repeated = record.bits == kLabelRepeated;
    if (record.number == kType) field.type = record.bits;
    if (record.number == kTypeName) field.type_name = record.bytes;
    if (record.number == kOneofIndex) field.is_in_oneof = true;
  });
  return field;
}

// The order of a map on the wire is undefined, and of entries with one key the last counts.
void sort_by_key(std::vector<Tree>& entries) {
  std::map<std::string, Tree> by_key;
  for (Tree& entry : entries) {
    const std::string key = entry.text_at("key");
    by_key[key] = std::move(entry);
  }
  entries.clear();
  for (auto& [key, entry] : by_key)
    entries.push_back(std::move(entry));
}

// The position of the one full name that `name` abbreviates.
std::size_t only_fit(const std::vector<std::string_view>& all, std::string_view name,
                     std::string_view noun) {
  const auto fits = [name](std::string_view full) {
    if (full == name || !full.ends_with(name)) return full == name;
    const char before = full[full.size() - name.size() - 1];
    return before == '.' || before == '/';
  };
  const auto count = std::ranges::count_if(all, fits);
  if (count == 1) return static_cast<std::size_t>(std::ranges::find_if(all, fits) - all.begin());
  throw Undecodable(fmt::format("the .proto files have {} {} '{}'. They have: {}",
                                count == 0 ? "no" : "more than one", noun, name,
                                all.empty() ? "none" : fmt::format("{}", fmt::join(all, ", "))));
}

}  // namespace

Schema::Schema(std::string_view descriptor_set) {
  for_each_record(descriptor_set, [this](const ProtoRecord& file) { add_file(file.bytes); });
}

void Schema::add_file(std::string_view bytes) {
  enum : std::uint8_t { kPackage = 2, kMessageType = 4, kEnumType, kService };
  enum : std::uint8_t { kMethod = 2, kInput = 2, kOutput };
  const std::string package = text_in(bytes, kPackage);
  const std::string scope = package.empty() ? "" : '.' + package;
  for_each_record(bytes, [&](const ProtoRecord& part) {
    if (part.number == kMessageType) add_message(scope, part.bytes, 0);
    if (part.number == kEnumType) add_enum(scope, part.bytes);
    if (part.number != kService) return;
    const std::string service = (scope + '.' + text_in(part.bytes)).substr(1);
    for_each_record(part.bytes, [&](const ProtoRecord& one) {
      if (one.number != kMethod) return;
      methods_.push_back({fmt::format("/{}/{}", service, text_in(one.bytes)),
                          text_in(one.bytes, kInput), text_in(one.bytes, kOutput)});
    });
  });
}

void Schema::add_message(const std::string& scope, std::string_view bytes, std::size_t depth) {
  enum : std::uint8_t { kField = 2, kNestedType, kEnumType, kOptions = 7 };
  constexpr std::uint32_t kIsMapEntry = 7;  // in the options
  Budget().spend(depth);
  const std::string name = scope + '.' + text_in(bytes);
  Message& fields = messages_[name];
  for_each_record(bytes, [&](const ProtoRecord& part) {
    if (part.number == kField) fields.push_back(field_in(part.bytes));
    if (part.number == kNestedType) add_message(name, part.bytes, depth + 1);
    if (part.number == kEnumType) add_enum(name, part.bytes);
    if (part.number != kOptions) return;
    for_each_record(part.bytes, [&](const ProtoRecord& option) {
      if (option.number == kIsMapEntry && option.bits != 0) map_entries_.insert(name);
    });
  });
}

void Schema::add_enum(const std::string& scope, std::string_view bytes) {
  enum : std::uint8_t { kValue = 2, kNumber = 2 };
  auto& names = enums_[scope + '.' + text_in(bytes)];
  for_each_record(bytes, [&](const ProtoRecord& value) {
    if (value.number != kValue) return;
    for_each_record(value.bytes, [&](const ProtoRecord& part) {
      if (part.number == kNumber)
        names.try_emplace(static_cast<std::int32_t>(part.bits), text_in(value.bytes));
    });
  });
}

const Schema::Method* Schema::method_at(std::string_view path) const {
  const auto found = std::ranges::find(methods_, path, &Method::path);
  return found == methods_.end() ? nullptr : &*found;
}

const Schema::Method& Schema::method(std::string_view name) const {
  std::vector<std::string_view> paths(methods_.size());
  std::ranges::transform(methods_, paths.begin(), &Method::path);
  return methods_[only_fit(paths, name, "method")];
}

const std::string& Schema::message_name(std::string_view name) const {
  std::vector<std::string_view> names;
  for (const auto& [full, fields] : messages_)
    names.push_back(full);
  return messages_.find(std::string(names[only_fit(names, name, "message")]))->first;
}

const Schema::Message& Schema::message(const std::string& type) const {
  const auto found = messages_.find(type);
  if (found == messages_.end()) throw Undecodable("the .proto files lack the message " + type);
  return found->second;
}

Tree Schema::scalar(const Field& field, std::uint64_t bits) const {
  const auto low = static_cast<std::uint32_t>(bits);
  switch (field.type) {
    case kBool:
      return Tree::of_flag(bits != 0);
    case kDouble:
      return Tree::of_real(std::bit_cast<double>(bits));
    case kFloat:
      return Tree::of_real(std::bit_cast<float>(low));
    case kSint32:
    case kSint64:
      return Tree::of_number(protozero::decode_zigzag64(bits));
    case kInt32:
    case kSfixed32:
      return Tree::of_number(static_cast<std::int32_t>(low));
    case kString:
    case kBytes:
      return Tree::of_text("");
    case kEnum:
      if (const auto names = enums_.find(field.type_name); names != enums_.end()) {
        const auto name = names->second.find(static_cast<std::int32_t>(low));
        if (name != names->second.end())
          return {.kind = Tree::Kind::text, .text = name->second, .is_enumerator_zero = low == 0};
      }
      [[fallthrough]];
    default:
      return Tree::of_number(static_cast<std::int64_t>(bits));
  }
}

Tree Schema::decode(const std::string& type, std::string_view bytes) const {
  Budget budget;
  return decode(type, bytes, 0, budget);
}

Tree Schema::decode(const std::string& type, std::string_view bytes, std::size_t depth,
                    Budget& budget) const {
  const Message& fields = message(type);
  Tree map{Tree::Kind::map};
  for (const Field& field : fields) {
    budget.spend(depth, field.name.size());
    const bool has_zero = field.type != kMessage && !field.is_in_oneof;
    const Tree zero = has_zero ? scalar(field, 0) : Tree{};
    map.add(field.name, field.is_repeated ? Tree{Tree::Kind::list} : zero);
  }
  for_each_record(bytes, [&](ProtoRecord record) {
    const auto field = std::ranges::find(fields, record.number, &Field::number);
    if (field == fields.end()) return;
    Tree& place = map.children[static_cast<std::size_t>(field - fields.begin())];
    const auto store = [&](Tree value) {
      budget.spend(depth, value.text.size());
      if (field->is_repeated) return place.children.push_back(std::move(value));
      place = std::move(value);
      place.key = field->name;
    };
    const WireForm form = form_of(field->type);
    const bool is_packed = field->is_repeated && record.form == WireForm::length_delimited;
    if (record.form != form && !is_packed)
      throw Undecodable(fmt::format("the field {} of {} has another type than in the .proto file",
                                    field->name, type.substr(1)));
    if (field->type == kMessage)
      return store(decode(field->type_name, record.bytes, depth + 1, budget));
    if (form == WireForm::length_delimited) return store(Tree::of_text(record.bytes));
    if (!is_packed) return store(scalar(*field, record.bits));
    while (!record.bytes.empty())
      store(scalar(*field, take_packed(form, record.bytes)));
  });
  for (std::size_t i = 0; i < fields.size(); ++i)
    if (map_entries_.contains(fields[i].type_name)) sort_by_key(map.children[i].children);
  return map;
}

bool Schema::fits(const std::string& type, std::string_view bytes) const try {
  bool is_known = true;
  for_each_record(bytes, [&](const ProtoRecord& record) {
    is_known = is_known && std::ranges::count(message(type), record.number, &Field::number) > 0;
  });
  decode(type, bytes);
  return is_known;
} catch (const Undecodable&) {
  return false;
}

std::uint64_t Schema::bits_of(const Field& field, const Tree& value) const {
  if (field.type == kEnum && enums_.contains(field.type_name)) {
    for (const auto& [number, name] : enums_.at(field.type_name))
      if (name == value.text) return static_cast<std::uint64_t>(number);
  }
  if (value.is_numeral) {
    const double real = std::strtod(value.text.c_str(), nullptr);
    if (field.type == kDouble) return std::bit_cast<std::uint64_t>(real);
    if (field.type == kFloat) return std::bit_cast<std::uint32_t>(static_cast<float>(real));
    if (const auto whole = squall::parse_number<std::uint64_t>(value.text)) return *whole;
    if (const Tree plain = Tree::of_real(real); plain.kind == Tree::Kind::number)
      return bits_of(field, plain);
  }
  const auto number = value.kind == Tree::Kind::flag ? value.number : value.integer();
  if (!number)
    throw Undecodable(fmt::format("the field {} cannot hold {}", field.name, json_of(value)));
  if (field.type == kDouble) return std::bit_cast<std::uint64_t>(static_cast<double>(*number));
  if (field.type == kFloat) return std::bit_cast<std::uint32_t>(static_cast<float>(*number));
  if (field.type == kSint32 || field.type == kSint64) return protozero::encode_zigzag64(*number);
  return static_cast<std::uint64_t>(*number);
}

Tree Schema::with_map_entries(const std::string& type, Tree value) const {
  const auto is_of_entry = [](const Tree& part) {
    return part.key == "key" || part.key == "value";
  };
  const Message& fields = message(type);
  for (Tree& given : value.children) {
    if (value.kind == Tree::Kind::list) {
      given = with_map_entries(type, std::move(given));
      continue;
    }
    const auto field = std::ranges::find(fields, given.key, &Field::name);
    if (field == fields.end() || field->type != kMessage) continue;
    const bool is_entry =
        !given.children.empty() && std::ranges::all_of(given.children, is_of_entry);
    if (map_entries_.contains(field->type_name) && given.kind == Tree::Kind::map && !is_entry) {
      given.kind = Tree::Kind::list;
      for (Tree& one : given.children) {
        const bool is_flag = one.key == "true" || one.key == "false";
        Tree entry{Tree::Kind::map};
        entry.add("key", is_flag ? Tree::of_flag(one.key == "true") : Tree::of_text(one.key));
        entry.add("value", std::move(one));
        one = std::move(entry);
      }
    }
    given = with_map_entries(field->type_name, std::move(given));
  }
  return value;
}

std::string Schema::encode(const std::string& type, const Tree& value) const {
  const Message& fields = message(type);
  if (value.kind != Tree::Kind::map && value.kind != Tree::Kind::null)
    throw Undecodable(fmt::format("the message {} needs a map of its fields", type.substr(1)));
  std::string bytes;
  protozero::pbf_writer writer(bytes);
  for (const Tree& given : value.children) {
    std::vector<std::string_view> names(fields.size());
    std::ranges::transform(fields, names.begin(), &Field::name);
    const Field& field = fields[only_fit(names, given.key, "field, in " + type.substr(1) + ',')];
    const WireForm form = form_of(field.type);
    for (const Tree& one : given.kind == Tree::Kind::list ? given.children : std::vector{given}) {
      if (one.kind == Tree::Kind::null) continue;
      if (form == WireForm::length_delimited)
        writer.add_string(field.number,
                          field.type == kMessage ? encode(field.type_name, one) : one.shown());
      if (form == WireForm::varint) writer.add_uint64(field.number, bits_of(field, one));
      if (form == WireForm::fixed64) writer.add_fixed64(field.number, bits_of(field, one));
      if (form == WireForm::fixed32)
        writer.add_fixed32(field.number, static_cast<std::uint32_t>(bits_of(field, one)));
    }
  }
  return bytes;
}

}  // namespace node::rpc
