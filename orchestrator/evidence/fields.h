// SPDX-License-Identifier: Apache-2.0
// Reads the fields of a JSON object by name and type. A field that is missing or has another type
// reads as 0 or empty, and the first error is kept: callers read all fields, then ask result()
// once.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "orchestrator/json/json_record.h"
#include "proxy/wire/result.h"
#include "raft/types.h"

namespace evidence {

class Fields {
 public:
  explicit Fields(json::JsonValue object) : object_(object), error_(own_error_) {}
  Fields(const Fields&) = delete;
  Fields& operator=(const Fields&) = delete;

  // The first error of this object and of those nested in it.
  squall::Result<void> result() const;
  void fail(std::string error);

  bool has(std::string_view name) const { return !object_.field(name).is_null(); }
  // A missing field is not null.
  bool is_null(std::string_view name) const { return object_.field(name) && !has(name); }
  std::uint64_t number(std::string_view name);
  std::int64_t integer(std::string_view name);
  double real(std::string_view name);
  bool flag(std::string_view name);
  std::string text(std::string_view name);
  // Valid until the record parses its next line.
  std::string_view view(std::string_view name);
  std::uint64_t digest(std::string_view name);
  raft::NodeId node(std::string_view name);          // null is an error
  raft::NodeId node_or_null(std::string_view name);  // null is NodeId{}
  std::vector<raft::NodeId> nodes(std::string_view name);
  std::vector<std::string> texts(std::string_view name);
  json::JsonValue array(std::string_view name);
  json::JsonValue object(std::string_view name);
  // The fields of an object inside this one.
  Fields nested(std::string_view name) { return Fields(object(name), error_); }

  raft::Index index(std::string_view name) { return {number(name)}; }
  raft::Term term(std::string_view name) { return {number(name)}; }
  std::uint32_t small(std::string_view name);  // below 2^32
  raft::Time time(std::string_view name) { return raft::Time{integer(name)}; }

  // The functions below exist so that PlainFields and this class can serve the same decoders.
  void skip_text(std::string_view) {}
  void skip_number(std::string_view) {}
  // Calls read(the fields of the object inside this one).
  template <class Read>
  void object(std::string_view name, const Read& read) {
    Fields inner = nested(name);
    read(inner);
  }
  // Calls read(name of a field, *this) for each field of the object inside this one.
  template <class Read>
  void each_field(std::string_view name, const Read& read) {
    for (json::JsonValue field = object(name).first(); field; field = field.next()) {
      next_ = field;
      read(field.name(), *this);
    }
  }
  // Calls read(*this) for each array inside the array of this field. `read` gets the elements from
  // the functions below; `label` names an element in the error.
  template <class Read>
  void each_array(std::string_view name, const Read& read) {
    for (json::JsonValue element = array(name).first(); element; element = element.next()) {
      next_ = element.first();
      read(*this);
    }
  }
  bool has_next() const { return bool(next_); }
  std::uint64_t next_number(std::string_view label) { return number_of(pop_next(), label); }
  std::string_view next_text(std::string_view label) { return view_of(pop_next(), label); }
  std::uint64_t next_digest(std::string_view label) { return digest_of(pop_next(), label); }

  // The same for an element of an array. `label` names it in the error.
  std::uint64_t number_of(json::JsonValue value, std::string_view label);
  std::string text_of(json::JsonValue value, std::string_view label) {
    return std::string(view_of(value, label));
  }
  std::string_view view_of(json::JsonValue value, std::string_view label);
  std::uint64_t digest_of(json::JsonValue value, std::string_view label);
  raft::NodeId node_of(json::JsonValue value, std::string_view label);

 private:
  Fields(json::JsonValue object, std::string& error) : object_(object), error_(error) {}
  json::JsonValue pop_next() { return std::exchange(next_, next_.next()); }

  json::JsonValue object_;
  json::JsonValue next_;  // element of an array
  std::string own_error_;
  std::string& error_;  // own_error_, or that of the outermost object
};

}  // namespace evidence
