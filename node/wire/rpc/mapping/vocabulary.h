// SPDX-License-Identifier: Apache-2.0
// What the names of calls and fields mean in the Rafts that people write. Case and separators do
// not matter: PrevLogIndex, prev_log_index and preLogIdx are all the same.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/wire/rpc/mapping/field_names.h"
#include "node/wire/rpc/tree.h"

namespace node::rpc {

// A request and its reply are of one family.
enum class Family : std::uint8_t { none, vote, pre_vote, append, heartbeat, snapshot, timeout_now };

// Its letters and digits, in lower case.
std::string letters_of(std::string_view name);

// Of the name of a call or a type.
Family family_of(std::string_view name);
bool names_a_reply(std::string_view name);
bool names_a_log(std::string_view name);

// The rest take the path of a field.

std::string_view leaf_of(std::string_view path);  // its last key
bool names_a_type(std::string_view path);         // its value says which message this is
bool names_a_payload(std::string_view path);      // in an envelope, it holds the encoded message
bool names_entries(std::string_view path);
bool names_content(std::string_view path);  // of an entry
bool names_a_group(std::string_view path);
bool names_a_pre_vote(std::string_view path);
bool names_the_chosen(std::string_view path);  // in a reply: the candidate that has the vote
bool names_last_chunk(std::string_view path);
bool names_a_chunk(std::string_view path);
// It differs from one request to the next without changing their meaning, as an id or a time does.
bool names_a_detail(std::string_view path);
// In a reply to a client: a code, of which each value has a meaning of its own.
bool names_a_status(std::string_view path);
// In a reply to a client: a position, a time or an id, whose value does not decide the outcome.
bool names_a_quantity(std::string_view path);

// Whether a field, an enumerator or a call says yes, as `voteGranted` or `OK` do, or says no.
enum class YesOrNo : std::uint8_t { neither, yes, no };
YesOrNo yes_or_no_in(std::string_view name);

struct NamedValue {
  std::string path;
  const Tree* value = nullptr;
};
// The fields of a message and of the envelopes around it, outermost first. A list is one field.
std::vector<NamedValue> fields_of(const Tree& body);

// What the fields say that a request or a reply is, if its name says nothing.
Family family_of_request(const std::vector<NamedValue>& fields);
Family family_of_reply(const std::vector<NamedValue>& fields);

}  // namespace node::rpc
