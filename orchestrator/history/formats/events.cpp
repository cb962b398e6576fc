// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/events.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/history/formats/foreign.h"

namespace linearizability {
namespace {

constexpr std::string_view kBlank = " \t\r";

// The fields of an event that may not occur twice.
enum Field : unsigned {
  kProcess = 1,
  kType = 2,
  kFunction = 4,
  kKey = 8,
  kValue = 16,
  kExpected = 32,
  kSwapped = 64,
  kRequest = 128,
  kLogIndex = 256,
  kIndex = 512,
};

// The name of a type or function, without the colon of a keyword.
std::string_view word(const Form& form) {
  std::string_view text = form.scalar().text;
  if (text.starts_with(':')) text.remove_prefix(1);
  return text;
}

std::string_view first_word(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlank), text.size()));
  return text.substr(0, text.find_first_of(kBlank));
}

// True for a line such as `0 :invoke :read nil`.
bool is_operation(std::string_view line) {
  const std::string_view process = first_word(line);
  if (process.empty()) return false;
  const auto after = static_cast<std::size_t>(process.data() + process.size() - line.data());
  std::string_view type = first_word(line.substr(after));
  if (type.starts_with(':')) type.remove_prefix(1);
  return type == "invoke" || type == "ok" || type == "fail" || type == "info";
}

// A log line begins with its level or its date.
bool begins_log(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const std::string_view word = first_word(text.substr(0, text.find('\n')));
  for (const std::string_view level : {"INFO", "WARN", "ERROR", "DEBUG", "TRACE", "FATAL"}) {
    if (word == level) return true;
  }
  constexpr std::string_view kDate = "0000-00-00";
  return word.size() >= kDate.size() &&
         std::equal(kDate.begin(), kDate.end(), word.begin(), [](char pattern, char c) {
           return pattern == '0' ? std::isdigit(static_cast<unsigned char>(c)) != 0 : c == pattern;
         });
}

struct LogMessage {
  std::size_t begin = 0;  // offset in the line
  bool names_cause = false;
};

// Finds the operation in a line of Jepsen's log. Its layout has changed over the years, but the
// operation always follows the name of the logger.
std::optional<LogMessage> operation_in(std::string_view line) {
  for (const std::string_view logger : {"jepsen.util", "jepsen.print"}) {
    std::size_t at = line.find(logger);
    if (at == line.npos) continue;
    at += logger.size();
    LogMessage message;
    if (line.substr(at).starts_with(" - ")) {
      message.names_cause = true;
      at += 3;
    } else if (line.substr(at).starts_with(": ")) {
      at += 2;
    }
    message.begin = at;
    if (is_operation(line.substr(at))) return message;
  }
  return std::nullopt;
}

// Where an operation begins that Jepsen's logger has printed as a map, not in columns.
std::optional<std::size_t> map_in(std::string_view line) {
  const std::size_t logger = std::min(line.find("jepsen.util"), line.find("jepsen.print"));
  if (logger == line.npos) return std::nullopt;
  const std::size_t begin = line.find_first_not_of(" -:", line.find(' ', logger));
  const bool is_map = begin != line.npos && line[begin] == '{' &&
                      line.find(":process ") != line.npos && line.find(":type ") != line.npos;
  return is_map ? std::optional(begin) : std::nullopt;
}

// The output of a test may have other lines before the log.
bool is_log(std::string_view text) {
  constexpr std::size_t kSearched = std::size_t{1} << 20;
  if (begins_log(text)) return true;
  for (text = text.substr(0, kSearched); !text.empty();) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::string_view bare =
        line.substr(std::min(line.find_first_not_of(" \t[("), line.size()));
    if (bare.starts_with('{') || bare.starts_with(';') || is_operation(bare)) return false;
    if (operation_in(line)) return true;
  }
  return false;
}

// What follows the value of a successful operation can be an error, but no further value.
bool begins_error(std::string_view text) {
  return text.starts_with(':') || text.starts_with("[:") || text.starts_with('{');
}

constexpr const char* kTwoValues = "the operation has more values than its invocation";

// `:key-does-not-exist`, alone or before a text: [:key-does-not-exist "no such key"]. In columns,
// Jepsen prints that text without its quotes, so an error need not be a readable form.
bool names_missing_key(std::string_view error) {
  error.remove_prefix(std::min(error.find_first_not_of(" \t[(\":"), error.size()));
  return error.substr(0, error.find_first_of(" \t\r,\"])")) == "key-does-not-exist";
}

bool names_missing_key(const Form& error) {
  return names_missing_key((error.is_list() ? error.first() : error).scalar().text);
}

}  // namespace

// The process, type, function and value of an operation, with a key before the value if there are
// five.
struct EventReader::Columns {
  std::array<Form, 5> forms;
  std::size_t count = 0;

  bool invokes() const { return word(forms[1]) == "invoke"; }
};

EventReader::EventReader(std::string_view text) : reader_(text), log_(is_log(text)) {}

std::string EventReader::error() const {
  if (reader_.error().empty()) return {};
  return fmt::format("{}: {}", place_.line, reader_.error());
}

EventReader::Found EventReader::fail(std::string error) {
  reader_.fail(std::move(error));
  return Found::end;
}

bool EventReader::next(Event& event) {
  for (;;) {
    const Found found = read_record(event);
    if (found == Found::end) return false;
    if (found == Found::other) continue;
    // The nemesis injects faults; it is not a client.
    const std::string_view process = event.process.text;
    if (process != "nemesis" && process != ":nemesis") return true;
  }
}

EventReader::Found EventReader::read_record(Event& event) {
  reader_.clear();
  const bool lines = log_ || in_error_;
  const char c = lines ? ' ' : reader_.peek();
  if (lines && !reader_.begin_line()) return Found::end;
  place_ = reader_.place();
  event = Event{.line = place_.line};
  if (lines) return log_ ? read_log_line(event) : read_line(event);
  if (c == '\0') return in_list_ ? fail("the file ends within the list of operations") : Found::end;
  if (c == '{') return read_map(event);
  if (c == '[' || c == '(') return open_list(event);
  if (c == ']' || c == ')') return close_list();
  if (in_list_) return fail(fmt::format("unexpected '{}': expected an operation", c));
  return read_line(event);
}

// The list either contains all operations or is one operation.
EventReader::Found EventReader::open_list(Event& event) {
  reader_.next();
  const char c = reader_.peek();
  if (c == '{' || c == '[' || c == '(' || c == ']' || c == ')') {
    if (in_list_) return fail("a list of operations within another one");
    in_list_ = true;
    return Found::other;
  }
  reader_.go_to(place_);
  Form list;
  if (!reader_.read(list)) return Found::end;
  Columns columns;
  for (Form item = list.first(); !item.is_absent(); item = item.next()) {
    if (columns.count == columns.forms.size()) {
      return fail("more items than process, type, function, key and value");
    }
    columns.forms.at(columns.count++) = item;
  }
  return set_columns(event, columns);
}

EventReader::Found EventReader::close_list() {
  if (!in_list_) return fail("a list is closed that was not opened");
  in_list_ = false;
  reader_.next();
  return Found::other;
}

// An error may contain anything, also newlines.
EventReader::Found EventReader::read_line(Event& event) {
  const std::string_view line = reader_.rest_of_line();
  if (!is_operation(line)) {
    if (!in_error_) return fail(foreign_line(line));
    reader_.skip_line();
    return Found::other;
  }
  return read_columns(event);
}

EventReader::Found EventReader::read_log_line(Event& event) {
  const auto message = operation_in(reader_.rest_of_line());
  if (!message) {
    const auto map = has_columns_ ? map_in(reader_.rest_of_line()) : std::nullopt;
    if (!map) {
      reader_.skip_line();
      return Found::other;
    }
    reader_.go_to({place_.offset + *map, place_.line});
    return read_map(event);
  }
  has_columns_ = true;
  event.names_cause = message->names_cause;
  reader_.go_to({place_.offset + message->begin, place_.line});
  return read_columns(event);
}

EventReader::Found EventReader::read_columns(Event& event) {
  if (first_word(reader_.rest_of_line()) == ":nemesis") {  // its values may be unreadable
    reader_.skip_line();
    return Found::other;
  }
  Columns columns;
  const auto expected = [&] {
    return columns.count < 2 || columns.invokes() || has_key_ ? std::size_t{5} : std::size_t{4};
  };
  while (columns.count < expected() && reader_.more_in_line()) {
    if (!reader_.read(columns.forms.at(columns.count++))) return Found::end;
  }
  in_error_ = reader_.more_in_line();
  if (in_error_ && columns.invokes()) {
    return fail("more columns than process, type, function, key and value");
  }
  if (in_error_ && word(columns.forms[1]) == "ok" && !begins_error(reader_.rest_of_line()))
    return fail(kTwoValues);
  event.error = in_error_;
  event.finds_no_key = names_missing_key(reader_.rest_of_line());
  reader_.skip_line();
  return set_columns(event, columns);
}

EventReader::Found EventReader::set_columns(Event& event, Columns& columns) {
  if (columns.count < 3) return fail("an operation has the form `process type function value`");
  if (columns.invokes()) has_key_ = columns.count == 5;
  event.process = columns.forms[0].scalar();
  event.type = word(columns.forms[1]);
  event.function = word(columns.forms[2]);
  if (has_key_) event.key = columns.forms[3];
  event.value = columns.forms[has_key_ ? 4 : 3];
  if (has_key_ || columns.count < 5) return Found::event;
  event.error = true;
  const Form& last = columns.forms[4];
  const Scalar cause = (last.is_list() ? last.first() : last).scalar();
  event.finds_no_key = names_missing_key(last);
  if (event.type == "ok" && !last.is_map() && !cause.text.starts_with(':')) return fail(kTwoValues);
  return Found::event;
}

EventReader::Found EventReader::read_map(Event& event) {
  Form map;
  if (!reader_.read(map)) return Found::end;
  seen_ = 0;
  event.of_squall = map.field("type").is_absent() && !map.field("event").is_absent();
  for (Form name = map.first(); !name.is_absent(); name = name.next().next()) {
    const Form value = name.next();
    if (value.is_absent()) return fail("a field without a value");
    const bool fine = event.of_squall ? set_own_field(event, word(name), value)
                                      : set_field(event, word(name), value);
    if (!fine) return Found::end;
  }
  // Elle knows a transaction by its value. A failed one may have none.
  if (event.function.empty() && !event.of_squall &&
      (bare_transactions_ || (event.value.is_list() && event.value.first().is_list()))) {
    bare_transactions_ = true;
    event.function = "txn";
  }
  if (event.type.empty() || event.function.empty()) return fail(foreign_record(map));
  return Found::event;
}

bool EventReader::set_field(Event& event, std::string_view name, const Form& value) {
  if (name == "process") {
    event.process = value.scalar();
    return once(kProcess);
  }
  if (name == "type") {
    event.type = word(value);
    return once(kType);
  }
  if (name == "f") {
    event.function = word(value);
    return once(kFunction);
  }
  if (name == "error") {
    event.error = !value.is_scalar() || !value.scalar().is_empty();
    event.finds_no_key = names_missing_key(value);
    return true;
  }
  if (name == "index") {
    event.index = number_from(value.scalar());
    return once(kIndex);
  }
  return set_shared_field(event, name, value);
}

bool EventReader::set_own_field(Event& event, std::string_view name, const Form& value) {
  if (name == "event") {
    event.type = word(value);
    return once(kType);
  }
  if (name == "client") {
    event.process = value.scalar();
    return once(kProcess);
  }
  if (name == "op") {
    event.function = word(value);
    return once(kFunction);
  }
  if (name == "expected") {
    event.expected = value;
    return once(kExpected);
  }
  if (name == "swapped") {
    if (word(value) == "true" || word(value) == "false") event.swapped = word(value) == "true";
    return once(kSwapped);
  }
  if (name == "request") {
    event.request = number_from(value.scalar()).value_or(0);
    return once(kRequest);
  }
  if (name == "log_index") {
    event.log_index = number_from(value.scalar()).value_or(0);
    return once(kLogIndex);
  }
  return set_shared_field(event, name, value);
}

bool EventReader::set_shared_field(Event& event, std::string_view name, const Form& value) {
  if (name == "key") {
    event.key = value;
    return once(kKey);
  }
  if (name == "value") {
    event.value = value;
    return once(kValue);
  }
  return true;
}

bool EventReader::once(unsigned field) {
  if ((seen_ & field) != 0) return reader_.fail("duplicate field");
  seen_ |= field;
  return true;
}

}  // namespace linearizability
