// SPDX-License-Identifier: Apache-2.0
// The JSON Schema. A Sampler is asked for a value of each kind that the language has; this one
// answers with the schema of all such values, as JSON in the text of a node.
#include <ranges>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/kinds.h"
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

enum class Demands : std::uint8_t {
  keys_and_values,
  keys,    // the reader of kinds accepts more forms of a value than it can describe
  nothing  // any part of a grammar may be a template
};

class SchemaSampler final : public Sampler {
 public:
  SchemaSampler() { definitions_["variable"] = pattern("[$]").text; }

  // The keys that follow have these meanings.
  void turn_to(const Reference& reference, Demands demands) {
    demands_ = demands;
    meanings_.clear();
    for (const Section& section : reference) {
      for (const Key& key : section.keys)
        meanings_[key.word.key + key.word.expected].insert(plain_text(key.meaning));
    }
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

  Demands demands() const { return demands_; }
  const std::map<std::string, std::string>& definitions() const { return definitions_; }

 private:
  static YamlNode pattern(std::string_view expression) {
    return {.text = fmt::format(R"({{"type": "string", "pattern": "{}"}})", expression)};
  }
  std::string or_variable(const Value& value) {
    if (demands_ != Demands::keys_and_values) return suggestions_for(value);
    return fmt::format(R"("anyOf": [{}, {}])", value.sample(*this).text, reference_to("variable"));
  }

  std::string suggestions_for(const Value& value) {
    if (value.sample) {
      return fmt::format(
          R"("anyOf": [{}, {}])", value.sample(*this).text,
          value.list && demands_ == Demands::keys ? R"({"not": {"type": "object"}})" : "{}");
    }
    // A map from names to maps, or a value with a reader of its own.
    Listing inside;
    if (value.list) value.list(inside);
    std::map<std::string, std::string> keys;
    for (const Word& word : inside.words) {
      keys[word.key] = fmt::format("{}: {}", json_text(word.key),
                                   property(word.key, Value{.expected = word.expected}));
    }
    return fmt::format(R"("additionalProperties": {{"properties": {{{}}}}})",
                       fmt::join(std::views::values(keys), ", "));
  }

  Demands demands_ = Demands::keys_and_values;
  std::map<std::string, std::set<std::string>> meanings_;  // by key and expected value
  std::map<std::string, std::string> definitions_;
};

// A map with alternatives has one shape for each. Every shape lists all its keys, because draft 7
// cannot forbid unknown keys otherwise. Editors suggest only what the closest shapes allow, so the
// words that choose a shape are listed once more beside them.
class SchemaForm final : public Form {
 public:
  explicit SchemaForm(SchemaSampler& sampler) : sampler_(sampler) {}

  void required(std::string_view key, const Value& value) override {
    // A scenario's tests may take the steps.
    const bool is_required =
        sampler_.demands() == Demands::keys_and_values && !(may_include_ && key == "steps");
    add(key, sampler_.property(std::string(key), value), is_required);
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
      words_ = std::move(branch.words_);
      if (!key.empty()) words_[std::string(key)].push_back(one.word);
    }
    shapes_ = std::move(all);
  }

  std::string schema() const {
    Jsons all;
    for (const MapShape& shape : shapes_) {
      if (sampler_.demands() == Demands::nothing) {
        all.push_back(
            fmt::format(R"({{"properties": {{{}}}}})", fmt::join(shape.properties, ", ")));
        continue;
      }
      std::string keys = fmt::format(R"("required": [{}])", fmt::join(shape.required, ", "));
      // An included file may have the required keys.
      if (may_include_)
        keys = fmt::format(R"("anyOf": [{{{}}}, {{"required": ["include"]}}])", keys);
      all.push_back(fmt::format(
          R"({{"type": "object", {}, "additionalProperties": false, "properties": {{{}}}}})", keys,
          fmt::join(shape.properties, ", ")));
    }
    if (all.size() == 1) return all.front();
    Jsons choices;
    for (const auto& [key, words] : words_)
      choices.push_back(fmt::format("{}: {}", json_text(key), sampler_.word(words).text));
    return fmt::format("{{\"properties\": {{{}}}, \"anyOf\": [\n      {}]}}",
                       fmt::join(choices, ", "), fmt::join(all, ",\n      "));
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
  std::map<std::string, std::vector<std::string_view>> words_;  // by key
  bool may_include_ = false;
};

YamlNode SchemaSampler::map(const std::function<void(Form&)>& fields) {
  SchemaForm form(*this);
  fields(form);
  return {.text = form.schema()};
}

std::string if_it_has(std::string_view key, std::string_view value, const std::string& then,
                      const std::string& otherwise) {
  return fmt::format(R"({{"if": {{"required": ["{0}"], "properties": {{"{0}": {1}}}}}, )"
                     R"("then": {2}, "else": {3}}})",
                     key, value, then, otherwise);
}

// `speaks` decides which keys a kind has.
std::string schema_of_kinds(SchemaSampler& sampler) {
  sampler.turn_to(as_written(built_in_kinds_page()), Demands::keys);
  std::string schema = "{}";
  for (const node::WayIn& way : node::kWaysIn) {
    NodeKind kind{.speaks = way};
    const auto keys = [&kind](Sampler& s) {
      return s.map([&kind](Form& f) { kind_fields(f, kind); });
    };
    schema = if_it_has("speaks", sampler.word({way.name}).text,
                       sampler.named(fmt::format("kind.{}", way.name), keys).text, schema);
  }
  return schema;
}

// Any value of a grammar may be a template, so the schema suggests scenario words and demands none.
std::string schema_of_grammars(SchemaSampler& sampler) {
  Scenario any;
  const auto suggesting = [](std::string_view schema) {
    return fmt::format(R"("anyOf": [{}, {{}}])", schema);
  };
  const std::string steps = fmt::format(R"("items": {{{}}})", suggesting(reference_to("step")));
  const std::map<std::string, std::string, std::less<>> values{
      {"most_down", R"("enum": ["minority", "all"])"},
      {"extends", suggesting(R"({"enum": ["gentle", "default", "programs", "services", )"
                             R"("blackbox", "servers", "brutal"]})")},
      {"scenario", suggesting(scenario_value(any).sample(sampler).text)},
      {"first", steps},
      {"between", steps},
      {"last", steps},
      {"upgrade",
       fmt::format(R"("properties": {{"before": {{{0}}}, "node": {{{0}}}, "after": {{{0}}}}})",
                   steps)},
      {"motifs", fmt::format(R"("additionalProperties": {{"properties": {{"steps": {{{}}}, )"
                             R"("weight": {{}}, "let": {{}}, "only_for": {{}}}}}})",
                             steps)}};
  Jsons properties;
  const std::string_view page = built_in_grammars_page();
  std::istringstream rows{std::string(page.substr(page.find("\n| `grammar`") + 1))};
  for (std::string row; std::getline(rows, row) && row.starts_with('|');) {
    const std::size_t bar = row.find(" | ");
    const std::string meaning = plain_text(row.substr(bar + 3, row.rfind(" |") - bar - 3));
    std::istringstream keys(row.substr(0, bar));
    for (std::string key; std::getline(keys, key, '`') && std::getline(keys, key, '`');) {
      properties.push_back(fmt::format(R"("{}": {{"description": {}{}}})", key, json_text(meaning),
                                       values.contains(key) ? ", " + values.at(key) : ""));
    }
  }
  return fmt::format(R"({{"additionalProperties": false, "properties": {{{}}}}})",
                     fmt::join(properties, ",\n      "));
}

}  // namespace

std::string schema_of(const Reference& reference) {
  SchemaSampler sampler;
  sampler.turn_to(reference, Demands::keys_and_values);
  Scenario any;
  const std::string scenario = sampler.named("scenario", scenario_value(any).sample).text;
  sampler.turn_to(reference, Demands::nothing);
  const std::string grammar = schema_of_grammars(sampler);
  std::vector<std::string_view> ways(node::kWaysIn.size());
  std::ranges::transform(node::kWaysIn, ways.begin(), &node::WayIn::name);
  const std::string kind = fmt::format(R"({{"properties": {{"speaks": {}}}, "allOf": [{}]}})",
                                       sampler.word(ways).text, schema_of_kinds(sampler));
  const std::string root =
      if_it_has("grammar", "{}", grammar, if_it_has("speaks", "{}", kind, scenario));
  Jsons definitions;
  for (const auto& [name, schema] : sampler.definitions())
    definitions.push_back(fmt::format("    {}: {}", json_text(name), schema));
  return fmt::format(R"({{
  "$schema": "http://json-schema.org/draft-07/schema#",
  "$comment": "Generated by squall explain --schema.",
  "title": "a scenario, kind or grammar of squall",
  "allOf": [{}],
  "definitions": {{
{}
  }}
}}
)",
                     root, fmt::join(definitions, ",\n"));
}

}  // namespace scenario
