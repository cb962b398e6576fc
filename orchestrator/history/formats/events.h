// SPDX-License-Identifier: Apache-2.0
// Reads the events of a client history: the invocations of operations and their completions.
// docs/reference/histories.md describes the layouts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/history/formats/forms.h"

namespace linearizability {

// The strings and forms need to last until the next event.
struct Event {
  std::uint32_t line = 0;
  std::string_view type{};      // invoke ok fail info
  std::string_view function{};  // read write append cas txn ...
  Scalar process{};
  Form key{};          // if the event has a field for it
  Form value{};        // as Jepsen writes it, see history_builder.h
  bool error = false;  // the event names an error
  bool finds_no_key = false;  // that is Maelstrom's `:key-does-not-exist`
  // Logs of Jepsen before 2015 name the cause of a failure in place of the value. So a failed
  // compare-and-set that repeats its arguments found another value than expected.
  bool names_cause = false;

  // squall's own history has the expected value of a compare-and-set in a field of its own. The
  // completion says whether the operation wrote, and `value` is then the value it found.
  bool of_squall = false;
  Form expected{};
  std::optional<bool> swapped{};
  std::uint64_t request = 0;    // the client's number of the operation, or 0 for none
  std::uint64_t log_index = 0;  // 0 for none

  std::optional<std::uint64_t> index{};  // the event's number in its history
};

class EventReader {
 public:
  explicit EventReader(std::string_view text);

  // Reads the next event of a client. False at the end and after an error.
  bool next(Event& event);
  // The first error, which begins with its line, or an empty string.
  std::string error() const;

  // The place of the event that next() returned last. After go_back(), next() returns the event
  // again.
  FormReader::Place place() const { return place_; }
  void go_back(const FormReader::Place& place) { reader_.go_to(place); }

 private:
  enum class Found : std::uint8_t { event, other, end };
  struct Columns;

  Found read_record(Event& event);
  Found open_list(Event& event);
  Found close_list();
  Found read_map(Event& event);
  Found read_line(Event& event);
  Found read_log_line(Event& event);
  Found read_columns(Event& event);
  Found set_columns(Event& event, Columns& columns);
  bool set_field(Event& event, std::string_view name, const Form& value);
  bool set_own_field(Event& event, std::string_view name, const Form& value);
  bool set_shared_field(Event& event, std::string_view name, const Form& value);
  bool once(unsigned field);
  Found fail(std::string error);

  FormReader reader_;
  FormReader::Place place_;
  bool log_ = false;                // the file is a log, see read_log_line()
  bool has_columns_ = false;        // a line of the log had an operation in columns
  bool in_list_ = false;            // within a list of all operations
  bool in_error_ = false;           // the last line ends with an error, which may have more lines
  bool has_key_ = false;            // lines have a column for the key
  bool bare_transactions_ = false;  // an earlier transaction had no function
  unsigned seen_ = 0;               // bit set of the map's fields
};

}  // namespace linearizability
