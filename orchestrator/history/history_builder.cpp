// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/history_builder.h"

#include <algorithm>
#include <system_error>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"
#include "proxy/wire/numbers.h"

namespace linearizability {
namespace {

using squall::Error;
using squall::Result;

constexpr Timestamp kDiscarded = -1;
// The only key of a history without keys.
constexpr Scalar kOnlyKey{Scalar::Kind::atom, "register"};

std::optional<Kind> kind_from(std::string_view function) {
  if (function == "read" || function == "get") return Kind::read;
  if (function == "write" || function == "put") return Kind::write;
  if (function == "append" || function == "add") return Kind::append;
  if (function == "cas") return Kind::cas;
  return std::nullopt;
}

bool is_pair(const Form& form) {
  return form.is_list() && form.size() == 2;
}

bool is_nil(const Form& form) {
  return form.scalar().kind == Scalar::Kind::nil;
}

// True for a value without wrappers, see history_builder.h.
bool is_plain(const Form& value, Kind kind) {
  if (value.is_map()) return !value.field("value").is_absent();
  if (kind != Kind::cas) return value.is_scalar();
  return is_pair(value) && value.first().is_scalar() && value.first().next().is_scalar();
}

bool is_whole(const Scalar& scalar) {
  return scalar.kind == Scalar::Kind::atom && squall::parse_number<std::int64_t>(scalar.text);
}

std::string shown(const Scalar& scalar) {
  std::string scratch;
  if (scalar.kind == Scalar::Kind::absent) return "nothing";
  if (scalar.kind == Scalar::Kind::nil) return "nil";
  return report::brief(literal_of(scalar, scratch));
}

}  // namespace

std::string_view literal_of(const Scalar& scalar, std::string& scratch) {
  if (scalar.is_empty()) return {};
  if (scalar.kind == Scalar::Kind::atom) return scalar.text;
  return scratch.assign("\"").append(scalar.text).append("\"");
}

HistoryBuilder::HistoryBuilder(Model model, std::optional<FailedCas> failed_cas)
    : model_(model), failed_cas_(failed_cas) {
  history_.verbatim = model != Model::key_value;
  history_.counts = model == Model::counter;
  if (history_.counts) history_.initial = history_.values.intern("0");
}

Result<void> HistoryBuilder::add(const Event& event) {
  if (event.of_squall && model_ != Model::key_value) {
    return Error{"squall's own history needs the model kv"};
  }
  const auto kind = kind_from(event.function);
  if (!kind || !has_function(model_, event.function)) {
    return Error{fmt::format("the model {} has no function {}", name_of(model_),
                             report::brief(event.function))};
  }
  ++now_;
  return event.type == "invoke" ? invoke(event, *kind) : complete(event, *kind);
}

// Finds the wrappers of an invocation's value.
Result<HistoryBuilder::Wrapping> HistoryBuilder::wrapping_of(const Event& event, Kind kind) {
  const Form& value = event.value;
  if (event.of_squall || is_plain(value, kind)) return Wrapping{};
  if (is_pair(value) && value.first().is_scalar()) {
    const Form rest = value.first().next();
    if (is_plain(rest, kind)) {
      return is_nil(value.first()) ? Wrapping{.version = true} : Wrapping{.key = true};
    }
    if (is_pair(rest) && is_nil(rest.first()) && is_plain(rest.first().next(), kind)) {
      return Wrapping{.key = true, .version = true};
    }
  }
  if (kind == Kind::cas && value.is_scalar()) {
    return Error{"the value of a cas must be [expected new]"};
  }
  return Error{"the value must be a scalar, [key value], or the [expected new] of a cas"};
}

Result<void> HistoryBuilder::check_wrapping(const Event& event, Kind kind) {
  const Result<Wrapping> wrapping = wrapping_of(event, kind);
  if (!wrapping) return Error{wrapping.error()};
  if (wrapping->key && !event.key.is_absent()) {
    return Error{"the operation has a key as a field and another one in its value"};
  }
  const bool keyed = wrapping->key || !event.key.is_absent();
  if (keyed_.value_or(keyed) != keyed) {
    return Error{keyed ? "the operation has a key, but earlier operations have none"
                       : "the operation has no key, but earlier operations have one"};
  }
  keyed_ = keyed;
  const bool empty = event.value.is_scalar() && event.value.scalar().is_empty();
  if (kind == Kind::read && empty) return {};  // it shows no wrapper
  if (wrapping_.value_or(*wrapping) != *wrapping) {
    return Error{"the value has another form than those of earlier operations"};
  }
  wrapping_ = *wrapping;
  return {};
}

// Takes the arguments or the result from a value without wrappers.
bool HistoryBuilder::take_value(const Form& value, Kind kind, Parts& parts) {
  if (kind == Kind::cas && is_pair(value)) {
    parts.expected = value.first().scalar();
    parts.argument = value.first().next().scalar();
    return is_plain(value, kind);
  }
  parts.argument = value.scalar();
  return value.is_scalar();
}

Result<HistoryBuilder::Parts> HistoryBuilder::unwrap(const Event& event, Kind kind) const {
  if (!event.key.is_scalar()) return Error{"the key must be a scalar, not a list or a map"};
  Parts parts;
  parts.key = event.key.scalar();
  Form value = event.value;
  if (event.of_squall) {
    parts.argument = value.scalar();
    parts.expected = event.expected.scalar();
    return parts;
  }
  const Wrapping wrapping = wrapping_.value_or(Wrapping{});
  const bool completes = event.type == "fail" || event.type == "info";
  if (wrapping.key) {  // a failed operation may have only the cause as its value
    const bool keyed = is_pair(value) && value.first().is_scalar();
    if (!keyed && !completes && !(value.is_scalar() && value.scalar().is_empty()))
      return Error{"the value must be [key value], as in earlier operations"};
    parts.key = keyed ? value.first().scalar() : Scalar{};
    value = keyed ? value.first().next() : Form{};
  }
  Form version;
  if (value.is_map()) {
    version = value.field("version");
    value = value.field("value");
  } else if (wrapping.version && is_pair(value)) {
    version = value.first();
    value = version.next();
  }
  parts.version = number_from(version.scalar()).value_or(0);
  if (!completes && !version.is_absent() && !is_nil(version) && !number_from(version.scalar()))
    return Error{"the version must be a whole number"};
  if (take_value(value, kind, parts) || completes) return parts;
  return Error{"the value must be a scalar, [key value], or the [expected new] of a cas"};
}

Result<void> HistoryBuilder::invoke(const Event& event, Kind kind) {
  if (Result<void> wrapped = check_wrapping(event, kind); !wrapped) return wrapped;
  const Result<Parts> unwrapped = unwrap(event, kind);
  if (!unwrapped) return Error{unwrapped.error()};
  const Parts& parts = *unwrapped;
  Operation operation;
  operation.call = now_;
  operation.kind = kind;
  operation.line = event.line;
  if (kind != Kind::read) {
    if (parts.argument.kind == Scalar::Kind::absent) return Error{"the operation has no value"};
    if (history_.counts && parts.argument.is_empty()) return Error{"the add has no number"};
    const Result<Value> argument = store(parts.argument);
    if (!argument) return Error{argument.error()};
    operation.argument = *argument;
  }
  if (kind == Kind::cas) {
    const Result<Value> expected = store(parts.expected);
    if (!expected) return Error{expected.error()};
    operation.expected = *expected;
  }
  const Result<std::uint32_t> client =
      pairing_.invoke(event, static_cast<std::uint32_t>(history_.operations.size()));
  if (!client) return Error{client.error()};
  operation.client = *client;
  operation.key = keys_.number_of(*keyed_ ? parts.key : kOnlyKey);
  history_.operations.push_back(operation);
  return {};
}

Result<void> HistoryBuilder::complete(const Event& event, Kind kind) {
  const Result<Pairing::Pending> pending = pairing_.complete(event);
  if (!pending) return Error{pending.error()};
  const Result<Parts> unwrapped = unwrap(event, kind);
  if (!unwrapped) return Error{unwrapped.error()};
  const Parts& parts = *unwrapped;
  Operation& operation = history_.operations[pending->operation];
  if (!parts.key.is_empty() && !keys_.is(operation.key, parts.key)) {
    return Error{fmt::format("the key is {}, but the invocation in line {} has another one",
                             shown(parts.key), operation.line)};
  }
  operation.log_index = std::max(event.log_index, parts.version);
  if (event.type == "ok") {
    operation.ret = now_;
    return succeed(operation, event, parts);
  }
  if (event.type == "fail") {
    fail(operation, event, parts);
  } else if (kind == Kind::read) {
    operation.call = kDiscarded;
  }
  return {};
}

Result<void> HistoryBuilder::succeed(Operation& operation, const Event& event, const Parts& parts) {
  operation.outcome = Outcome::ok;
  if (operation.kind == Kind::read) {
    if (parts.argument.kind == Scalar::Kind::absent) {
      return Error{"the completed read has no value"};
    }
    const Result<Value> output = store(parts.argument);
    if (!output) return Error{output.error()};
    operation.output = *output;
  } else if (event.of_squall && operation.kind == Kind::cas) {
    if (!event.swapped) return Error{"the completed cas has no field swapped"};
    if (*event.swapped) return {};
    operation.outcome = Outcome::cas_failed;
    operation.output = *store(parts.argument);
  } else {
    // Some clients repeat the arguments in the completion, others leave them out.
    const bool repeats =
        (parts.argument.is_empty() || equals(operation.argument, parts.argument)) &&
        (parts.expected.is_empty() || equals(operation.expected, parts.expected));
    if (!repeats) {
      return Error{fmt::format("the value is {}, but the invocation in line {} has another one",
                               shown(parts.argument), operation.line)};
    }
  }
  if (parts.version != 0) see_version(operation);
  return {};
}

void HistoryBuilder::fail(Operation& operation, const Event& event, const Parts& parts) {
  // The store has answered: it has no value. A cas that expects nil may still need the key to
  // exist.
  const bool observes =
      operation.kind == Kind::read || (operation.kind == Kind::cas && operation.expected != kNil);
  if (event.finds_no_key && observes && !history_.counts) {
    operation.ret = now_;
    operation.outcome = operation.kind == Kind::read ? Outcome::ok : Outcome::cas_failed;
    without_key_.insert(operation.call);
    return;
  }
  if (operation.kind != Kind::read) failed_writes_.push_back(operation);
  const FailedCas meaning =
      failed_cas_.value_or(event.names_cause ? FailedCas::found_another : FailedCas::no_effect);
  // One that reports another cause says nothing about the value.
  const bool compared =
      operation.kind == Kind::cas && !event.error && parts.expected.kind != Scalar::Kind::absent &&
      equals(operation.expected, parts.expected) && equals(operation.argument, parts.argument);
  if (!compared || meaning == FailedCas::no_effect) {
    operation.call = kDiscarded;
    return;
  }
  operation.ret = now_;
  operation.outcome = Outcome::cas_failed_without_output;
  ++found_another_;
}

// A successful compare-and-set saw its expected value one version earlier.
void HistoryBuilder::see_version(const Operation& operation) {
  history_.versioned = true;
  if (operation.kind == Kind::read) {
    sightings_.push_back({operation.key, operation.log_index, operation.output});
  } else if (operation.kind == Kind::cas) {
    sightings_.push_back({operation.key, operation.log_index - 1, operation.expected});
  }
}

Result<Value> HistoryBuilder::store(const Scalar& scalar) {
  if (history_.counts && !scalar.is_empty() && !is_whole(scalar)) {
    return Error{fmt::format("a counter holds whole numbers of 64 bits, not {}", shown(scalar))};
  }
  return history_.values.intern(history_.verbatim ? literal_of(scalar, scratch_) : scalar.text);
}

bool HistoryBuilder::equals(Value value, const Scalar& scalar) const {
  const std::string_view text = history_.values.at(value);
  if (!history_.verbatim || scalar.kind != Scalar::Kind::text) return text == scalar.text;
  return text.starts_with('"') && text.substr(1, text.size() - 2) == scalar.text;
}

HistoryBuilder::Built HistoryBuilder::finish() {
  for (const std::uint32_t pending : pairing_.pending()) {
    Operation& operation = history_.operations[pending];
    if (operation.kind == Kind::read) operation.call = kDiscarded;
  }
  Built built;
  built.has_only_writes = std::ranges::all_of(history_.operations, [](const Operation& o) {
    return o.kind == Kind::write || o.kind == Kind::append;
  });
  built.left_out =
      std::erase_if(history_.operations, [](const Operation& o) { return o.call == kDiscarded; });
  for (std::size_t index = 0; index < history_.operations.size(); ++index) {
    if (without_key_.contains(history_.operations[index].call)) built.without_key.push_back(index);
  }
  built.failed_writes = std::move(failed_writes_);
  built.found_another = found_another_;
  history_.keys = keys_.release();
  history_.clients = pairing_.release_names();
  if (history_.versioned) {
    built.stale_version = falling_version(history_);
    built.unordered_keys = attribute_versions(history_, sightings_);
  }
  built.history = std::move(history_);
  return built;
}

}  // namespace linearizability
