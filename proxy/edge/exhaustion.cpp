// SPDX-License-Identifier: Apache-2.0
#include "proxy/edge/exhaustion.h"

#include <cerrno>
#include <csignal>
#include <exception>
#include <new>
#include <string_view>
#include <system_error>
#include <tuple>

#include <unistd.h>

namespace proxy {
namespace {

int exit_code_when_exhausted = 0;
std::terminate_handler usual_termination = nullptr;

bool is_exhausted() try {
  if (std::current_exception()) throw;
  return false;
} catch (const std::bad_alloc&) {
  return true;
} catch (const std::system_error& error) {
  return error.code() == std::errc::not_enough_memory ||
         error.code() == std::errc::resource_unavailable_try_again;
} catch (...) {
  return false;
}

[[noreturn]] void exit_exhausted() {
  constexpr std::string_view kText = "squall: out of memory or threads\n";
  std::ignore = ::write(STDERR_FILENO, kText.data(), kText.size());
  ::_exit(exit_code_when_exhausted);
}

// ZeroMQ aborts when an allocation fails, and so does the runtime without room for an exception.
void on_abort(int signal) {
  if (errno == ENOMEM) exit_exhausted();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

}  // namespace

void exit_when_exhausted(int exit_code) {
  exit_code_when_exhausted = exit_code;
  usual_termination = std::set_terminate([] {
    if (is_exhausted()) exit_exhausted();
    usual_termination();
  });
  std::signal(SIGABRT, on_abort);
}

}  // namespace proxy
