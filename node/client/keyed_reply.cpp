// SPDX-License-Identifier: Apache-2.0
#include "node/client/keyed_reply.h"

#include <algorithm>
#include <utility>

#include "proxy/wire/base64.h"

namespace node::client {
namespace {

constexpr std::string_view kKeyPlaceholder = "{key}";
constexpr std::ptrdiff_t kOwnFields = 2;  // $status and $text

std::string path_in(const Tree& place) {
  return place.is_scalar() ? place.text : place.children.at(0).key;
}

Tree body_of(const Reply& reply) {
  const bool is_list = reply.text().starts_with('[');
  return {.kind = is_list ? Tree::Kind::list : Tree::Kind::map,
          .children = {reply.fields.children.begin() + kOwnFields, reply.fields.children.end()}};
}

// protobuf has a map as the list of its entries. Returns whether it is a map now.
bool make_map(Tree& tree) {
  if (tree.kind != Tree::Kind::list) return tree.kind == Tree::Kind::map;
  Tree map{.kind = Tree::Kind::map, .key = tree.key};
  for (const Tree& entry : tree.children) {
    const Tree* value = entry.find("value");
    if (entry.find("key") == nullptr || value == nullptr) return false;
    map.add(entry.text_at("key"), *value);
  }
  tree = std::move(map);
  return true;
}

void add_places(Tree tree, const std::string& path, const std::string& key,
                std::vector<Tree>& places) {
  if (!make_map(tree)) return;
  for (Tree& child : tree.children) {
    if (child.key != key) {
      const std::string inner = path + child.key + '.';
      add_places(std::move(child), inner, key, places);
      continue;
    }
    for (const char* rest : {"{key}", "{key}.value"})
      places.push_back(Tree::of_text(path + rest));
  }
}

}  // namespace

bool has_key_in(const Tree& place) {
  return path_in(place).contains(kKeyPlaceholder);
}

bool is_named_like_key(const std::string& name) {
  const std::string decoded = squall::from_base64(name).value_or("");
  const bool is_encoded = decoded.starts_with('k') || decoded.starts_with("squall_");
  const std::string& plain = is_encoded ? decoded : name;
  return plain.starts_with("squall_") || plain.find_first_of("0123456789") != plain.npos;
}

std::optional<KeyedReply> keyed_reply(const Reply& reply, const Tree& place, const Values& values,
                                      const std::function<bool(const std::string&)>& is_entry) {
  // The path is cut before the key is filled in, so a dot or a digit in that means nothing.
  const std::string path = path_in(place);
  const std::size_t begin = path.rfind('.', path.find(kKeyPlaceholder)) + 1;
  const std::string part = path.substr(begin, path.find('.', begin) - begin);
  const std::string name = filled(part, values);

  Tree body = body_of(reply);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): it points into the copy
  Tree* map = begin == 0 ? &body : const_cast<Tree*>(body.find(path.substr(0, begin - 1)));
  const bool is_text = !reply.has_body_fields() && reply.text() != "{}" && reply.text() != "[]";
  if (is_text || map == nullptr || map->kind == Tree::Kind::null) return KeyedReply{reply};
  if (!make_map(*map)) return std::nullopt;
  const auto own_fields = std::ranges::count(map->children, name, &Tree::key);
  if (own_fields > 1) return std::nullopt;  // it is a history

  const auto is_other_key = [&](const Tree& field) {
    return field.key != name && (field.key == part || is_entry(path.substr(0, begin) + field.key));
  };
  // At the top, {"error": "no leader"} could be a store with one key.
  const auto is_no_error = [&](const Tree& field) {
    return is_other_key(field) && (field.key.size() == 1 || is_named_like_key(field.key));
  };
  const bool is_store =
      begin > 0 || own_fields > 0 || std::ranges::any_of(map->children, is_no_error);
  if (!is_store && std::ranges::any_of(map->children, is_other_key)) return KeyedReply{reply};
  const std::size_t others = std::erase_if(map->children, is_other_key);
  for (Tree& field : map->children)
    if (field.key == name) field.key = part;
  return KeyedReply{Reply::of_body(reply.is_good, reply.fields.children.front(), body), others > 0};
}

std::vector<Tree> places_by_key(const Reply& reply, const std::string& key) {
  std::vector<Tree> places;
  add_places(body_of(reply), "", key, places);
  return places;
}

}  // namespace node::client
