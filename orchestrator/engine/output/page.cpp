// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/page.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/report/terminal.h"
#include "proxy/wire/numbers.h"

namespace engine {
namespace {

constexpr std::size_t kBuffer = std::size_t{1} << 16;  // bytes

unsigned width_of_stdout() {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) return size.ws_col;
  const char* variable = std::getenv("COLUMNS");
  return squall::leading_number<unsigned>(variable ? variable : "").value_or(0);
}

}  // namespace

Page::Page(bool no_color, bool color) : width_(width_of_stdout()) {
  const char* variable = std::getenv("NO_COLOR");
  const bool refused = no_color || (variable && *variable);
  colour_ = !refused && (color || isatty(STDOUT_FILENO) == 1);
  std::signal(SIGPIPE, SIG_IGN);  // print() sees the failed write instead
}

Page::~Page() {
  flush();
}

void Page::flush() {
  report::Stream& out = report::standard_output();
  is_whole_ ? out.print_whole(buffer_) : out.print(buffer_);
  buffer_.clear();
  out.flush();
}

bool Page::print(std::string_view text) {
  buffer_ += text;
  if (buffer_.size() >= kBuffer) flush();
  return report::standard_output().error() == 0;
}

int with_output_written(int exit_code) {
  report::Stream& out = report::standard_output();
  out.flush();
  report::standard_error().flush();
  int error = out.error();
  // CLI11 and `validate` print with std::cout.
  errno = 0;
  const bool written = std::cout.flush() && std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
  if (!written && error == 0) {
    error = errno != 0 ? errno : EIO;
  }
  if (error == 0) return exit_code;
  if (error != EPIPE) report::print_error("squall: stdout: {}\n", std::strerror(error));
  if (exit_code != kPass) return exit_code;
  return error == EPIPE ? kSignalled + SIGPIPE : kHarnessError;
}

}  // namespace engine
