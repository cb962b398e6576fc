// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/terminal.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <tuple>

#include <ext/stdio_sync_filebuf.h>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

namespace report {
namespace {

// A pipe that is ready for writing takes this much without waiting (PIPE_BUF).
constexpr std::size_t kPiece = 4096;

struct GuardedFile {
  std::FILE* plain;
  WorkflowGuard guard{};
};

// A FILE that passes its text through the guard. `file` must outlive it.
std::FILE* open_guarded(GuardedFile& file) {
  cookie_io_functions_t functions{};
  functions.write = [](void* cookie, const char* bytes, std::size_t size) -> ssize_t {
    auto& [plain, guard] = *static_cast<GuardedFile*>(cookie);
    const std::string text = guard.guarded({bytes, size});
    const bool written = std::fwrite(text.data(), 1, text.size(), plain) == text.size();
    return written && std::fflush(plain) == 0 ? static_cast<ssize_t>(size) : 0;
  };
  std::FILE* guarded = ::fopencookie(&file, "w", functions);
  if (guarded == nullptr) return file.plain;
  std::setvbuf(guarded, nullptr, _IONBF, 0);
  return guarded;
}

}  // namespace

void Stream::print(std::string_view text) {
  masked_ != nullptr ? print_whole(masked_(text)) : print_whole(text);
}

void Stream::print_whole(std::string_view text) {
  if (error_ != 0) return;
  kept_ += guard_ ? guard_->guarded(text) : text;
  write_kept(false);
}

void Stream::print_workflow_command(std::string_view lines) {
  if (error_ != 0) return;
  kept_ += lines;
  write_kept(false);
}

void Stream::flush() {
  write_kept(true);
}

void Stream::write_kept(bool wait) {
  constexpr int kHurriedWaitMs = 300;
  std::size_t written = 0;
  while (error_ == 0 && written < kept_.size()) {
    pollfd ready{descriptor_, POLLOUT, 0};
    const int patience = is_hurried_() ? kHurriedWaitMs : -1;
    const int count = ::poll(&ready, 1, wait ? patience : 0);
    if (count < 0 && errno == EINTR) continue;
    if (count == 0 && wait) error_ = EPIPE;
    if (count == 0) break;
    const std::size_t size = std::min(kPiece, kept_.size() - written);
    const ssize_t n = ::write(descriptor_, kept_.data() + written, size);
    if (n >= 0) {
      written += static_cast<std::size_t>(n);
    } else if (errno != EINTR && errno != EAGAIN) {
      error_ = errno;
    }
  }
  kept_.erase(0, error_ == 0 ? written : kept_.size());
}

Stream& standard_output() {
  static Stream stream(STDOUT_FILENO);
  return stream;
}

Stream& standard_error() {
  static Stream stream(STDERR_FILENO);
  return stream;
}

void occupy_closed_streams() {
  // open() returns the lowest free descriptor.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) < 0)
      std::ignore = ::open("/dev/null", stream == STDERR_FILENO ? O_WRONLY : O_RDONLY);
  }
}

bool is_on_github_actions() {
  const char* variable = std::getenv("GITHUB_ACTIONS");
  return variable != nullptr && std::string_view(variable) == "true";
}

bool is_in_ci() {
  const char* variable = std::getenv("CI");
  const std::string_view value = variable != nullptr ? variable : "";
  return is_on_github_actions() || (!value.empty() && value != "false" && value != "0");
}

void guard_workflow() {
  standard_output().guard_workflow();
  standard_error().guard_workflow();
  // Never destroyed: the streams are flushed after the destructors of static objects.
  static auto* const kOut = new GuardedFile{stdout};
  static auto* const kErrors = new GuardedFile{stderr};
  stdout = open_guarded(*kOut);
  stderr = open_guarded(*kErrors);
  std::cout.rdbuf(new __gnu_cxx::stdio_sync_filebuf<char>(stdout));
  std::cerr.rdbuf(new __gnu_cxx::stdio_sync_filebuf<char>(stderr));
}

}  // namespace report
