// SPDX-License-Identifier: Apache-2.0
// squall's stdout and stderr. A reader that does not read must not stop a run, and output that got
// lost must not look like success.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/workflow_guard.h"

namespace report {

class Stream {
 public:
  explicit Stream(int descriptor) : descriptor_(descriptor) {}
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // Writes as much as the reader takes without waiting, and keeps the rest for the next call.
  void print(std::string_view text);
  // The same, for paths that a program reads, and for a document whose values are masked already.
  void print_whole(std::string_view text);
  // From now on, no printed text is a command of GitHub Actions.
  void guard_workflow() { guard_.emplace(); }
  // From now on, the text of print() passes through this function.
  void mask_with(std::string (*masked)(std::string_view)) { masked_ = masked; }
  // Prints whole lines that are meant as such commands.
  void print_workflow_command(std::string_view lines);
  // Waits until the reader has taken everything, or has gone.
  void flush();
  // While `is_hurried` returns true, a reader that takes nothing for a moment counts as gone.
  void hurry_when(bool (*is_hurried)()) { is_hurried_ = is_hurried; }

  // The errno of the first write that failed, or 0. Everything printed after it is dropped.
  int error() const { return error_; }
  // The same of another process that writes to this descriptor.
  void note_error(int error) { error_ = error_ != 0 ? error_ : error; }
  std::size_t kept_bytes() const { return kept_.size(); }

 private:
  void write_kept(bool wait);

  int descriptor_;
  int error_ = 0;
  bool (*is_hurried_)() = [] { return false; };
  std::string (*masked_)(std::string_view) = nullptr;
  std::string kept_;
  std::optional<WorkflowGuard> guard_;
};

// stdout for the account that a command was asked for; stderr for errors and progress.
Stream& standard_output();
Stream& standard_error();

// Prints on stderr and waits for the reader. Unlike fmt::print(), it never throws if that fails.
template <class... Arguments>
void print_error(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
  standard_error().print(fmt::format(format, std::forward<Arguments>(arguments)...));
  standard_error().flush();
}

// Keeps the next files that squall opens from becoming its standard streams. Output to a closed
// stdout still counts as lost. Call it first in main().
void occupy_closed_streams();

// The console is then a job's log, which many may read.
bool is_in_ci();
bool is_on_github_actions();
// Guards both streams, and stdout and stderr of C and C++, on which libraries print. Call it
// before anything is printed.
void guard_workflow();

}  // namespace report
