// SPDX-License-Identifier: Apache-2.0
// Files, timers, signals and clocks of the operating system, for the event loops of the three
// programs.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace proxy {

// Owns a file descriptor.
class Descriptor {
 public:
  Descriptor() = default;
  // `fd` is the result of a system call. Throws std::system_error with errno and `detail` if it is
  // -1.
  Descriptor(int fd, const std::string& detail);
  ~Descriptor();
  Descriptor(Descriptor&& other) noexcept;
  Descriptor& operator=(Descriptor&& other) noexcept;
  int get() const { return fd_; }

 private:
  int fd_ = -1;
};

// Appends to a file. Each call is one O_APPEND write, so that lines of several processes do not
// mix and a kill damages at most the last line.
class AppendFile {
 public:
  AppendFile() = default;
  // Creates the file if it does not exist. Throws std::system_error with the path on failure.
  explicit AppendFile(const std::string& path);
  // Throws std::system_error with the path on failure, for example if the disk is full.
  void append(std::string_view bytes);
  std::uint64_t size() const;  // in bytes

 private:
  std::string path_;
  Descriptor file_;
};

// A timer for poll(): its descriptor is readable once the time has come. It is accurate to tens of
// microseconds; the timeout of zmq_poll is in milliseconds.
class TimerDescriptor {
 public:
  TimerDescriptor();
  // Fires at this time of the monotonic clock, or at once if the time has passed.
  void arm(std::chrono::microseconds at);
  void disarm();
  int get() const { return timer_.get(); }

 private:
  Descriptor timer_;
  std::chrono::microseconds armed_{-1};
};

// Waits at most so long for input or its end; -1 is no limit. A signal ends the wait.
bool is_readable(int fd, int timeout_ms = 0);

// Blocks SIGTERM and SIGINT and returns a descriptor that is readable when one arrives. Call it
// before the process starts threads, which inherit the signal mask.
Descriptor termination_signals();

// The time of the monotonic clock, which all processes of the machine share.
std::chrono::microseconds monotonic_now();
// The time since 1970 minus the time of the monotonic clock.
std::chrono::microseconds wall_offset();

}  // namespace proxy
