// SPDX-License-Identifier: Apache-2.0
// The bytes of protobuf do not say which message they are. gRPC does, by the method. With another
// framing it is the message that is named like the call, or else the envelope of all messages.
#include "node/wire/rpc/encodings/protobuf.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::rpc {
namespace {

std::string_view unqualified(std::string_view type) {
  return type.substr(type.rfind('.') + 1);
}

// It has a field for each of Raft's messages, or one that says which it is.
bool is_envelope(const Schema::Message& fields) {
  const auto is_part = [](const Schema::Field& field) {
    return !field.type_name.empty() && family_of(unqualified(field.type_name)) != Family::none;
  };
  const auto is_type = [](const Schema::Field& field) { return names_a_type(field.name); };
  const auto is_content = [](const Schema::Field& field) {
    return names_a_payload(field.name) || names_entries(field.name);
  };
  return std::ranges::count_if(fields, is_part) > 1 ||
         (std::ranges::any_of(fields, is_type) && std::ranges::any_of(fields, is_content));
}

class ProtobufEncoding final : public Encoding {
 public:
  ProtobufEncoding(std::shared_ptr<const Schema> schema,
                   const std::map<std::string, std::string>& types)
      : schema_(std::move(schema)), types_(types) {}

  bool delimits_value_at(std::string_view /*start*/) const override { return false; }
  std::optional<Tree> take(std::string_view& /*bytes*/) override {
    throw Undecodable("protobuf needs a framing that says where a message ends");
  }
  bool drop_unfinished() override { return false; }

  Tree read(std::string_view body, BodyOf of) override {
    const std::string& type = type_of(of);
    Tree tree = schema_->decode(type, body);
    tree.add(kTypeKey, Tree::of_text(unqualified(type)));
    return tree;
  }

 private:
  const std::string& type_of(BodyOf of) const {
    if (const Schema::Method* method = schema_->method_at(of.call))
      return of.is_reply ? method->output : method->input;
    const std::string call = fmt::format("{}{}", of.call, of.is_reply ? " reply" : "");
    for (const std::string& key : {call, std::string("*")})
      if (types_.contains(key)) return schema_->message_name(types_.at(key));
    std::vector<const std::string*> found = candidates(of);
    if (found.size() == 1) return *found.front();
    throw Undecodable(fmt::format(
        "the .proto files do not say which message {} is. Is one missing from `proto`? Otherwise "
        "name it under `wire`, as in `messages: {{\"{}\": NAME}}`",
        of.call.empty() ? "a frame" : call, of.call.empty() ? "*" : call));
  }

  std::vector<const std::string*> candidates(BodyOf of) const {
    const Family family = family_of(of.call);
    const bool is_reply = of.is_reply || names_a_reply(of.call);
    std::vector<const std::string*> found;
    for (const auto& [name, fields] : schema_->messages()) {
      if (name.starts_with(".google.protobuf.")) continue;  // Any looks like an envelope
      const std::string_view own = unqualified(name);
      const bool is_namesake = family_of(own) == family && names_a_reply(own) == is_reply;
      const bool may_be_envelope = family_of(own) == Family::none && !names_entries(own);
      if (family == Family::none ? may_be_envelope && is_envelope(fields) : is_namesake)
        found.push_back(&name);
    }
    return found;
  }

  const std::shared_ptr<const Schema> schema_;
  const std::map<std::string, std::string>& types_;
};

}  // namespace

std::unique_ptr<Encoding> protobuf_encoding(std::shared_ptr<const Schema> schema,
                                            const std::map<std::string, std::string>& types) {
  return std::make_unique<ProtobufEncoding>(std::move(schema), types);
}

}  // namespace node::rpc
