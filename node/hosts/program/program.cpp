// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/program.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/wait.h>

#include "node/output/crash.h"
#include "node/process/spawn.h"

namespace node {
namespace {

constexpr std::size_t kMostUnsent = 64 << 20;

std::string bytes_at(int file, off_t from, std::size_t most) {
  std::string bytes(most, '\0');
  const ssize_t size = ::pread(file, bytes.data(), most, from);
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return bytes;
}

// Returns what read() does.
ssize_t append_from(int pipe, std::string& bytes) {
  std::array<char, 1 << 16> part;  // NOLINT(cppcoreguidelines-pro-type-member-init): read fills it
  const ssize_t size = ::read(pipe, part.data(), part.size());
  if (size > 0) bytes.append(part.data(), static_cast<std::size_t>(size));
  return size;
}

}  // namespace

Program::Program(const std::vector<std::string>& command, const std::string& folder,
                 const ProgramOptions& options)
    : events_(::epoll_create1(EPOLL_CLOEXEC), "epoll_create1") {
  using Errors = ProgramOptions::Errors;
  const char* const own_file = options.error_file.empty() ? nullptr : options.error_file.c_str();
  if (own_file != nullptr) {
    errors_ = proxy::Descriptor(::open(own_file, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666),
                                own_file);
  }
  errors_read_ = errors_from_ = ::lseek(own_file ? errors_.get() : STDERR_FILENO, 0, SEEK_END);
  const bool reads_file = options.errors == Errors::shared && errors_from_ >= 0 && !own_file;
  const int errors = reads_file ? ::open("/proc/self/fd/2", O_RDONLY | O_CLOEXEC) : -1;
  if (errors >= 0) errors_ = proxy::Descriptor(errors, "stderr");
  std::filesystem::create_directories(folder);
  Pipe in;
  Pipe out;
  Pipe own_errors;
  if (options.errors == Errors::in_output)
    in.reader = proxy::Descriptor(::open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null");
  ChildPlan plan{.command = command,
                 .environment = options.environment,
                 .inherits = options.inherits,
                 .folder = folder,
                 .input = in.reader.get(),
                 .output = out.writer.get(),
                 .grace_seconds = options.grace_seconds,
                 .has_own_group = own_file != nullptr,
                 .keeper_name = options.keeper_name,
                 .user = options.user,
                 .is_offline = options.is_offline};
  if (options.errors == Errors::own_pipe) plan.errors = own_errors.writer.get();
  if (options.errors == Errors::in_output) plan.errors = out.writer.get();
  if (own_file != nullptr) plan.errors = errors_.get();
  child_ = options.site->start(plan);
  ::signal(SIGPIPE, SIG_IGN);
  output_ = std::move(out.reader);
  const auto watch = [this](int fd, std::uint32_t events) {
    ::fcntl(fd, F_SETFL, O_NONBLOCK);
    epoll_event event{events, {.fd = fd}};
    ::epoll_ctl(events_.get(), EPOLL_CTL_ADD, fd, &event);
  };
  watch(output_.get(), EPOLLIN);
  if (options.errors == Errors::in_output) return;
  input_ = std::move(in.writer);
  watch(input_.get(), EPOLLOUT | EPOLLET);
  if (options.errors == Errors::shared) return;
  error_pipe_ = std::move(own_errors.reader);
  watch(error_pipe_.get(), EPOLLIN);
}

void Program::terminate() const {
  if (!end_) child_->terminate();
}

void Program::quit() const {
  if (!end_) child_->quit();
}

void Program::kill() const {
  if (!end_) child_->kill();
}

void Program::signal(int number) const {
  if (!end_) child_->signal(number);
}

bool Program::pause() const {
  return !end_ && child_->pause();
}

void Program::resume() const {
  if (!end_) child_->resume();
}

void Program::send(std::string_view line) {
  if (unsent_.size() < kMostUnsent) unsent_.append(line) += '\n';
  flush();
}

void Program::flush() {
  if (unsent_.empty()) return;
  const ssize_t written = ::write(input_.get(), unsent_.data(), unsent_.size());
  if (written > 0) unsent_.erase(0, static_cast<std::size_t>(written));
}

void Program::exchange(std::string& output, std::chrono::milliseconds patience) {
  std::array<epoll_event, 3> seen{};
  const int count =
      ::epoll_wait(events_.get(), seen.data(), seen.size(), static_cast<int>(patience.count()));
  flush();
  const auto is_error_pipe = [this](const epoll_event& event) {
    return event.data.fd == error_pipe_.get();
  };
  if (std::any_of(seen.begin(), seen.begin() + std::max(count, 0), is_error_pipe))
    append_from(error_pipe_.get(), piped_errors_);
  if (append_from(output_.get(), output) == 0 && !end_) collect_end();
}

void Program::collect_end() {
  const auto [status, left_descendants] = child_->collect();
  end_ = WIFSIGNALED(status) ? End{-1, WTERMSIG(status)} : End{WEXITSTATUS(status), 0};
  end_->left_descendants = left_descendants;
  if (error_pipe_.get() >= 0) append_from(error_pipe_.get(), piped_errors_);
  if (errors_.get() < 0) return;
  const off_t tail = ::lseek(errors_.get(), 0, SEEK_END) - static_cast<off_t>(kCrashTailBytes);
  const std::string text = bytes_at(errors_.get(), std::max(errors_from_, tail), kCrashTailBytes);
  Crash crash = read_crash(text);
  end_->cause = std::move(crash.cause);
  end_->place = std::move(crash.place);
}

std::string Program::End::text() const {
  return signal != 0 ? fmt::format("signal {} ({})", signal, ::strsignal(signal))
                     : fmt::format("exit code {}", exit_code);
}

bool Program::End::is_plain() const {
  return exit_code == 0 || signal == SIGTERM || signal == SIGKILL;
}

// The program writes to the file itself, so a kill loses none of its lines.
bool Program::read_errors(std::string& errors) {
  if (error_pipe_.get() >= 0) {
    errors += piped_errors_;
    return !std::exchange(piped_errors_, {}).empty();
  }
  constexpr off_t kPart = 1 << 20;
  const off_t unread = ::lseek(errors_.get(), 0, SEEK_END) - errors_read_;
  if (errors_read_ < 0 || unread <= 0) return false;
  const std::string bytes =
      bytes_at(errors_.get(), errors_read_, static_cast<std::size_t>(std::min(unread, kPart)));
  errors_read_ += std::ssize(bytes);
  errors += bytes;
  return !bytes.empty();
}

}  // namespace node
