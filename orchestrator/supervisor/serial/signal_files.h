// SPDX-License-Identifier: Apache-2.0
// signalfd under the scheduler. A real one is ready only for the process that polls it, so the
// caller gets a pipe, which is readable while one of its signals is pending. The signals themselves
// stay in the kernel until a read takes them.
#pragma once

#include <map>

#include "orchestrator/supervisor/serial/tasks.h"

namespace supervisor {

class SignalFiles {
 public:
  explicit SignalFiles(Tasks& tasks) : tasks_(tasks) {}

  Answer serve_signalfd(const Thread& thread, const TimedCall& call);
  bool has(const OpenFile& file) const {
    return !files_.empty() && files_.contains(file.handle.id());
  }
  bool is_empty() const { return files_.empty(); }
  // A file shows the signals of the process that last used it. Returns whether that has changed.
  bool on_watched(const OpenFile& file, const Process& process);
  // Precondition: the thread's progress has such a file.
  Served serve_read(Thread& thread, const TimedCall& call);

  // Call it when a signal may have come, and after each call while one is readable.
  void refresh();
  bool is_any_readable() const;

 private:
  struct File {
    proxy::Descriptor writer;
    std::uint64_t signals = 0;
    pid_t process = 0;  // the `id` of the last one that has used it
    int family = 0;
    std::uint64_t shown = 0;  // the pending signals for which it is readable
  };

  std::uint64_t pending_for(File& file);

  Tasks& tasks_;
  std::map<node::FileId, File> files_;
};

}  // namespace supervisor
