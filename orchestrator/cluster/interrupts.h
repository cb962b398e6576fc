// SPDX-License-Identifier: Apache-2.0
// Serves SIGINT, SIGTERM, SIGHUP and SIGQUIT. The first signal asks for an orderly end, which has
// kPatience. A second signal, or the end of kPatience, ends this process at once: the signal
// handler kills the children, removes the registered folder and writes the registered file, and
// exits with 128 + the signal. So no busy loop and no blocked write can make squall deaf.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string_view>

namespace cluster {

// Signals are served while an object of this class exists. Objects may nest; they share one signal.
class Interrupts {
 public:
  static constexpr std::chrono::milliseconds kPatience{600};  // leaves time for the immediate end

  Interrupts();
  // The last object restores the earlier dispositions. A signal that nobody read then acts as it
  // would have without this class.
  ~Interrupts();
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;

  // Readable when a signal has come and was not read.
  int fd() const;
  // The signal that came, if one did. Each is returned once.
  std::optional<int> read();
  // Whether this process has got a signal. It stays true when the last object has gone.
  static bool has_come();
  // Replaces kPatience until the last object has gone, also in the workers that start from now on.
  // `for_sigint` is the time for an orderly end after Ctrl-C, if that may take longer.
  static void set_patience(std::chrono::milliseconds patience,
                           std::chrono::milliseconds for_sigint = {});
  static std::chrono::milliseconds patience();  // for the signal that has come
};

// A folder without subfolders that the immediate end removes. At most one at a time.
class RemovedAtOnce {
 public:
  explicit RemovedAtOnce(const std::filesystem::path& folder);
  ~RemovedAtOnce();
  RemovedAtOnce(const RemovedAtOnce&) = delete;
  RemovedAtOnce& operator=(const RemovedAtOnce&) = delete;
};

// A file that the immediate end writes, unless it exists. At most one at a time.
class WrittenAtOnce {
 public:
  WrittenAtOnce(const std::filesystem::path& file, std::string_view text);
  ~WrittenAtOnce();
  WrittenAtOnce(const WrittenAtOnce&) = delete;
  WrittenAtOnce& operator=(const WrittenAtOnce&) = delete;
};

}  // namespace cluster
