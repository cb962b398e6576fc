// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/scheduled/fork_server.h"

#include <array>
#include <cstring>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>
#include <unistd.h>

#include "node/process/spawn.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/cluster/scheduled/sandbox.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/filter.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/strings.h"

namespace cluster {
namespace {

constexpr unsigned char kForkServerScript[] = {
#embed "fork_server.py"
};

using ForkDescriptors = std::array<int, 7>;  // as `Descriptors` in the script

bool send_fork_request(int socket, std::string request, const ForkDescriptors& fds) {
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof fds)> control{};
  iovec part{request.data(), request.size()};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  auto* header = reinterpret_cast<cmsghdr*>(control.data());
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof fds);
  std::memcpy(CMSG_DATA(header), fds.data(), sizeof fds);
  return ::sendmsg(socket, &message, MSG_NOSIGNAL) >= 0;
}

// Returns false if squall has got a signal meanwhile.
bool await_fork_report(int pipe, const std::string& script) {
  constexpr int kPollMs = 100;
  constexpr int kMaxSeconds = 60;
  for (int waited = 0; waited < kMaxSeconds * 1000; waited += kPollMs) {
    if (proxy::is_readable(pipe, kPollMs)) return true;
    if (Interrupts::has_come()) return false;
  }
  throw evidence::HarnessError(
      fmt::format("the imports of {} did not end within {} s; remove {} from its command", script,
                  kMaxSeconds, kPreloadOption));
}

std::string syscall_numbers_in_python() {
  std::string pairs;
  for (const char* name : {"capset", "clone", "prctl", "seccomp", "sendmsg", "setns",
                           supervisor::kProgramStartSyscall})
    pairs += fmt::format("'{}': {}, ", name, supervisor::cpu::syscall_number(name));
  return '{' + pairs + '}';
}

}  // namespace

ForkServer::ForkServer(Words command, const node::ChildPlan& first)
    : script_at_(command.size() - 1) {
  std::array ends{-1, -1};
  ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data());
  requests_ = proxy::Descriptor(ends[0], "socketpair");
  const proxy::Descriptor input(ends[1], "socketpair");
  // Python notes the type of its streams, and those of the children are pipes.
  const proxy::Descriptor unread = node::Pipe().writer;
  command.insert(command.end() - 1, {"-c", std::string(squall::embedded_text(kForkServerScript))});
  node::ChildPlan plan = first;
  plan.environment.try_emplace("PYTHONHASHSEED", "0");
  // The filter refuses rseq, and glibc aborts if only a later thread fails to register it.
  std::string& tunables = plan.environment["GLIBC_TUNABLES"];
  tunables += tunables.empty() ? "glibc.pthread.rseq=0" : ":glibc.pthread.rseq=0";
  pid_ = node::spawn(node::Executable(std::move(command), deterministic_environment(plan)),
                     {.stdio = {input.get(), unread.get(), unread.get()}, .before_exec = [] {
                        ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
                        return prepare_deterministic_exec() && ::chdir("/") == 0;
                      }});
}

ForkServer::~ForkServer() {
  ::kill(-pid_, SIGKILL);
  node::await_exit(pid_);
}

std::optional<pid_t> ForkServer::spawn(const node::ChildPlan& plan, const Sandbox& sandbox,
                                       const supervisor::Filter& filter) const {
  const std::span program(reinterpret_cast<const unsigned char*>(filter.program().data()),
                          filter.program().size_bytes());
  const std::span arguments = std::span(plan.command).subspan(script_at_);
  const Sandbox::Entry entry = sandbox.entry();
  Words words{syscall_numbers_in_python(),
              std::to_string(entry.namespaces),
              std::to_string(supervisor::kFilterBypass),
              fmt::format("{:02x}", fmt::join(program, "")),
              plan.folder,
              std::to_string(arguments.size())};
  words.append_range(arguments);
  for (std::string& variable : deterministic_environment(plan))
    words.push_back(std::move(variable));

  node::Pipe reports;
  if (!send_fork_request(requests_.get(), fmt::to_string(fmt::join(words, {"\0", 1})),
                         {plan.input, plan.output, plan.errors, entry.pidfd, entry.root,
                          filter.sender(), reports.writer.get()}))
    return std::nullopt;
  reports.writer = proxy::Descriptor();
  // Only the server is killed, so that a helper which it has just forked still reports.
  if (!await_fork_report(reports.reader.get(), arguments.front())) ::kill(pid_, SIGKILL);
  pid_t helper = 0;
  pid_t child = 0;
  if (!node::read_message(reports.reader.get(), &helper, sizeof helper)) return std::nullopt;
  node::await_exit(helper);
  if (!node::read_message(reports.reader.get(), &child, sizeof child)) return std::nullopt;
  // The server closes this pipe last. Until then it has the child's streams open, and their EOF
  // would depend on real time.
  node::read_message(reports.reader.get(), &helper, sizeof helper);
  return child;
}

}  // namespace cluster
