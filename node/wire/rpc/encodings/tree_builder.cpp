// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/encodings/tree_builder.h"

#include <algorithm>
#include <utility>

namespace node::rpc {
namespace {

bool is_byte(const Tree& value) {
  return value.kind == Tree::Kind::number && value.number >= INT8_MIN && value.number <= UINT8_MAX;
}

}  // namespace

std::optional<std::string> bytes_in(const Tree& list) {
  if (list.kind != Tree::Kind::list || !std::ranges::all_of(list.children, is_byte)) return {};
  std::string bytes;
  for (const Tree& one : list.children)
    bytes += static_cast<char>(one.number);
  return bytes;
}

void TreeBuilder::add(Tree value) {
  constexpr std::size_t kFewestBytes = 256;  // more than a list of nodes has
  Tree* const list = unclosed_.empty() ? nullptr : unclosed_.back();
  if (list != nullptr && list->kind == Tree::Kind::text && is_byte(value)) {
    list->text += static_cast<char>(value.number);
    return;
  }
  place(std::move(value));
  if (list == nullptr || list->children.size() != kFewestBytes) return;
  if (std::optional<std::string> bytes = bytes_in(*list)) {
    budget_.refund(kFewestBytes);
    *list = {.kind = Tree::Kind::text, .text = *std::move(bytes), .key = std::move(list->key)};
  }
}

void TreeBuilder::open(Tree::Kind kind) {
  unclosed_.push_back(&place({kind}));
}

Tree& TreeBuilder::place(Tree value) {
  budget_.spend(unclosed_.size(), next_key_.size() + value.text.size());
  if (unclosed_.empty()) return root_ = std::move(value);
  Tree& parent = *unclosed_.back();
  if (parent.kind == Tree::Kind::text) {  // these were numbers after all
    parent.kind = Tree::Kind::list;
    for (const char byte : std::exchange(parent.text, {})) {
      budget_.spend(unclosed_.size());
      parent.children.push_back(Tree::of_number(static_cast<unsigned char>(byte)));
    }
  }
  return parent.add(std::exchange(next_key_, {}), std::move(value));
}

}  // namespace node::rpc
