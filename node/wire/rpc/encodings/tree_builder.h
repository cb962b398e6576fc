// SPDX-License-Identifier: Apache-2.0
// Builds a tree from the events of a parser, within the limits of a Budget. serde and Node.js write
// bytes as a list of numbers, so a long list of them becomes one text.
#pragma once

#include "node/wire/rpc/tree.h"

namespace node::rpc {

// All functions throw Undecodable.
class TreeBuilder {
 public:
  // Of the next value in a map.
  void set_key(std::string key) { next_key_ = std::move(key); }
  void add(Tree value);
  void open(Tree::Kind kind);
  void close() { unclosed_.pop_back(); }
  Tree take() { return std::move(root_); }

 private:
  Tree& place(Tree value);

  Tree root_;
  std::vector<Tree*> unclosed_;  // each is the last child of the one before it
  std::string next_key_;
  Budget budget_;
};

// Nothing unless it is a list of numbers that fit a byte, with or without a sign.
std::optional<std::string> bytes_in(const Tree& list);

}  // namespace node::rpc
