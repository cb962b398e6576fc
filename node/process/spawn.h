// SPDX-License-Identifier: Apache-2.0
// Starts programs. squall may have threads, one of which may hold the allocator's lock during a
// fork. So everything is prepared before the fork, and what is marked noexcept here is
// async-signal-safe.
#pragma once

#include <csignal>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "proxy/edge/descriptor.h"

namespace node {

inline constexpr int kNotExecuted = 127;  // as in a shell

struct Pipe {
  Pipe();  // both ends are close-on-exec
  proxy::Descriptor reader;
  proxy::Descriptor writer;
};

// A command line and its environment, as exec needs them.
class Executable {
 public:
  using Words = std::vector<std::string>;

  // Without an environment, the program inherits that of this process.
  explicit Executable(Words argv, std::optional<Words> environment = std::nullopt);
  Executable(const Executable&) = delete;
  Executable& operator=(const Executable&) = delete;

  // Searches PATH for a name without a slash. Returns only on failure, with errno set.
  void exec() const noexcept;
  // Prints "cannot run NAME", `how` and the text of errno, and exits.
  [[noreturn]] void exit_unexecuted(const char* how) const noexcept;
  const std::string& name() const { return argv_.front(); }

 private:
  Words argv_;
  Words environment_;
  std::vector<char*> argv_pointers_;
  std::vector<char*> environment_pointers_;  // empty: inherit
};

// The standard streams of a child. It inherits those that are -1.
struct Stdio {
  int input = -1;
  int output = -1;
  int errors = -1;

  bool install() const noexcept;
};

void unblock_signals() noexcept;
enum class SignalMask : bool { empty, full };
// Gives every signal its default action.
void reset_signals(SignalMask mask) noexcept;

struct SpawnOptions {
  Stdio stdio{};
  int death_signal = SIGKILL;  // the child gets it when the calling thread ends
  // The child's last step before exec. It must be async-signal-safe, and set errno if it fails.
  std::function<bool()> before_exec{};
};

// Returns the child's PID after its exec. The child has no blocked signal. Throws std::system_error
// if the program cannot run.
pid_t spawn(const Executable& program, const SpawnOptions& options);

// Reaps a child, and returns its status as waitpid() gives it, or -1 if it is no child.
int await_exit(pid_t child) noexcept;

// Returns false if the writer has closed the pipe first. `size` is at most PIPE_BUF.
bool read_message(int pipe, void* into, std::size_t size) noexcept;

}  // namespace node
