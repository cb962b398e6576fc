// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/form.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/guesses.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/writer.h"

namespace scenario {
namespace {

std::string found(const YamlNode& node) {
  switch (node.kind) {
    case YamlNode::Kind::nothing:
      return "nothing";
    case YamlNode::Kind::scalar:
      return fmt::format("'{}'", shown(node.text));
    case YamlNode::Kind::sequence:
      return node.children.empty() ? "an empty list" : "a list";
    case YamlNode::Kind::map:
      return "a map";
  }
  return {};
}

std::vector<std::string_view> words_of(const std::vector<Alternative>& alternatives) {
  std::vector<std::string_view> words;
  words.reserve(alternatives.size());
  for (const Alternative& a : alternatives) {
    words.push_back(a.word);
  }
  return words;
}

std::string in_words(const std::vector<Alternative>& alternatives) {
  return fmt::format("one of {}", fmt::join(words_of(alternatives), ", "));
}

// Explains a text such as "sleep:5s" in the place of a map; empty for any other text.
std::string space_hint(std::string_view text) {
  const std::string_view key = key_without_space(text);
  return key.empty() ? "" : fmt::format(": a space is missing after '{}'", key);
}

class ReadForm : public Form {
 public:
  ReadForm(std::string name, const YamlNode& map, Reading& reading)
      : name_(std::move(name)), map_(map), reading_(reading) {}

  void required(std::string_view key, const Value& value) override {
    if (!read_key(key, value)) missing_.push_back(key);
  }
  void optional(std::string_view key, const Value& value) override { read_key(key, value); }

  void one_key_of(std::string_view group, const std::vector<Alternative>& alternatives) override {
    const Alternative* chosen = nullptr;
    for (const YamlNode& entry : map_.children) {
      const Alternative* found_here = find(alternatives, entry.key);
      if (found_here == nullptr) continue;
      if (chosen != nullptr) {
        reading_.fail(entry.key_at,
                      fmt::format("{} has both '{}' and '{}': use one of them{}", name_,
                                  chosen->word, entry.key, advice_on_key(chosen->word, entry.key)));
        no_alternative_ = true;
        return;
      }
      chosen = found_here;
    }
    if (chosen != nullptr) return chosen->fields(*this, true);
    no_alternative_ = true;
    const auto known = words_of(alternatives);
    bool explained = false;
    for (const YamlNode& entry : map_.children) {
      if (!shows_hints()) break;
      const bool near = !nearest(entry.key, known).empty() || !space_hint(entry.key).empty() ||
                        !advice_on_key(name_, entry.key).empty();
      if (is_known(entry.key) || (!near && may_accompany(group, name_, entry.key))) continue;
      fail_unknown(entry, known);
      explained = true;
    }
    if (!explained) {
      reading_.fail(map_.at, fmt::format("{} needs {}", name_, in_words(alternatives)));
    }
  }

  void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) override {
    known_.push_back(key);
    const YamlNode* value = map_.find(key);
    const bool is_word = value != nullptr && value->kind == YamlNode::Kind::scalar;
    const Alternative* chosen = is_word ? find(alternatives, value->text) : nullptr;
    if (chosen != nullptr) {
      name_ = fmt::format("{}: {}", key, chosen->word);
      return chosen->fields(*this, true);
    }
    no_alternative_ = true;
    if (value == nullptr) {
      reading_.fail(map_.at, fmt::format("{} needs '{}'", name_, key));
    } else {
      std::string near =
          is_word ? advice_on_key(key, value->text) : hint_on_bare_step(name_, "kill");
      if (near.empty()) near = did_you_mean(value->text, words_of(alternatives));
      reading_.refuse(*value, in_words(alternatives), near);
    }
  }

  void check(bool holds, std::initializer_list<std::string_view> keys,
             const std::string& message) override {
    if (!holds) broken_.push_back({keys, message});
  }

  void check_kind(bool has_it, std::string_view key, const std::string& what,
                  const std::string& lack) override {
    if (!has_it) broken_.push_back({{key}, what, lack});
  }

  void needs(std::string_view key, const Capability& capability) override {
    if (const YamlNode* entry = map_.find(key))
      reading_.needs.push_back({&capability, entry->key_at, "'" + entry->key + "'"});
  }

  void value_needs(std::string_view key, const Capability& capability) override {
    if (const YamlNode* entry = map_.find(key)) reading_.need(*entry, capability);
  }

  Reading* reading() override { return &reading_; }
  Position at() const override { return map_.at; }
  bool has(std::string_view key) const override { return map_.find(key) != nullptr; }

  // Call after the fields were described. Reports unknown keys, missing keys and broken rules,
  // unless an earlier error explains them: a misspelled key is not reported as missing, too.
  void finish() {
    if (no_alternative_) return;
    for (const YamlNode& entry : map_.children) {
      if (!is_known(entry.key)) invalid_.push_back(fail_unknown(entry, known_));
    }
    for (const std::string_view key : missing_) {
      if (!is_invalid(key))
        reading_.fail(map_.at, fmt::format("{} needs '{}'{}", name_, key,
                                           key == "version" ? ": add 'version: 1'" : ""));
    }
    for (const Broken& check : broken_) {
      report(check);
    }
  }

 private:
  bool passes_over(std::string_view key) override {
    if (has(key)) return false;
    known_.push_back(key);
    return true;
  }

  static const Alternative* find(const std::vector<Alternative>& alternatives,
                                 std::string_view word) {
    const auto a = std::find_if(alternatives.begin(), alternatives.end(),
                                [&](const Alternative& one) { return one.word == word; });
    return a == alternatives.end() ? nullptr : &*a;
  }

  struct Broken {
    std::vector<std::string_view> keys;
    std::string message;
    std::string lack{};  // of the kind
  };

  void report(const Broken& check) {
    Position where = map_.at;
    bool placed = false;
    for (const std::string_view key : check.keys) {
      if (is_invalid(key)) return;
      const YamlNode* entry = map_.find(key);
      if (entry == nullptr || placed) continue;
      where = entry->key_at;
      placed = true;
    }
    if (check.lack.empty()) return reading_.fail(where, check.message);
    reading_.fail_for_kind(where, check.message, kind_of(reading_.cluster.settings), check.lack);
  }

  bool is_invalid(std::string_view key) const {
    return std::find(invalid_.begin(), invalid_.end(), key) != invalid_.end();
  }
  bool is_known(std::string_view key) const {
    return std::find(known_.begin(), known_.end(), key) != known_.end();
  }

  bool read_key(std::string_view key, const Value& value) {
    known_.push_back(key);
    const YamlNode* entry = map_.find(key);
    if (entry == nullptr) return false;
    const std::size_t errors = reading_.errors.size();
    value.read(*entry, reading_);
    if (reading_.errors.size() != errors) invalid_.push_back(key);
    // A hint overwrites the field, and `if_supported` may yet drop an error about the kind.
    if (shows_hints() && reading_.errors.size() == errors + 1 &&
        reading_.errors.back().at == entry->at && !reading_.errors.back().is_about_kind)
      reading_.errors.back().message += hint_on_shape(*entry, value, reading_);
    return true;
  }

  // A hint takes time, and only the first errors are printed.
  bool shows_hints() const { return reading_.errors.size() <= kMaxErrors; }

  std::string_view fail_unknown(const YamlNode& entry, const std::vector<std::string_view>& known) {
    std::string hint = space_hint(entry.key);
    if (hint.empty() && shows_hints()) hint = hint_on_key(name_, entry.key, known);
    reading_.fail(entry.key_at,
                  fmt::format("unknown key '{}' in {}{}", shown(entry.key), name_, hint));
    return nearest(entry.key, known);
  }

  std::string name_;
  const YamlNode& map_;
  Reading& reading_;
  std::vector<std::string_view> known_;
  std::vector<std::string_view> missing_;  // required keys
  std::vector<std::string_view> invalid_;  // with an invalid value, or misspelled
  std::vector<Broken> broken_;
  bool no_alternative_ = false;  // so the other keys of the map cannot be checked
};

class WriteForm : public Form {
 public:
  void required(std::string_view key, const Value& value) override {
    if (auto node = value.write()) add(key, *std::move(node));
  }
  void optional(std::string_view key, const Value& value) override { required(key, value); }

  void one_key_of(std::string_view /*group*/,
                  const std::vector<Alternative>& alternatives) override {
    for (const Alternative& a : alternatives) {
      if (a.chosen) a.fields(*this, false);
    }
  }
  void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) override {
    for (const Alternative& a : alternatives) {
      if (!a.chosen) continue;
      add(key, YamlNode{.kind = YamlNode::Kind::scalar, .text = std::string(a.word)});
      a.fields(*this, false);
    }
  }

  bool writing() const override { return true; }
  YamlNode release() { return std::move(map_); }

 private:
  void add(std::string_view key, YamlNode node) {
    node.key = key;
    map_.children.push_back(std::move(node));
  }

  YamlNode map_{.kind = YamlNode::Kind::map};
};

class ListForm : public Form {
 public:
  ListForm(std::string name, Listing& listing) : name_(std::move(name)), listing_(listing) {}

  void required(std::string_view key, const Value& value) override { add(key, value, "required"); }
  void optional(std::string_view key, const Value& value) override {
    const auto fallback = value.list ? std::nullopt : value.write();
    add(key, value, fallback ? write_inline(*fallback) : "");
  }
  void one_key_of(std::string_view group, const std::vector<Alternative>& alternatives) override {
    const std::string inner_name(group);
    if (!listing_.maps.insert(inner_name).second) return;
    ListForm inner(inner_name, listing_);
    for (const Alternative& a : alternatives) {
      a.fields(inner, true);
    }
  }
  void shared(std::string_view group, const std::function<void(Form&)>& fields) override {
    const std::string inner_name(group);
    listing_.shared.emplace(name_, inner_name);
    if (!listing_.maps.insert(inner_name).second) return;
    ListForm inner(inner_name, listing_);
    fields(inner);
  }
  void shared_key(std::string_view group, std::string_view key, const Value& value) override {
    const auto [first, last] = listing_.shared.equal_range(name_);
    if (std::none_of(first, last, [&](const auto& known) { return known.second == group; }))
      listing_.shared.emplace(name_, group);
    const auto is_it = [&](const Word& word) { return word.map == group && word.key == key; };
    if (std::ranges::none_of(listing_.words, is_it))
      ListForm(std::string(group), listing_).optional(key, value);
  }
  void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) override {
    listing_.words.push_back({name_, std::string(key), in_words(alternatives), "required"});
    for (const Alternative& a : alternatives) {
      ListForm inner(fmt::format("{}: {}", key, a.word), listing_);
      a.fields(inner, true);
    }
  }

 private:
  void add(std::string_view key, const Value& value, std::string fallback) {
    listing_.words.push_back(
        {name_, std::string(key), value.expected, std::move(fallback), value.role});
    if (value.list) value.list(listing_);
  }

  std::string name_;
  Listing& listing_;
};

}  // namespace

void Reading::need(const YamlNode& node, const Capability& capability) {
  if (node.key.empty()) return needs.push_back({&capability, node.at, "'" + node.text + "'"});
  needs.push_back({&capability, node.key_at, fmt::format("'{}: {}'", node.key, node.text)});
}

void Reading::fail(Position at, std::string message) {
  errors.push_back({file, at, std::move(message)});
}

void Reading::fail_for_kind(Position at, std::string_view what, const NodeKind& kind,
                            std::string_view lack, Advice advice) {
  if (!kind.speaks.is_binary()) advice = {};
  const std::string remedy =
      advice.lines.empty() ? "" : fmt::format("; it takes {} in the kind's file", advice.text());
  fail(at, fmt::format("{} does not apply: the kind {} {}{}", what, kind.name, lack, remedy));
  errors.back().is_about_kind = true;
  errors.back().advice = std::move(advice);
}

void Reading::fail_for_kind(Position at, std::string_view what, const NodeKind& kind,
                            const Capability& lacked) {
  fail_for_kind(at, what, kind, lacked.lack, lacked.remedy ? lacked.remedy(kind) : Advice{});
}

void Reading::refuse(const YamlNode& node, std::string_view expected, std::string_view hint) {
  fail(node.at, fmt::format("expected {}, found {}{}", expected, found(node), hint));
}

Value as_amount(Value value) {
  value.role = squall::KeyRole::amount;
  return value;
}

Value as_pressure(Value value) {
  value.role = squall::KeyRole::pressure;
  return value;
}

Value as_criterion(Value value) {
  value.role = squall::KeyRole::criterion;
  return value;
}

Value as_aim(Value value) {
  value.role = squall::KeyRole::aim;
  return value;
}

Value as_target(Value value) {
  value.role = squall::KeyRole::target;
  return value;
}

Value map(const std::string& name, const std::function<void(Form&)>& fields) {
  Value value{.expected = "a map"};
  value.read = [name, fields](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::map) {
      std::string hint = space_hint(node.text);
      if (hint.empty() && reading.errors.size() < kMaxErrors)
        hint = hint_on_bare_step(name, node.text);
      return reading.refuse(node, fmt::format("a map for {}", name), hint);
    }
    ReadForm form(name, node, reading);
    fields(form);
    form.finish();
  };
  value.write = [fields] {
    WriteForm form;
    fields(form);
    return form.release();
  };
  value.sample = [fields](Sampler& s) { return s.map(fields); };
  value.list = [name, fields](Listing& listing) {
    if (!listing.maps.insert(name).second) return;
    ListForm form(name, listing);
    fields(form);
  };
  return value;
}

}  // namespace scenario
