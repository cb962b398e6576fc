// SPDX-License-Identifier: Apache-2.0
// A foreign program with pipes to its stdin and stdout. The program and its children never
// outlive the caller.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "node/hosts/site.h"
#include "node/process/cpu_use.h"
#include "proxy/edge/descriptor.h"

namespace node {

struct ProgramOptions {
  enum class Errors : std::uint8_t {
    shared,     // with the caller
    own_pipe,   // for read_errors() alone
    in_output,  // stdin is then empty, as for a server
  };
  Errors errors = Errors::shared;
  Variables environment{};  // in addition to those that it inherits
  Inherits inherits{};
  unsigned grace_seconds = 1;  // in the destructor; 0: SIGKILL at once
  // If set, the program has this file in place of a shared stderr, and a process group of its own.
  std::string error_file{};
  // If set, /proc shows it, up to 15 characters. The program then has a process group of its own,
  // so that it can stay paused when the group of the caller continues.
  std::string keeper_name{};
  std::optional<OtherUser> user{};
  bool is_offline = false;  // as in ChildPlan
  Site* site = &site_of_this_process();
};

class Program {
 public:
  // Runs `command` in `folder`. The program joins the process group of the caller. Call it in the
  // main thread: the program ends with the thread. The destructor terminates the program, kills it
  // after the grace, and waits for its end.
  Program(const std::vector<std::string>& command, const std::string& folder,
          const ProgramOptions& options = {});

  // Sends SIGTERM to the program, and after its end to the processes that it has left. The
  // orchestrator limits the time that they take.
  void terminate() const;

  // Sends SIGQUIT, on which Go and the JVM print their stacks, and SIGKILL a second later.
  void quit() const;

  // Sends SIGKILL to the program and to all processes that it has started.
  void kill() const;
  // Sends any signal to the program alone.
  void signal(int number) const;
  // As those of Child.
  bool pause() const;
  void resume() const;
  std::vector<pid_t> processes() const { return child_->processes(); }
  // Of the program and all processes that it has started. Not under the scheduler.
  CpuUse processor_use() const { return cpu_use_below(child_->keeper().value()); }

  // Readable when exchange() has something to do.
  int descriptor() const { return events_.get(); }
  // Never blocks. Drops the line if 64 MiB of input are already queued.
  void send(std::string_view line);
  // Writes waiting input, and appends a part of the program's output to `output`.
  // It waits no longer than `patience` for something to do.
  void exchange(std::string& output, std::chrono::milliseconds patience = {});

  // Appends a part of the bytes that stderr has got since the last call, if it is a file or an
  // own pipe. Returns false if there are none.
  bool read_errors(std::string& errors);

  struct End {
    int exit_code = -1;  // -1: by a signal
    int signal = 0;
    std::string cause{};  // as a shared stderr gives it
    std::string place{};  // in the program's source, if its stderr has a stack of Go
    bool left_descendants = false;

    std::string text() const;  // "exit code 2", "signal 6 (Aborted)"
    // Whether this end after terminate() needs no explanation from the program's output.
    bool is_plain() const;
  };
  // Set once exchange() has read all output of a program that has ended.
  const std::optional<End>& end() const { return end_; }

 private:
  void flush();
  void collect_end();

  proxy::Descriptor input_;
  proxy::Descriptor output_;
  proxy::Descriptor events_;
  off_t errors_from_ = 0;  // the size of stderr at the start
  off_t errors_read_ = 0;
  proxy::Descriptor errors_;  // stderr, open for reading
  proxy::Descriptor error_pipe_;
  std::string piped_errors_;
  std::string unsent_;
  std::optional<End> end_;
  std::unique_ptr<Child> child_;  // it ends before its pipes are closed
};

}  // namespace node
