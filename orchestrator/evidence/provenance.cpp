// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/provenance.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/json/json_record.h"
#include "proxy/wire/json.h"

namespace evidence {
namespace {

using Phrases = std::vector<std::string>;

std::string text_field(const json::JsonValue& object, std::string_view name) {
  return std::string(object.field(name).text().value_or(""));
}

void compare_texts(std::string_view what, const std::string& kept, const std::string& now,
                   Phrases& found) {
  if (kept == now) return;
  found.push_back(fmt::format("{} was {}, and is {}", what, kept.empty() ? "unknown" : kept,
                              now.empty() ? "unknown" : now));
}

void compare_names(std::string_view what, const std::set<std::string>& kept,
                   const std::set<std::string>& now, Phrases& found) {
  const auto add = [&](std::string_view who, const std::set<std::string>& one,
                       const std::set<std::string>& other) {
    Phrases only;
    std::ranges::set_difference(one, other, std::back_inserter(only));
    if (!only.empty())
      found.push_back(fmt::format("{} that only {}: {}", what, who, fmt::join(only, ", ")));
  };
  add("the kept run had", kept, now);
  add("this run has", now, kept);
}

template <class Value>
std::set<std::string> names_in(const std::map<std::string, Value>& map) {
  std::set<std::string> names;
  for (const auto& [name, value] : map)
    names.insert(name);
  return names;
}

template <class Value, class Compare>
void compare_maps(std::string_view what, const std::map<std::string, Value>& kept,
                  const std::map<std::string, Value>& now, Phrases& found, const Compare& compare) {
  compare_names(what, names_in(kept), names_in(now), found);
  for (const auto& [key, value] : kept) {
    if (const auto twin = now.find(key); twin != now.end()) compare(key, value, twin->second);
  }
}

void compare_kinds(const std::string& name, const Provenance::Kind& kept,
                   const Provenance::Kind& now, Phrases& found) {
  compare_texts("the kind", kept.source, now.source, found);
  compare_texts("the version of " + name, kept.version, now.version, found);
  if (kept.source == now.source)
    compare_texts("the path of the kind file", kept.path, now.path, found);
  if (kept.text == now.text) return;
  const auto first = std::ranges::mismatch(kept.text, now.text).in1;
  found.push_back(fmt::format("the kind file {} has changed, first in line {}", now.path,
                              std::count(kept.text.begin(), first, '\n') + 1));
}

}  // namespace

std::string encode_provenance(const Provenance& provenance) {
  std::string text;
  proxy::JsonLine line(text);
  line.field("kernel", provenance.kernel).begin_array("kinds");
  for (const auto& [name, kind] : provenance.kinds) {
    line.begin_object().field("name", name).field("source", kind.source);
    line.field("version", kind.version).field("path", kind.path).field("text", kind.text);
    line.field("sysmon_doze", kind.sysmon_doze);
    line.end_object();
  }
  line.end_array().begin_array("files");
  for (const auto& [word, file] : provenance.files) {
    line.begin_object().field("word", word).field("path", file.path).field("xxh64", file.xxh64);
    line.end_object();
  }
  line.end_array().array("variables", provenance.variables);
  line.array("program_folders", provenance.program_folders).end_line();
  return text;
}

std::optional<Provenance> decode_provenance(std::string_view text) {
  json::JsonRecord record;
  if (!record.parse(text)) return std::nullopt;
  const json::JsonValue root = record.root();
  for (const char* list : {"kinds", "files", "variables"}) {
    if (!root.field(list).is_array()) return std::nullopt;
  }
  Provenance read{.kernel = text_field(root, "kernel")};
  for (json::JsonValue one = root.field("kinds").first(); one; one = one.next()) {
    read.kinds[text_field(one, "name")] = {text_field(one, "source"), text_field(one, "version"),
                                           text_field(one, "path"), text_field(one, "text"),
                                           one.field("sysmon_doze").flag().value_or(false)};
  }
  for (json::JsonValue one = root.field("files").first(); one; one = one.next())
    read.files[text_field(one, "word")] = {text_field(one, "path"), text_field(one, "xxh64")};
  for (json::JsonValue one = root.field("variables").first(); one; one = one.next())
    read.variables.emplace(one.text().value_or(""));
  for (json::JsonValue one = root.field("program_folders").first(); one; one = one.next())
    read.program_folders.emplace_back(one.text().value_or(""));
  return read;
}

std::vector<std::string> differences(const Provenance& kept, const Provenance& now) {
  Phrases found;
  compare_texts("the kernel", kept.kernel, now.kernel, found);
  compare_maps("kinds", kept.kinds, now.kinds, found,
               [&](const std::string& name, const auto& before, const auto& after) {
                 compare_kinds(name, before, after, found);
               });
  compare_maps("files", kept.files, now.files, found,
               [&](const std::string& word, const auto& before, const auto& after) {
                 compare_texts("the path of " + word, before.path, after.path, found);
                 if (before.xxh64 != after.xxh64)
                   found.push_back(fmt::format("the file {} has changed", after.path));
               });
  compare_names("inherited variables", kept.variables, now.variables, found);
  return found;
}

}  // namespace evidence
