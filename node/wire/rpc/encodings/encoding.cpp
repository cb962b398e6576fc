// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/encodings/encoding.h"

namespace node::rpc {
namespace {

void spend_on(const Tree& value, Budget& budget) {
  budget.spend(0);
  for (const Tree& child : value.children)
    spend_on(child, budget);
}

}  // namespace

Tree Encoding::read(std::string_view body, BodyOf /*of*/) {
  constexpr std::size_t kMaxScalarsInBody = 4;  // any bytes are numbers in msgpack
  drop_unfinished();                            // of a body that was refused
  Tree all{Tree::Kind::list};
  Budget budget;
  while (std::optional<Tree> value = take(body)) {
    if (all.children.size() >= kMaxScalarsInBody && value->is_scalar())
      throw Undecodable("a body has too many values");
    if (!all.children.empty()) spend_on(*value, budget);
    all.children.push_back(*std::move(value));
  }
  if (drop_unfinished()) throw Undecodable("a body ends within a value");
  if (all.children.size() > 1) return all;
  return all.children.empty() ? Tree{} : std::move(all.children.front());
}

}  // namespace node::rpc
