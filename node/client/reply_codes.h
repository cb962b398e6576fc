// SPDX-License-Identifier: Apache-2.0
// The numbers in a reply that may be codes, so that another one may mean another outcome.
//
//   {result: 1}, "OK 1", "E1"             1, 1 and E1
//   {term: 1}, "term 1", "took 3 ms"      none: their names say that they measure something
//   "stored on n1 at 10.0.0.1:80"         none: a name and an address
//
// A number that differed in each of three replies is a counter, whatever its name: see probe.h.
#pragma once

#include <string>
#include <vector>

#include "node/client/reply.h"

namespace node::client {

struct ReplyCode {
  std::string name;  // the path of its field, and in a text the word before it
  std::string word;
};

// The key of `leaf` is its path.
std::vector<ReplyCode> codes_in(const Tree& leaf);
// Whether the field has this word, as its number or in its text.
bool has_code(const Tree& leaf, std::string_view word);

// Whether the name says that its number counts the nodes that took part.
bool names_a_count_of_nodes(std::string_view path);

}  // namespace node::client
