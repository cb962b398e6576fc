// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/traces/trace_lines.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace traces {
namespace {

json::JsonValue at_path(json::JsonValue value, std::string_view path) {
  if (!value.is_object() || path.empty()) return {};
  if (const json::JsonValue whole = value.field(path)) return whole;  // a name may have dots
  const std::size_t dot = path.find('.');
  if (dot == path.npos) return {};
  return at_path(value.field(path.substr(0, dot)), path.substr(dot + 1));
}

// A name on the path that its object has twice; empty if there is none.
std::string_view repeated_along(json::JsonValue value, std::string_view path) {
  if (!value.is_object() || path.empty()) return {};
  const std::string_view name = value.field(path) ? path : path.substr(0, path.find('.'));
  int times = 0;
  for (json::JsonValue field = value.first(); field; field = field.next())
    times += field.name() == name ? 1 : 0;
  if (times > 1) return name;
  return name == path ? "" : repeated_along(value.field(name), path.substr(name.size() + 1));
}

// Whether the last name of the path is a key in the line, at any depth and in any quotes.
bool has_key(std::string_view line, std::string_view path) {
  const std::string_view name = path.substr(path.rfind('.') + 1);
  for (const char* quote : {"\"", "'", "\\\""}) {
    if (line.contains(fmt::format("{0}{1}{0}", quote, name))) return true;
  }
  return false;
}

// Nothing for null, a fraction or a collection.
std::optional<std::string> traced_word(json::JsonValue value) {
  if (const auto number = value.number()) return std::to_string(*number);
  if (const auto integer = value.integer()) return std::to_string(*integer);
  if (const auto flag = value.flag()) return *flag ? "true" : "false";
  if (const auto text = value.text()) return std::string(*text);
  return std::nullopt;
}

// Protocol Buffers write a 64-bit integer as a string, and some tools write 3 as 3.0.
std::optional<std::uint64_t> traced_number(json::JsonValue value) {
  const auto text = value.text();
  if (!text) {
    const double real = value.real().value_or(-1);
    const bool whole = !value.number() && real >= 0 && real < 0x1p53 && real == std::floor(real);
    return whole ? static_cast<std::uint64_t>(real) : value.number();
  }
  return squall::parse_number<std::uint64_t>(*text);
}

// Where the JSON object begins, after the prefix of a logger.
std::size_t begin_of_object(std::string_view line) {
  for (std::size_t at = line.find('{'); at != line.npos; at = line.find('{', at + 1)) {
    const std::size_t next = line.find_first_not_of(" \t\r", at + 1);
    if (next == line.npos || line[next] == '"' || line[next] == '\\') return at;
  }
  return line.npos;
}

}  // namespace

json::JsonValue TraceLines::at(std::string_view path) const {
  return at_path(record_.root(), path);
}

std::string TraceLines::repeated_field() const {
  for (const std::string* path :
       {&mapping_.event, &mapping_.node, &mapping_.term, &mapping_.role, &mapping_.voted_for,
        &mapping_.commit_index, &mapping_.last_index}) {
    const std::string_view name = repeated_along(record_.root(), *path);
    if (!name.empty()) return std::string(name);
  }
  return {};
}

squall::Result<std::optional<checks::TracedState>> TraceLines::read(std::string_view line) {
  squall::Error damaged{"is not a JSON object"};
  if (line.contains('\0')) return squall::Error{"is binary data or UTF-16"};
  const std::string_view name =
      std::string_view(mapping_.node).substr(mapping_.node.rfind('.') + 1);
  const bool looks_like_event = has_key(line, mapping_.node) && has_key(line, mapping_.role);
  const std::size_t begin = begin_of_object(line);
  if (begin == line.npos) {  // plain text, unless it is the end of a torn line
    const bool is_rest = line.contains("\":") && line.contains('}');
    if (is_rest || looks_like_event || line.contains(fmt::format("\"{}\":", name))) return damaged;
    return {std::nullopt};
  }
  const std::size_t end = line.rfind('}');
  if (end == line.npos || end < begin || line.find('{', end) != line.npos ||
      !record_.parse(line.substr(begin, end + 1 - begin))) {
    return damaged;
  }
  if (const std::string twice = repeated_field(); !twice.empty())
    return squall::Error{fmt::format("has the field {} twice", twice)};
  if (traced_word(at(mapping_.node)).value_or("").empty()) {
    const bool is_event =
        looks_like_event || at(mapping_.role) || (at(mapping_.term) && at(mapping_.event)) ||
        line.substr(0, begin).contains("\":") || line.contains(fmt::format("\\\"{}\\\":", name));
    if (is_event) return squall::Error{"has no node in " + mapping_.node};
    return {std::nullopt};
  }
  squall::Result<checks::TracedState> traced = state();
  if (!traced) return squall::Error{traced.error()};
  return {std::move(*traced)};
}

squall::Result<bool> TraceLines::leads() const {
  const std::string role = traced_word(at(mapping_.role)).value_or("");
  if (role.empty()) return squall::Error{"has no role in " + mapping_.role};
  if (role == mapping_.leader) return true;
  const std::vector<std::string>& others = mapping_.other_roles;
  const std::string lower = squall::lower_case(role);
  const bool known = others.empty()
                         ? lower != squall::lower_case(mapping_.leader) && lower != "leader"
                         : std::ranges::contains(others, role);
  if (known) return false;
  return squall::Error{
      fmt::format("has the role {}, which is neither words.leader nor among "
                  "words.other_roles",
                  report::brief(role))};
}

squall::Result<checks::TracedState> TraceLines::state() {
  for (const std::string* path : {&mapping_.term, &mapping_.commit_index, &mapping_.last_index}) {
    if (!path->empty() && !traced_number(at(*path))) return squall::Error{"has no number " + *path};
  }
  const squall::Result<bool> leader = leads();
  if (!leader) return squall::Error{leader.error()};
  const std::optional<std::string> event = traced_word(at(mapping_.event));
  if (event) seen_.insert(mapping_.event);
  checks::TracedState traced{.node = traced_word(at(mapping_.node)).value_or(""),
                             .started = !mapping_.started.empty() && event == mapping_.started,
                             .term = traced_number(at(mapping_.term)).value_or(0),
                             .leads = *leader,
                             .commit_index = traced_number(at(mapping_.commit_index)),
                             .last_index = traced_number(at(mapping_.last_index))};
  if (const json::JsonValue vote = at(mapping_.voted_for)) {
    const std::optional<std::string> word = traced_word(vote);
    if (!word && !vote.is_null()) return squall::Error{"has no node in " + mapping_.voted_for};
    seen_.insert(mapping_.voted_for);
    traced.voted_for = word == mapping_.nobody ? "" : word.value_or("");
  }
  return traced;
}

std::string TraceLines::unseen_field() const {
  for (const std::string* path : {&mapping_.event, &mapping_.voted_for}) {
    if (!path->empty() && !seen_.contains(*path)) return *path;
  }
  return {};
}

}  // namespace traces
