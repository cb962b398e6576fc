// SPDX-License-Identifier: Apache-2.0
// The scenario language is described once, by the functions in language.h, and used four ways: to
// read a file, to write a file, to list all keys for the reference page, and to make up scenarios
// for tests.
//
// A Form represents one map of a file. A describing function names the map's keys in order, binds
// each to a field of the scenario through a Value, and states the rules between the keys. The kind
// of Form that is passed in decides whether the function fills the fields, writes them out, or
// lists the keys:
//
//   void kill_fields(Form& f, KillFault& kill) {
//     f.required("target", target(kill.target));
//     f.optional("restart_after", ...);
//   }
#pragma once

#include <concepts>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {

struct Capability;

// A word of a file, and what it needs from the kinds.
struct Need {
  const Capability* capability = nullptr;
  Position at{};
  std::string what{};       // as an error quotes it: "'fault: kill'"
  bool aims_fault = false;  // it says whom a fault hits
};

// The state of the reader, apart from the scenario.
struct Reading {
  std::string file;
  Errors errors{};
  unsigned nodes = kMaxNodes;  // the size of the cluster, once `cluster` has been read
  unsigned faults = 0;         // the number of fault steps read so far

  // The ways in which later steps may use an id.
  struct Id {
    bool heals = false;     // `heal` can end the fault
    bool holds = false;     // `release` can let its messages go
    bool network = false;   // `affected` can count its messages
    bool nodes = false;     // it is a target
    bool leader = false;    // ID+K is a target
    bool fault = false;     // no other step may have the same id
    bool mark = false;      // messages can be counted from it
    bool commands = false;  // it names the commands of a `start`
    bool moment = true;     // `since` may refer to it
  };
  std::map<std::string, Id, std::less<>> ids{};
  std::set<std::string> clerks{};  // of the operations read so far
  ClusterSpec cluster{};
  bool has_workload = false;
  unsigned time_scale = 1;    // multiplies the durations that are read
  std::vector<Need> needs{};  // without those of steps with `if_supported`

  // The node's value needs this.
  void need(const YamlNode& node, const Capability& capability);
  void fail(Position at, std::string message);
  // Reports "'append' does not apply: the kind etcd has no append".
  void fail_for_kind(Position at, std::string_view what, const NodeKind& kind,
                     std::string_view lack, Advice advice = {});
  // The same with the lack and the advice of a capability.
  void fail_for_kind(Position at, std::string_view what, const NodeKind& kind,
                     const Capability& lacked);
  // Reports "expected a duration, found 'soon'", followed by the hint.
  void refuse(const YamlNode& node, std::string_view expected, std::string_view hint = {});
};

// One key of the language, as the reference page lists it.
struct Word {
  std::string map;  // the map that has it: "cluster", "fault: delay"
  std::string key;
  std::string expected;  // "a duration from 1ms to 1h"
  std::string fallback;  // the default as a file spells it, "required", or "" if there is none
  squall::KeyRole role = squall::KeyRole::plain;
};
struct Listing {
  std::vector<Word> words;
  std::multimap<std::string, std::string> shared;  // by map: the groups of keys that it has, too
  std::set<std::string> maps;  // already listed; ends the recursion, since `repeat` contains steps
};

class Form;
struct Value;

// Makes up values: each function returns one of its kind. The reader may still refuse it, because a
// value knows neither the other keys of its map nor the earlier steps.
class Sampler {
 public:
  using Sample = std::function<YamlNode(Sampler&)>;
  virtual ~Sampler() = default;

  virtual YamlNode text(std::size_t longest) = 0;
  virtual YamlNode number(std::uint64_t least, std::uint64_t most) = 0;
  virtual YamlNode decimal(double least, double most) = 0;
  virtual YamlNode duration(Duration least, Duration most) = 0;
  virtual YamlNode word(const std::vector<std::string_view>& words) = 0;
  virtual YamlNode node() = 0;
  virtual YamlNode new_id() = 0;
  virtual YamlNode id(bool Reading::Id::* use) = 0;  // of an earlier step
  // Each call of `next` adds an item to the list and returns its value.
  virtual YamlNode list(const std::function<Value()>& next) = 0;
  virtual YamlNode map(const std::function<void(Form&)>& fields) = 0;
  virtual YamlNode one_of(const std::vector<Sample>& alternatives) = 0;

  // For a sampler that describes all values instead of making one up, as the JSON Schema does.
  // A value that may contain itself has a name.
  virtual YamlNode named(const std::string& /*name*/, const Sample& sample) {
    return sample(*this);
  }
  // `sample` edits what it draws, so only `schema`, a JSON Schema, describes its values.
  virtual YamlNode edited(std::string_view /*schema*/, const Sample& sample) {
    return sample(*this);
  }
};

// Binds a field of the scenario to the syntax of its value.
struct Value {
  std::string expected;  // completes "expected ..."
  // Sets the field, or reports an error and leaves it unchanged.
  std::function<void(const YamlNode&, Reading&)> read{};
  // Returns nullopt if the key should be omitted.
  std::function<std::optional<YamlNode>()> write{};
  // Lists the keys inside. Set for maps and lists of maps only.
  std::function<void(Listing&)> list{};
  Sampler::Sample sample{};
  squall::KeyRole role = squall::KeyRole::plain;  // of its key
};

// The same value, for a key of this squall::KeyRole.
Value as_amount(Value value);
Value as_pressure(Value value);
Value as_criterion(Value value);
Value as_aim(Value value);
Value as_target(Value value);

// One of several forms that a map can take, such as the kinds of faults. `fields` describes the
// keys that belong to it. `fresh` resets the scenario's field to the defaults of this alternative
// first.
struct Alternative {
  std::string_view word;
  bool chosen = false;  // the scenario has this alternative
  std::function<void(Form&, bool fresh)> fields;
};

template <class T, class... Ts>
Alternative alternative(std::string_view word, std::variant<Ts...>& field,
                        void (*fields)(Form&, T&)) {
  return {word, std::holds_alternative<T>(field), [&field, fields](Form& form, bool fresh) {
            if (fresh) field.template emplace<T>();
            fields(form, std::get<T>(field));
          }};
}

// For a struct that serves several words, which its member `which` tells apart.
template <class T, class Which, class... Ts>
Alternative alternative(std::string_view word, std::variant<Ts...>& field, Which T::* which,
                        Which value, void (*fields)(Form&, T&)) {
  const T* now = std::get_if<T>(&field);
  return {word, now != nullptr && now->*which == value, [=, &field](Form& form, bool fresh) {
            if (fresh) field.template emplace<T>().*which = value;
            fields(form, std::get<T>(field));
          }};
}

class Form {
 public:
  virtual ~Form() = default;

  virtual void required(std::string_view key, const Value& value) = 0;
  virtual void optional(std::string_view key, const Value& value) = 0;
  // For a key that most maps of a large file lack: it saves the time to make the value.
  template <std::invocable Make>
  void seldom(std::string_view key, const Make& make) {
    if (!passes_over(key)) optional(key, make());
  }
  // The map must have exactly one of the alternatives' words as a key. That key is the first of the
  // alternative's fields. The reference page lists the alternatives once, under the name `group`.
  virtual void one_key_of(std::string_view group, const std::vector<Alternative>& alternatives) = 0;
  // The key's value must be one of the alternatives' words.
  virtual void one_word_of(std::string_view key, const std::vector<Alternative>& alternatives) = 0;

  // Keys that several maps have. The reference page lists them once, under the name `group`.
  virtual void shared(std::string_view /*group*/, const std::function<void(Form&)>& fields) {
    fields(*this);
  }

  // The same for one optional key. The keys of a group need not be neighbours in their maps.
  virtual void shared_key(std::string_view /*group*/, std::string_view key, const Value& value) {
    optional(key, value);
  }

  // A rule between keys. When a file is read and the rule is broken, the error points at the first
  // of `keys` that the file has. No error is reported if the value of one of the keys is itself
  // invalid.
  virtual void check(bool /*holds*/, std::initializer_list<std::string_view> /*keys*/,
                     const std::string& /*message*/) {}
  // The same for something that the scenario's kind may lack, as in Reading::fail_for_kind().
  virtual void check_kind(bool /*has_it*/, std::string_view /*key*/, const std::string& /*what*/,
                          const std::string& /*lack*/) {}
  // If a file has the key, its kinds must have the capability, which must outlive the reading.
  virtual void needs(std::string_view /*key*/, const Capability& /*capability*/) {}
  // The same if the need comes from the key's present value.
  virtual void value_needs(std::string_view /*key*/, const Capability& /*capability*/) {}
  // True if the fields are written to a file.
  virtual bool writing() const { return false; }
  // Null unless a file is read.
  virtual Reading* reading() { return nullptr; }
  // The position of the map; 0:0 unless a file is read.
  virtual Position at() const { return {}; }
  // True if a file is read and the map has the key.
  virtual bool has(std::string_view /*key*/) const { return false; }

 private:
  // In place of optional(). Returns false if the form needs the value.
  virtual bool passes_over(std::string_view /*key*/) { return false; }
};

// A map with these keys. Error messages and the reference page use its name.
Value map(const std::string& name, const std::function<void(Form&)>& fields);

}  // namespace scenario
