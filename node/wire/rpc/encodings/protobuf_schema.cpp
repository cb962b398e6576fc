// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>

#include "node/wire/rpc/encodings/protobuf.h"
#include "proxy/wire/numbers.h"

namespace node::rpc {
namespace {

namespace pb = google::protobuf;
using ProtoField = pb::FieldDescriptor;

template <class Type>
std::string name_of_type(const Type* type) {
  return type == nullptr ? "" : '.' + std::string(type->full_name());
}

// The parser refuses a string that is not UTF-8, which some servers send.
void turn_strings_into_bytes(pb::DescriptorProto& message) {
  for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
    const bool is_key = message.options().map_entry() && field.number() == 1;
    if (field.type() == pb::FieldDescriptorProto::TYPE_STRING && !is_key)
      field.set_type(pb::FieldDescriptorProto::TYPE_BYTES);
  }
  for (pb::DescriptorProto& inner : *message.mutable_nested_type())
    turn_strings_into_bytes(inner);
}

void list_messages(const pb::Descriptor& message, std::map<std::string, Schema::Message>& all) {
  Schema::Message& fields = all[name_of_type(&message)];
  for (int i = 0; i < message.field_count(); ++i) {
    const ProtoField& field = *message.field(i);
    fields.push_back({std::string(field.name()),
                      name_of_type(field.message_type()) + name_of_type(field.enum_type())});
  }
  for (int i = 0; i < message.nested_type_count(); ++i)
    list_messages(*message.nested_type(i), all);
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

Tree tree_of(const pb::Message& message, std::size_t depth, Budget& budget);

// `at` is the position in a repeated field.
Tree value_of(const pb::Message& message, const ProtoField* field, int at, std::size_t depth,
              Budget& budget) {
  const pb::Reflection& reflection = *message.GetReflection();
#define SQUALL_GET(Type)                                                   \
  (field->is_repeated() ? reflection.GetRepeated##Type(message, field, at) \
                        : reflection.Get##Type(message, field))
  switch (field->cpp_type()) {
    case ProtoField::CPPTYPE_INT32:
      return Tree::of_number(SQUALL_GET(Int32));
    case ProtoField::CPPTYPE_INT64:
      return Tree::of_number(SQUALL_GET(Int64));
    case ProtoField::CPPTYPE_UINT32:
      return Tree::of_number(SQUALL_GET(UInt32));
    case ProtoField::CPPTYPE_UINT64:
      return Tree::of_number(static_cast<std::int64_t>(SQUALL_GET(UInt64)));
    case ProtoField::CPPTYPE_DOUBLE:
      return Tree::of_real(SQUALL_GET(Double));
    case ProtoField::CPPTYPE_FLOAT:
      return Tree::of_real(SQUALL_GET(Float));
    case ProtoField::CPPTYPE_BOOL:
      return Tree::of_flag(SQUALL_GET(Bool));
    case ProtoField::CPPTYPE_STRING:
      return {.kind = Tree::Kind::text, .text = SQUALL_GET(String)};
    case ProtoField::CPPTYPE_MESSAGE:
      return tree_of(SQUALL_GET(Message), depth + 1, budget);
    case ProtoField::CPPTYPE_ENUM:
      break;
  }
  const int number = SQUALL_GET(EnumValue);
#undef SQUALL_GET
  const pb::EnumValueDescriptor* named = field->enum_type()->FindValueByNumber(number);
  if (named == nullptr) return Tree::of_number(number);
  return {.kind = Tree::Kind::text,
          .text = std::string(named->name()),
          .is_enumerator_zero = number == 0};
}

Tree tree_of(const pb::Message& message, std::size_t depth, Budget& budget) {
  const pb::Descriptor& type = *message.GetDescriptor();
  const pb::Reflection& reflection = *message.GetReflection();
  const pb::UnknownFieldSet& unknown = reflection.GetUnknownFields(message);
  for (int i = 0; i < unknown.field_count(); ++i) {
    const ProtoField* field = type.FindFieldByNumber(unknown.field(i).number());
    // proto2 puts the number of an enumerator that the file lacks there too.
    const bool is_enumerator = field != nullptr && field->enum_type() != nullptr &&
                               unknown.field(i).type() == pb::UnknownField::TYPE_VARINT;
    if (field != nullptr && !is_enumerator)
      throw Undecodable(fmt::format("the field {} of {} has another type than in the .proto file",
                                    std::string(field->name()), std::string(type.full_name())));
  }
  Tree map{Tree::Kind::map};
  for (int i = 0; i < type.field_count(); ++i) {
    const ProtoField* field = type.field(i);
    const auto take = [&](int at) {
      Tree value = value_of(message, field, at, depth, budget);
      budget.spend(depth, value.text.size());
      return value;
    };
    budget.spend(depth, field->name().size());
    const bool has_zero = field->message_type() == nullptr && field->containing_oneof() == nullptr;
    Tree value{field->is_repeated() ? Tree::Kind::list : Tree::Kind::null};
    if (!field->is_repeated() && (has_zero || reflection.HasField(message, field))) value = take(0);
    for (int at = 0; field->is_repeated() && at < reflection.FieldSize(message, field); ++at)
      value.children.push_back(take(at));
    if (field->is_map()) sort_by_key(value.children);
    map.add(field->name(), std::move(value));
  }
  return map;
}

std::int64_t integer_for(const ProtoField* field, const Tree& value) {
  if (const auto* named =
          field->enum_type() ? field->enum_type()->FindValueByName(value.text) : nullptr)
    return named->number();
  if (value.is_numeral) {
    if (const auto whole = squall::parse_number<std::uint64_t>(value.text))
      return static_cast<std::int64_t>(*whole);
    if (const Tree plain = Tree::of_real(std::strtod(value.text.c_str(), nullptr));
        plain.kind == Tree::Kind::number)
      return plain.number;
  }
  if (const auto number = value.kind == Tree::Kind::flag ? value.number : value.integer())
    return *number;
  throw Undecodable(
      fmt::format("the field {} cannot hold {}", std::string(field->name()), json_of(value)));
}

void fill_message(pb::Message& message, const Tree& value);

void set_field(pb::Message* message, const ProtoField* field, const Tree& value) {
  const pb::Reflection& reflection = *message->GetReflection();
  const auto integer = [&] { return integer_for(field, value); };
  const auto real = [&] {
    return value.is_numeral ? std::strtod(value.text.c_str(), nullptr)
                            : static_cast<double>(integer());
  };
#define SQUALL_SET(Type, to)                                       \
  (field->is_repeated() ? reflection.Add##Type(message, field, to) \
                        : reflection.Set##Type(message, field, to))
  switch (field->cpp_type()) {
    case ProtoField::CPPTYPE_INT32:
      return SQUALL_SET(Int32, static_cast<std::int32_t>(integer()));
    case ProtoField::CPPTYPE_INT64:
      return SQUALL_SET(Int64, integer());
    case ProtoField::CPPTYPE_UINT32:
      return SQUALL_SET(UInt32, static_cast<std::uint32_t>(integer()));
    case ProtoField::CPPTYPE_UINT64:
      return SQUALL_SET(UInt64, static_cast<std::uint64_t>(integer()));
    case ProtoField::CPPTYPE_DOUBLE:
      return SQUALL_SET(Double, real());
    case ProtoField::CPPTYPE_FLOAT:
      return SQUALL_SET(Float, static_cast<float>(real()));
    case ProtoField::CPPTYPE_BOOL:
      return SQUALL_SET(Bool, integer() != 0);
    case ProtoField::CPPTYPE_ENUM:
      return SQUALL_SET(EnumValue, static_cast<int>(integer()));
    case ProtoField::CPPTYPE_STRING:
      return SQUALL_SET(String, value.shown());
    case ProtoField::CPPTYPE_MESSAGE:
      break;
  }
#undef SQUALL_SET
  fill_message(field->is_repeated() ? *reflection.AddMessage(message, field)
                                    : *reflection.MutableMessage(message, field),
               value);
}

void fill_message(pb::Message& message, const Tree& value) {
  const pb::Descriptor& type = *message.GetDescriptor();
  const std::string name(type.full_name());
  if (value.kind != Tree::Kind::map && value.kind != Tree::Kind::null)
    throw Undecodable(fmt::format("the message {} needs a map of its fields", name));
  std::vector<std::string_view> names;
  names.reserve(static_cast<std::size_t>(type.field_count()));
  for (int i = 0; i < type.field_count(); ++i)
    names.emplace_back(type.field(i)->name());
  for (const Tree& given : value.children) {
    const ProtoField* field =
        type.field(static_cast<int>(only_fit(names, given.key, "field, in " + name + ',')));
    for (const Tree& one : given.kind == Tree::Kind::list ? given.children : std::vector{given})
      if (one.kind != Tree::Kind::null) set_field(&message, field, one);
  }
}

}  // namespace

struct Schema::Types {
  pb::DescriptorPool pool;
  pb::DynamicMessageFactory factory{&pool};
};

Schema::Schema(std::string_view descriptor_set) {
  if (descriptor_set.empty()) return;
#if GOOGLE_PROTOBUF_VERSION < 4022000
  pb::SetLogHandler(nullptr);  // the exceptions say what is wrong
#endif
  types_ = std::make_shared<Types>();
  pb::FileDescriptorSet set;
  if (!set.ParseFromString(std::string(descriptor_set))) throw Undecodable("the schema is damaged");
  for (pb::FileDescriptorProto& source : *set.mutable_file()) {
    for (pb::DescriptorProto& message : *source.mutable_message_type())
      turn_strings_into_bytes(message);
    const pb::FileDescriptor* file = types_->pool.BuildFile(source);
    if (file == nullptr) throw Undecodable("the schema is damaged");
    for (int i = 0; i < file->message_type_count(); ++i)
      list_messages(*file->message_type(i), messages_);
    for (int i = 0; i < file->service_count(); ++i) {
      const pb::ServiceDescriptor& service = *file->service(i);
      for (int at = 0; at < service.method_count(); ++at) {
        const pb::MethodDescriptor& one = *service.method(at);
        methods_.push_back({'/' + std::string(service.full_name()) + '/' + std::string(one.name()),
                            name_of_type(one.input_type()), name_of_type(one.output_type())});
      }
    }
  }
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

const pb::Descriptor& Schema::descriptor_of(const std::string& type) const {
  if (!messages_.contains(type)) throw Undecodable("the .proto files lack the message " + type);
  return *types_->pool.FindMessageTypeByName(type.substr(1));
}

std::unique_ptr<pb::Message> Schema::parse(const std::string& type, std::string_view bytes) const {
  const pb::Descriptor& descriptor = descriptor_of(type);
  std::unique_ptr<pb::Message> message(types_->factory.GetPrototype(&descriptor)->New());
  if (!message->ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())))
    throw Undecodable("a message is not protobuf");
  return message;
}

Tree Schema::decode(const std::string& type, std::string_view bytes) const {
  Budget budget;
  return tree_of(*parse(type, bytes), 0, budget);
}

bool Schema::fits(const std::string& type, std::string_view bytes) const try {
  decode(type, bytes);
  const std::unique_ptr<pb::Message> message = parse(type, bytes);
  return message->GetReflection()->GetUnknownFields(*message).empty();
} catch (const Undecodable&) {
  return false;
}

Tree Schema::with_map_entries(const std::string& type, Tree value) const {
  const auto is_of_entry = [](const Tree& part) {
    return part.key == "key" || part.key == "value";
  };
  for (Tree& given : value.children) {
    if (value.kind == Tree::Kind::list) {
      given = with_map_entries(type, std::move(given));
      continue;
    }
    const pb::FieldDescriptor* field = descriptor_of(type).FindFieldByName(given.key);
    if (field == nullptr || field->message_type() == nullptr) continue;
    const bool is_entry =
        !given.children.empty() && std::ranges::all_of(given.children, is_of_entry);
    if (field->is_map() && given.kind == Tree::Kind::map && !is_entry) {
      given.kind = Tree::Kind::list;
      for (Tree& one : given.children) {
        const bool is_flag = one.key == "true" || one.key == "false";
        Tree entry{Tree::Kind::map};
        entry.add("key", is_flag ? Tree::of_flag(one.key == "true") : Tree::of_text(one.key));
        entry.add("value", std::move(one));
        one = std::move(entry);
      }
    }
    given = with_map_entries(name_of_type(field->message_type()), std::move(given));
  }
  return value;
}

std::string Schema::encode(const std::string& type, const Tree& value) const {
  const std::unique_ptr<pb::Message> message = parse(type, "");
  fill_message(*message, value);
  return message->SerializePartialAsString();
}

}  // namespace node::rpc
