// SPDX-License-Identifier: Apache-2.0
// The JSON Schema. A Sampler is asked for a value of each kind that the language has; this one
// answers with the schema of all such values, as JSON in the text of a node.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/reference.h"

namespace scenario {
namespace {

using Jsons = std::vector<std::string>;

std::string json_text(std::string_view text) {
  std::string json = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') json += '\\';
    json += c;
  }
  return json + '"';
}

std::string reference_to(std::string_view name) {
  return fmt::format(R"({{"$ref": "#/definitions/{}"}})", name);
}

class SchemaSampler final : public Sampler {
 public:
  explicit SchemaSampler(const Reference& reference) {
    for (const Section& section : reference) {
      for (const Key& key : section.keys)
        meanings_[key.word.key + key.word.expected].insert(plain_text(key.meaning));
    }
    definitions_["variable"] = pattern("^[$]").text;
  }

  YamlNode text(std::size_t longest) override {
    return {.text = fmt::format(R"({{"type": ["string", "number", "boolean"], "maxLength": {}}})",
                                longest)};
  }
  YamlNode number(std::uint64_t least, std::uint64_t most) override {
    return {.text =
                fmt::format(R"({{"type": "integer", "minimum": {}, "maximum": {}}})", least, most)};
  }
  YamlNode decimal(double least, double most) override {
    return {.text =
                fmt::format(R"({{"type": "number", "minimum": {}, "maximum": {}}})", least, most)};
  }
  YamlNode duration(Duration, Duration) override { return pattern("^-?([0-9.]+(us|ms|s|m|h))+$"); }
  YamlNode word(const std::vector<std::string_view>& words) override {
    Jsons all;
    for (const std::string_view one : words)
      all.push_back(one == "true" || one == "false" ? std::string(one) : json_text(one));
    return {.text = fmt::format(R"({{"enum": [{}]}})", fmt::join(all, ", "))};
  }
  YamlNode node() override { return pattern("^n[1-9][0-9]*$"); }
  YamlNode new_id() override { return pattern("^[a-z][a-z0-9_-]*$"); }
  YamlNode id(bool Reading::Id::*) override { return new_id(); }
  YamlNode list(const std::function<Value()>& next) override {
    return {.text = fmt::format(R"({{"type": "array", "minItems": 1, "items": {{{}}}}})",
                                or_variable(next()))};
  }
  YamlNode map(const std::function<void(Form&)>& fields) override;
  YamlNode one_of(const std::vector<Sample>& alternatives) override {
    Jsons all;
    for (const Sample& sample : alternatives)
      all.push_back(sample(*this).text);
    return {.text = fmt::format(R"({{"anyOf": [{}]}})", fmt::join(all, ", "))};
  }
  YamlNode named(const std::string& name, const Sample& sample) override {
    if (definitions_.emplace(name, "").second) definitions_[name] = sample(*this).text;
    return {.text = reference_to(name)};
  }
  YamlNode edited(std::string_view schema, const Sample&) override {
    return {.text = std::string(schema)};
  }

  // Keys with the same name and schema share a definition.
  std::string property(const std::string& key, const Value& value) {
    const std::set<std::string>& meanings = meanings_[key + value.expected];
    const bool is_clear = meanings.size() == 1 && !meanings.begin()->empty();
    const std::string description =
        is_clear ? fmt::format("{} ({})", *meanings.begin(), value.expected) : value.expected;
    const std::string schema =
        fmt::format(R"({{"description": {}, {}}})", json_text(description), or_variable(value));
    for (int number = 1;; ++number) {
      const std::string name = fmt::format("{}.{}", key, number);
      if (definitions_.emplace(name, schema).first->second == schema) return reference_to(name);
    }
  }

  const std::map<std::string, std::string>& definitions() const { return definitions_; }

 private:
  static YamlNode pattern(std::string_view expression) {
    return {.text = fmt::format(R"({{"type": "string", "pattern": "{}"}})", expression)};
  }
  std::string or_variable(const Value& value) {
    return fmt::format(R"("anyOf": [{}, {}])", value.sample(*this).text, reference_to("variable"));
  }

  std::map<std::string, std::set<std::string>> meanings_;  // by key and expected value
  std::map<std::string, std::string> definitions_;
};

// A map with alternatives has one shape for each. Every shape lists all its keys, because draft 7
// cannot forbid unknown keys otherwise.
class SchemaForm final : public Form {
 public:
  explicit SchemaForm(SchemaSampler& sampler) : sampler_(sampler) {}

  void required(std::string_view key, const Value& value) override {
    add(key, sampler_.property(std::string(key), value), true);
  }
  void optional(std::string_view key, const Value& value) override {
    may_include_ = may_include_ || key == "include";
    add(key, sampler_.property(std::string(key), value), false);
  }
  void one_key_of(std::string_view, const std::vector<Alternative>& alternatives) override {
    one_word_of("", alternatives);
  }
  void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) override {
    std::vector<MapShape> all;
    for (const Alternative& one : alternatives) {
      SchemaForm branch = *this;
      if (!key.empty()) branch.add(key, sampler_.word({one.word}).text, true);
      one.fields(branch, true);
      all.insert(all.end(), branch.shapes_.begin(), branch.shapes_.end());
    }
    shapes_ = std::move(all);
  }

  std::string schema() const {
    Jsons all;
    for (const MapShape& shape : shapes_) {
      std::string keys = fmt::format(R"("required": [{}])", fmt::join(shape.required, ", "));
      // An included file may have the required keys.
      if (may_include_)
        keys = fmt::format(R"("anyOf": [{{{}}}, {{"required": ["include"]}}])", keys);
      all.push_back(fmt::format(
          R"({{"type": "object", {}, "additionalProperties": false, "properties": {{{}}}}})", keys,
          fmt::join(shape.properties, ", ")));
    }
    if (all.size() == 1) return all.front();
    return fmt::format("{{\"anyOf\": [\n      {}]}}", fmt::join(all, ",\n      "));
  }

 private:
  struct MapShape {
    Jsons properties;
    Jsons required;
  };

  void add(std::string_view key, const std::string& schema, bool is_required) {
    for (MapShape& shape : shapes_) {
      shape.properties.push_back(fmt::format("{}: {}", json_text(key), schema));
      if (is_required) shape.required.push_back(json_text(key));
    }
  }

  SchemaSampler& sampler_;
  std::vector<MapShape> shapes_{MapShape{}};
  bool may_include_ = false;
};

YamlNode SchemaSampler::map(const std::function<void(Form&)>& fields) {
  SchemaForm form(*this);
  fields(form);
  return {.text = form.schema()};
}

}  // namespace

std::string schema_of(const Reference& reference) {
  SchemaSampler sampler(reference);
  Scenario any;
  const std::string root = sampler.named("scenario", scenario_value(any).sample).text;
  Jsons definitions;
  for (const auto& [name, schema] : sampler.definitions())
    definitions.push_back(fmt::format("    {}: {}", json_text(name), schema));
  return fmt::format(R"({{
  "$schema": "http://json-schema.org/draft-07/schema#",
  "$comment": "Generated by squall explain --schema.",
  "title": "squall scenario",
  "allOf": [{}],
  "definitions": {{
{}
  }}
}}
)",
                     root, fmt::join(definitions, ",\n"));
}

}  // namespace scenario
