// SPDX-License-Identifier: Apache-2.0
// The syscalls that show or set the times of files. The functions throw Unreachable.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/time/timestamps.h"

namespace supervisor {

// For the calls of Handler::file_times.
Answer serve_file_times(const TimedCall& call, Timestamps& timestamps);

// Under the scheduler: notes what the calls of Handler::disk and Handler::transfers change.
class FileChanges {
 public:
  explicit FileChanges(Timestamps& timestamps) : timestamps_(timestamps) {}

  void before(const TimedCall& call);
  // When the call has had its effect, if any.
  void after(Nanos wall);

 private:
  struct Name {
    Handle folder;
    std::string name;
    std::optional<node::FileId> file;
    Timestamps::Change change;  // of a file that appears under the name
  };

  void watch(const TimedCall& call, int folder, std::size_t path, Timestamps::Change change,
             bool follows = false);
  void before_open(const TimedCall& call, int folder, std::size_t path, int flags);
  void touch(const TimedCall& call, int fd);

  Timestamps& timestamps_;
  std::vector<Name> names_;
};

// The file that a path leads to, without a check of the caller's permissions. Much faster than
// Caller::locate(). It finds no file of the system's libraries, which no run changes.
std::optional<Handle> peek_at(const Caller& caller, int folder, std::uint64_t path, bool follows);

}  // namespace supervisor
