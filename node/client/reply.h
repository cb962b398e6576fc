// SPDX-License-Identifier: Apache-2.0
// A server's reply to a client, and the conditions and paths of a kind file that read it.
#pragma once

#include "node/client/request_templates.h"

namespace node::client {

// The fields of a reply, beside those of its body.
inline constexpr std::string_view kStatusKey = "$status";
inline constexpr std::string_view kTextKey = "$text";

struct Reply {
  // A body in JSON adds its fields.
  Reply(bool has_good_status, Tree status, std::string_view text);
  // For a text that may end with a line break, which is then left out.
  static Reply of_output(bool has_good_status, Tree status, std::string_view text);
  // For a body in another encoding. Its text is that of a scalar, or else JSON.
  static Reply of_body(bool has_good_status, Tree status, const Tree& body);

  std::string status() const { return fields.text_at(kStatusKey); }
  std::string text() const { return fields.text_at(kTextKey); }
  bool has_body_fields() const { return fields.children.size() > 2; }
  bool says_not_found() const { return status() == "404" || status() == "NOT_FOUND"; }
  // Its status and the start of its text, for a log.
  std::string quoted() const;

  bool is_good = false;  // by its status alone
  Tree fields{Tree::Kind::map};
  bool had_line_break = false;
  bool names_own_lead = false;  // it names its sender as the leader
  bool is_unframed = false;     // only the close ended it, so a dying server may have cut it short
};

// A condition is a map of which all must hold, or a list of such maps. Returns the map that holds.
const Tree* holding(const Tree* condition, const Reply& reply);

// The place of a value that is the whole body, as a JSON string. A kind file has no word for it.
inline constexpr std::string_view kJsonString = "$json";

// `place` is a path, or a map from a path to a pattern whose star is the value. The value is empty
// if the reply lacks that field. Nothing if the field has another form.
std::optional<std::string> value_at(const Tree& place, const Reply& reply);

// Whether a field such as `leader_id` names the node with this number.
bool names_as_leader(const Reply& reply, std::uint64_t number, const NodeLayout& layout);

// The fields of `status_ok`.
Tree status_in(const Tree& described, const Reply& reply, const NodeLayout& layout = {});

}  // namespace node::client
