// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/falsifier/alterations.h"

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "node/protocol/protocol.h"

namespace falsifier {
namespace {

using Json = nlohmann::ordered_json;

struct Place {
  std::string file;
  std::size_t line = 0;
};

std::string log_of(const std::string& file) {
  return file.substr(0, file.find_first_of("./"));
}

bool is_digest(const std::string& text) {
  return text.size() == 16 && std::all_of(text.begin(), text.end(),
                                          [](unsigned char c) { return std::isxdigit(c) != 0; });
}

// Another value of the same type.
void change(Json& value) {
  if (value.is_boolean()) {
    value = !value.get<bool>();
  } else if (value.is_number_unsigned()) {
    value = value.get<std::uint64_t>() + 1;
  } else if (value.is_number()) {
    value = value.get<double>() + 1;
  } else if (value.is_array()) {
    if (value.empty()) {
      value.push_back("n1");
    } else {
      value.erase(value.size() - 1);
    }
  } else if (value.is_null()) {
    value = "n1";
  } else if (value.is_string()) {
    std::string text = value.get<std::string>();
    if (const auto node = node::node_from_name(text)) {
      text = node::node_name({node->value % 3 + 1});
    } else if (is_digest(text)) {
      text.back() = text.back() == '0' ? '1' : '0';
    } else {
      text += 'x';
    }
    value = text;
  }
}

Json::json_pointer pointer_to(std::string field) {
  std::replace(field.begin(), field.end(), '.', '/');
  return Json::json_pointer('/' + field);
}

}  // namespace

void alter_line(Logs& logs, const std::string& log, const std::string& event,
                const std::string& how) {
  std::vector<Place> places;
  for (const auto& [file, lines] : logs) {
    if (log_of(file) != log) continue;
    for (std::size_t i = 0; i < lines.size(); ++i)
      if (event_of(lines[i]) == event) places.push_back({file, i});
  }
  std::rotate(places.begin(), places.begin() + std::ssize(places) / 2, places.end());
  for (const Place& place : places) {
    Lines& lines = logs.at(place.file);
    const auto line = lines.begin() + static_cast<std::ptrdiff_t>(place.line);
    if (how == "removed") {
      lines.erase(line);
    } else if (how == "doubled") {
      lines.insert(line, std::string(*line));
    } else {
      Json fields = Json::parse(*line);
      if (!fields.contains(pointer_to(how))) continue;
      change(fields[pointer_to(how)]);
      *line = fields.dump();
    }
    return;
  }
  throw std::runtime_error(fmt::format("the run has no line for {} {} {}", log, event, how));
}

void set_field(Logs& logs, const std::string& event, const std::string& field,
               const std::string& value) {
  for (auto& [file, lines] : logs) {
    for (std::string& line : lines) {
      if (event_of(line) != event) continue;
      Json fields = Json::parse(line);
      fields[pointer_to(field)] = Json::parse(value);
      line = fields.dump();
    }
  }
}

void shift(Lines& lines, std::int64_t by) {
  for (std::string& line : lines) {
    Json fields = Json::parse(line);
    fields["mono_us"] = fields["mono_us"].get<std::int64_t>() + by;
    line = fields.dump();
  }
}

void add_stall(Lines& lines, const std::string& after) {
  const auto line = std::find_if(lines.rbegin(), lines.rend(),
                                 [&](const std::string& one) { return event_of(one) == after; });
  if (line == lines.rend()) throw std::runtime_error("the log has no line " + after);
  Json fields = Json::parse(*line);
  fields["event"] = "stalled";
  fields["late_us"] = 2'000'000;
  lines.insert(line.base(), fields.dump());
}

}  // namespace falsifier
