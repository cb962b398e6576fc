// SPDX-License-Identifier: Apache-2.0
// Runs all behaviours, or those that are named, and prints "NAME: ok" or the reason for each.
#include "behaviours.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <vector>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>

namespace {

std::map<std::string, void (*)()>& behaviours() {
  static std::map<std::string, void (*)()> all;
  return all;
}

}  // namespace

volatile std::sig_atomic_t handled = 0;

bool add_behaviour(const char* name, void (*check)()) {
  return behaviours().emplace(name, check).second;
}

void check_that(bool holds, const char* condition, const char* file, int line) {
  if (holds) return;
  std::fprintf(stderr, "%s:%d, with errno %d, not %s\n", file, line, errno, condition);
  ::_exit(1);
}

int end_of(pid_t child) {
  int status = 0;
  CHECK(::waitpid(child, &status, 0) == child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

Ends new_pipe() {
  std::array<int, 2> ends{};
  CHECK(::pipe(ends.data()) == 0);
  return {ends[0], ends[1]};
}

Ends new_socket_pair(int type) {
  std::array<int, 2> ends{};
  CHECK(::socketpair(AF_UNIX, type, 0, ends.data()) == 0);
  return {ends[0], ends[1]};
}

Bound::Bound(int type, int backlog) : socket(::socket(AF_INET, type, 0)) {
  address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof address;
  CHECK(::bind(socket, name(), size) == 0);
  CHECK(::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) == 0);
  if (type == SOCK_STREAM) CHECK(::listen(socket, backlog) == 0);
}

Ends new_connection() {
  const Bound server(SOCK_STREAM);
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  CHECK(::connect(client, server.name(), sizeof server.address) == 0);
  const int accepted = ::accept(server.socket, nullptr, nullptr);
  ::close(server.socket);
  return {accepted, client};
}

void put(int fd, const std::string& text) {
  CHECK(::write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size()));
}

std::string take(int fd, std::size_t most) {
  std::string text(most, '\0');
  const ssize_t size = ::read(fd, text.data(), most);
  CHECK(size >= 0);
  return text.substr(0, static_cast<std::size_t>(size));
}

std::size_t drain(int fd) {
  std::size_t all = 0;
  while (const std::size_t size = take(fd, 1 << 16).size())
    all += size;
  return all;
}

void fill(int fd) {
  const int flags = ::fcntl(fd, F_GETFL);
  ::fcntl(fd, F_SETFL, flags | O_NONBLOCK);
  const std::string page(4096, 'x');
  while (::write(fd, page.data(), page.size()) > 0) {
  }
  ::fcntl(fd, F_SETFL, flags);
}

void await_readable(int fd) {
  pollfd watched{fd, POLLIN, 0};
  CHECK(::poll(&watched, 1, 1'000'000) == 1);
}

bool is_readable(int fd) {
  pollfd watched{fd, POLLIN, 0};
  return ::poll(&watched, 1, 0) == 1;
}

void set_option(int socket, int level, int option, int value) {
  CHECK(::setsockopt(socket, level, option, &value, sizeof value) == 0);
}

void handle(int signal, int flags) {
  struct sigaction action{};
  action.sa_handler = [](int) { handled = handled + 1; };
  action.sa_flags = flags;
  ::sigaction(signal, &action, nullptr);
}

sigset_t block(int signal) {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

void keep_interrupting(int flags) {
  handle(SIGALRM, flags);
  const itimerval often{{0, 20'000}, {0, 20'000}};
  ::setitimer(ITIMER_REAL, &often, nullptr);
}

double seconds_on(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

timespec from_now(clockid_t clock, std::chrono::milliseconds time) {
  timespec end{};
  ::clock_gettime(clock, &end);
  const long nanoseconds = end.tv_nsec + std::chrono::nanoseconds(time).count();
  return {end.tv_sec + nanoseconds / 1'000'000'000, nanoseconds % 1'000'000'000};
}

bool is_between(double time, double before, double after) {
  return time > before - 0.05 && time < after + 0.05;
}

int main(int count, char** arguments) {
  const std::vector<std::string> named(arguments + 1, arguments + count);
  std::map<pid_t, std::string> children;
  for (const auto& [name, check] : behaviours()) {
    if (named.empty() || std::ranges::contains(named, name)) children[in_child(check)] = name;
  }
  int status = 0;
  for (pid_t child = 0; (child = ::wait(&status)) > 0;) {
    const std::string end = status == 0 ? "ok" : "status " + std::to_string(status);
    std::fprintf(stderr, "%s: %s\n", children.at(child).c_str(), end.c_str());
  }
}
