// SPDX-License-Identifier: Apache-2.0
// protobuf by the user's .proto files, compiled to a FileDescriptorSet. The functions throw
// Undecodable.
#pragma once

#include <map>
#include <memory>

#include "node/wire/rpc/encodings/encoding.h"

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace node::rpc {

class Schema {
 public:
  struct Field {
    std::string name;
    std::string type_name;  // of a message or an enum
  };
  using Message = std::vector<Field>;
  struct Method {
    std::string path;  // "/package.Service/Method"
    std::string input;
    std::string output;
  };

  explicit Schema(std::string_view descriptor_set);

  // By their full names, such as ".raft.VoteRequest".
  const std::map<std::string, Message>& messages() const { return messages_; }
  // Both take a name with or without its qualifiers, and throw if it fits none or several.
  const Method& method(std::string_view name) const;
  const std::string& message_name(std::string_view name) const;
  const Method* method_at(std::string_view path) const;

  // The tree has the zeros that the encoding omits, except for messages and members of a oneof.
  // A map is the list of its entries, sorted by key.
  Tree decode(const std::string& type, std::string_view bytes) const;
  // Whether the bytes decode, and have no field that the message lacks.
  bool fits(const std::string& type, std::string_view bytes) const;
  // Turns each map that is given for a map field into the list of its entries, which encode()
  // takes. A map with only `key` and `value` is one entry already.
  Tree with_map_entries(const std::string& type, Tree value) const;
  std::string encode(const std::string& type, const Tree& value) const;

 private:
  struct Types;

  const google::protobuf::Descriptor& descriptor_of(const std::string& type) const;
  std::unique_ptr<google::protobuf::Message> parse(const std::string& type,
                                                   std::string_view bytes) const;

  std::shared_ptr<Types> types_;  // null without a file
  std::map<std::string, Message> messages_;
  std::vector<Method> methods_;
};

// `types` is the kind's `messages`. Where neither that nor gRPC names a body's type, it is guessed.
std::unique_ptr<Encoding> protobuf_encoding(std::shared_ptr<const Schema> schema,
                                            const std::map<std::string, std::string>& types);

}  // namespace node::rpc
