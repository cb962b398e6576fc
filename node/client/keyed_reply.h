// SPDX-License-Identifier: Apache-2.0
// A read's value may be under its key, alone or in a map of all keys: `value: "data.{key}"`.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "node/client/reply.h"

namespace node::client {

bool has_key_in(const Tree& place);

// A reply as the paths and shapes see it, whatever the key and the rest of the store.
struct KeyedReply {
  Reply reply;                  // the key's field is named as in the path: {data: {"{key}": "a"}}
  bool has_other_keys = false;  // which are left out
};

// Whether a field has a name like those of squall's own keys: k1, squall_formed.
bool is_named_like_key(const std::string& name);

// Beside the key, each field whose path `is_entry` accepts is another key, unless the reply might
// be an error. Nothing if the path does not lead through a map.
std::optional<KeyedReply> keyed_reply(const Reply& reply, const Tree& place, const Values& values,
                                      const std::function<bool(const std::string&)>& is_entry);

// The places that a value might have, if a field of the reply is named like its key.
std::vector<Tree> places_by_key(const Reply& reply, const std::string& key);

}  // namespace node::client
