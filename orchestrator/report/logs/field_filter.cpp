// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/field_filter.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/report/topic.h"
#include "proxy/wire/numbers.h"

namespace report {
namespace {

// Only the nodes' lines state a level, but whoever asks for errors must not miss a crash.
node::LogLevel level_of_event(const LogEvent& event, json::JsonValue line) {
  if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event)) {
    const auto* exited = std::get_if<evidence::NodeExited>(&(*fault)->detail);
    const auto* expectation = std::get_if<evidence::Expectation>(&(*fault)->detail);
    if ((exited && !exited->expected) || (expectation && !expectation->met))
      return node::LogLevel::error;
  }
  const std::string_view name = name_of_event(event);
  if (name == "forbidden" || name == evidence::NotConverged::kName) return node::LogLevel::error;
  const auto* of_node = std::get_if<const evidence::NodeEvent*>(&event);
  if (name == evidence::Stalled::kName || (of_node && topic_of(**of_node) == Topic::error))
    return node::LogLevel::warn;
  return node::log_level_from(line.field("level").text().value_or(""))
      .value_or(node::LogLevel::info);
}

bool has_value(json::JsonValue value, std::string_view wanted) {
  if (const auto text = value.text()) return *text == wanted;
  if (const auto flag = value.flag()) return wanted == (*flag ? "true" : "false");
  if (const auto number = value.number()) return wanted == std::to_string(*number);
  if (const auto real = value.real()) return squall::parse_number<double>(wanted) == *real;
  if (!value.is_array()) return value.is_null() && wanted == "null";
  for (json::JsonValue element = value.first(); element; element = element.next()) {
    if (has_value(element, wanted)) return true;
  }
  return false;
}

// A dot leads into an object, or is part of a name.
bool has_field(json::JsonValue object, std::string_view wanted) {
  if (!object.is_object()) return false;
  for (json::JsonValue field = object.first(); field; field = field.next()) {
    if (!wanted.starts_with(field.name())) continue;
    const std::string_view rest = wanted.substr(field.name().size());
    if (rest.empty() || (rest[0] == '=' && has_value(field, rest.substr(1))) ||
        (rest[0] == '.' && has_field(field, rest.substr(1))))
      return true;
  }
  return false;
}

}  // namespace

squall::Result<FieldFilter> FieldFilter::read(const std::string& level,
                                              const std::vector<std::string>& fields) {
  FieldFilter filter;
  if (level.empty() && fields.empty()) return filter;
  const auto least = level.empty() ? filter.least_ : node::log_level_from(level);
  if (!least) {
    return squall::Error{
        fmt::format("no level '{}'; the levels are {}", level, fmt::join(node::kLogLevels, ", "))};
  }
  for (const std::string& field : fields) {
    if (field.empty() || field.starts_with('='))
      return squall::Error{fmt::format("'{}' names no field; write one as in role=leader", field)};
  }
  filter.least_ = *least;
  filter.fields_ = fields;
  filter.record_ = std::make_shared<json::JsonRecord>();
  return filter;
}

bool FieldFilter::allows(const LogEvent& event, std::string_view line) const {
  if (!record_) return true;
  if (!record_->parse(line)) return false;
  const json::JsonValue root = record_->root();
  return level_of_event(event, root) >= least_ &&
         std::ranges::all_of(fields_, [&root](const std::string& wanted) {
           return has_field(root, wanted) || has_field(root.field("log").field("fields"), wanted);
         });
}

}  // namespace report
