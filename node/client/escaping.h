// SPDX-License-Identifier: Apache-2.0
// Puts keys and values into the texts of a kind file so that they stay data.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "node/wire/rpc/tree.h"

namespace node::client {

using rpc::Tree;
// By the name of their placeholder. They are inserted as data, and are not searched for others.
using Values = std::map<std::string, Tree, std::less<>>;

// Replaces each placeholder that has a value with what `substitution` returns. That gets the text
// before the placeholder, and the value with its name.
using Substitution =
    std::function<std::string(std::string_view before, const Values::value_type& named)>;
std::string substitute(std::string_view text, const Values& values,
                       const Substitution& substitution);
// Replaces them with their values as they are.
std::string filled(std::string_view text, const Values& values);

// What the carrier of a text needs, such as a URL.
using Escape = std::string (*)(const std::string&);
std::string identity(const std::string& text);
std::string percent_encoded(const std::string& text);
// Encodes only the signs that mean something in a form.
std::string within_form(const std::string& text);
// Throws rpc::Undecodable for a line break.
std::string within_line(const std::string& text);
std::string within_quotes(const std::string& text);

// Escapes each value for the string of JSON or the XML that it stands in, and then for the carrier.
std::string escaped(std::string_view text, const Values& values, Escape escape = identity);
// Undoes escaped() for the part of a reply's text that begins and ends at these positions.
std::string unescaped(std::string_view text, std::size_t begin, std::size_t end);

}  // namespace node::client
