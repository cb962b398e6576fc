// SPDX-License-Identifier: Apache-2.0
// A fault lists its parameters once, beside its struct. Everything that reads or writes faults
// walks that list: the scenario language, the control messages to the proxy and to nodes, the
// evidence, and the texts of a run.
//
//   struct Loss {
//     double percent = 0;
//
//     static constexpr std::string_view kName = "loss";
//     static constexpr squall::FaultTraits kTraits =
//         squall::of_messages("drop packets", "percent: 10..60, with: [$links, $lasting]");
//     static constexpr auto parameters() {
//       return std::tuple(squall::required("percent", &Loss::percent, 0, 100));
//     }
//   };
//
// The type of a parameter decides how it is written:
//
//   type            in a scenario           in JSON
//   double          percent: 12.5           "percent":12.5         always a percentage
//   Microseconds    latency: 80ms           "latency_us":80000
//   Rate            rate: 1.1               "rate_ppm":1100000
//   std::uint64_t   gap: 5                  "gap":5
//   enumeration     distribution: normal    "distribution":"normal"
//   std::string     file: "*.wal"           "file":"*.wal"         empty if it is absent
//
// An enumeration has a function words_of() beside it, which returns the words of its values in
// their order.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <variant>

#include <fmt/format.h>

#include "proxy/wire/fault_traits.h"
#include "proxy/wire/json.h"
#include "proxy/wire/result.h"

namespace squall {

using Microseconds = std::chrono::microseconds;

// The speed of a clock in millionths of the right speed: 1'100'000 gains 100 ms a second.
struct Rate {
  std::uint64_t ppm = 1'000'000;
  friend auto operator<=>(const Rate&, const Rate&) = default;
};

// What a key of a scenario means to the code that draws, shrinks or fits scenarios.
enum class KeyRole : std::uint8_t {
  plain,
  amount,     // a smaller value is a simpler scenario, and no harsher one
  pressure,   // an amount of which more gives a failure more chances
  criterion,  // it says how the run is judged: a correct system could fail with another value
  aim,        // it says whom a fault hits
  target,     // an aim whose nodes the id of the fault then stands for
};

template <class Fault, class T>
struct Parameter {
  std::string_view name;  // snake_case, as in a scenario
  T Fault::*member;
  T least;  // a scenario may say `least` to `most`, both included
  T most;
  bool required = false;  // a scenario must say it
  KeyRole role = KeyRole::plain;

  constexpr Parameter as(KeyRole its_role) const {
    return {name, member, least, most, required, its_role};
  }

  // Whether a message may carry this value. The default always is valid, since it ends the fault:
  // `slow` with per_event 0 makes a node as fast as before.
  constexpr bool allows(const T& value) const { return is_sayable(value) || is_default(value); }
  // Whether a scenario can only omit this value: an optional parameter with a default outside its
  // range, such as `count` with 0 for no limit.
  constexpr bool is_absent(const T& value) const {
    return !required && is_default(value) && !is_sayable(value);
  }
  constexpr bool is_default(const T& value) const { return value == Fault{}.*member; }

 private:
  constexpr bool is_sayable(const T& value) const { return least <= value && value <= most; }
};

// A text is always optional.
template <class Fault>
struct Parameter<Fault, std::string> {
  std::string_view name;
  std::string Fault::*member;
  std::size_t longest = 0;  // characters, in a scenario
  bool required = false;
  KeyRole role = KeyRole::plain;

  bool is_absent(const std::string& value) const { return value.empty(); }
  bool is_default(const std::string& value) const { return value.empty(); }
};

template <class Fault>
constexpr Parameter<Fault, std::string> optional_text(std::string_view name,
                                                      std::string Fault::*member,
                                                      std::size_t longest) {
  return {name, member, longest};
}

template <class Fault, class T>
constexpr Parameter<Fault, T> required(std::string_view name, T Fault::*member,
                                       std::type_identity_t<T> least,
                                       std::type_identity_t<T> most) {
  return {name, member, least, most, true};
}

// A scenario that omits the parameter gets the default of the struct.
template <class Fault, class T>
constexpr Parameter<Fault, T> optional(std::string_view name, T Fault::*member,
                                       std::type_identity_t<T> least,
                                       std::type_identity_t<T> most) {
  return {name, member, least, most, false};
}

template <class Enum>
constexpr Enum last_of() {
  return static_cast<Enum>(words_of(Enum{}).size() - 1);
}

template <class Fault, class Enum>
requires std::is_enum_v<Enum>
constexpr Parameter<Fault, Enum> optional(std::string_view name, Enum Fault::*member) {
  return {name, member, Enum{}, last_of<Enum>(), false};
}

// The fault of this type before its parameters are read. Its default values mean that there is no
// fault; a fault without parameters has a member function begun() for the value that is one.
template <class Fault>
constexpr Fault begun() {
  if constexpr (requires { Fault::begun(); }) {
    return Fault::begun();
  } else {
    return {};
  }
}

// Calls visit(parameter, value) for each parameter in the order of the list; `value` refers to the
// member of `fault`.
template <class Fault, class Visit>
void for_each_parameter(Fault& fault, Visit&& visit) {
  std::apply([&](const auto&... parameter) { (visit(parameter, fault.*parameter.member), ...); },
             std::remove_const_t<Fault>::parameters());
}

// The word for the fault that the variant holds, such as "delay".
template <class... Faults>
std::string_view name_of(const std::variant<Faults...>& fault) {
  return std::visit([](const auto& one) { return one.kName; }, fault);
}

template <class Fault, class T>
std::string json_key(const Parameter<Fault, T>& parameter) {
  std::string key(parameter.name);
  if constexpr (std::is_same_v<T, Microseconds>) key += "_us";
  if constexpr (std::is_same_v<T, Rate>) key += "_ppm";
  return key;
}

inline double json_value(double percentage) {
  return percentage;
}
inline std::int64_t json_value(Microseconds duration) {
  return duration.count();
}
inline std::uint64_t json_value(Rate rate) {
  return rate.ppm;
}
inline std::uint64_t json_value(std::uint64_t number) {
  return number;
}
inline std::string_view json_value(const std::string& text) {
  return text;
}
template <class Enum>
requires std::is_enum_v<Enum> std::string_view json_value(Enum value) {
  return words_of(value).at(static_cast<std::size_t>(value));
}

// Appends the parameters as fields of the open object, without those that have no value.
template <class Fault>
void append_parameters(proxy::JsonLine& line, const Fault& fault) {
  for_each_parameter(fault, [&](const auto& parameter, const auto& value) {
    if (!parameter.is_absent(value)) line.field(json_key(parameter), json_value(value));
  });
}

template <class Reader>
void read_value(Reader& in, std::string_view key, double& value) {
  value = in.decimal(key);
}
template <class Reader>
void read_value(Reader& in, std::string_view key, Microseconds& value) {
  value = Microseconds(in.integer(key));
}
template <class Reader>
void read_value(Reader& in, std::string_view key, Rate& value) {
  value.ppm = in.number(key);
}
template <class Reader>
void read_value(Reader& in, std::string_view key, std::uint64_t& value) {
  value = in.number(key);
}
template <class Reader>
void read_value(Reader& in, std::string_view key, std::string& value) {
  value = in.text(key);
}
template <class Reader, class Enum>
requires std::is_enum_v<Enum>
void read_value(Reader& in, std::string_view key, Enum& value) {
  const std::string word(in.text(key));
  const auto words = words_of(value);
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == word) {
      value = static_cast<Enum>(i);
      return;
    }
  }
  in.fail(fmt::format("'{}' can't be '{}'", key, word));
}

// Two values that exclude each other.
struct Contradiction {
  std::string_view parameter;  // one of the two
  std::string_view text;       // "a constant delay has no jitter"
};

// Fails if a value is out of range, or if the struct has a member function contradiction() and
// that returns one.
template <class Fault>
Result<void> check_parameters(const Fault& fault) {
  Result<void> result;
  for_each_parameter(fault, [&](const auto& parameter, const auto& value) {
    if constexpr (requires { parameter.least; }) {
      if (!result || parameter.allows(value)) return;
      result =
          Error{fmt::format("{} {} is not within {} and {}", json_key(parameter), json_value(value),
                            json_value(parameter.least), json_value(parameter.most))};
    }
  });
  if constexpr (requires { fault.contradiction(); }) {
    if (const auto found = fault.contradiction(); result && found) {
      result = Error{std::string(found->text)};
    }
  }
  return result;
}

// Reads the parameters from the fields of an object; an optional one may be missing. `in` keeps
// the first error. It has has(key), fail(text) and, for the types that occur, decimal(key),
// integer(key), number(key) and text(key).
template <class Fault, class Reader>
Fault read_parameters(Reader& in) {
  Fault fault = begun<Fault>();
  for_each_parameter(fault, [&](const auto& parameter, auto& value) {
    const std::string key = json_key(parameter);
    if (parameter.required || in.has(key)) read_value(in, key, value);
  });
  if (const auto valid = check_parameters(fault); !valid) in.fail(valid.error());
  return fault;
}

// Reads the alternative of the variant `Fault` that has this name; nullopt if none has.
template <class Fault, std::size_t Index = 0, class Reader>
std::optional<Fault> read_fault(Reader& in, std::string_view name) {
  if constexpr (Index == std::variant_size_v<Fault>) {
    return std::nullopt;
  } else {
    using Candidate = std::variant_alternative_t<Index, Fault>;
    if (name == Candidate::kName) return read_parameters<Candidate>(in);
    return read_fault<Fault, Index + 1>(in, name);
  }
}

}  // namespace squall
