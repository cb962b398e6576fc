// SPDX-License-Identifier: Apache-2.0
#include "node/rpc/encodings/encoding.h"

namespace node::rpc {

Tree Encoding::read(std::string_view body, BodyOf /*of*/) {
  constexpr std::size_t kMaxValuesInBody = 4;
  drop_unfinished();  // of a body that was refused
  Tree all{Tree::Kind::list};
  while (std::optional<Tree> value = take(body)) {
    if (all.children.size() == kMaxValuesInBody) throw Undecodable("a body has too many values");
    all.children.push_back(*std::move(value));
  }
  if (drop_unfinished()) throw Undecodable("a body ends within a value");
  if (all.children.size() > 1) return all;
  return all.children.empty() ? Tree{} : std::move(all.children.front());
}

}  // namespace node::rpc
