// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/filter.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <system_error>

#include <fcntl.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/supervisor/code/shared_memo.h"
#include "orchestrator/supervisor/cpu/cpu.h"

namespace supervisor {
namespace {

constexpr std::size_t kSyscallNumbers = 512;  // the next ones are reserved for x32

void check_libseccomp(int result) {
  if (result < 0) throw std::system_error(-result, std::generic_category(), "libseccomp");
}

// seccomp_load() allocates, which a child must not do between fork and exec.
std::string exported(scmp_filter_ctx rules) {
  const proxy::Descriptor file(::memfd_create("filter", MFD_CLOEXEC), "memfd_create");
  check_libseccomp(::seccomp_export_bpf(rules, file.get()));
  std::string program(BPF_MAXINSNS * sizeof(sock_filter), '\0');
  const ssize_t bytes = ::pread(file.get(), program.data(), program.size(), 0);
  if (bytes < 0) check_libseccomp(-errno);
  program.resize(static_cast<std::size_t>(bytes));
  return program;
}

void add_rule(scmp_filter_ctx filter, std::uint32_t action, int number, const ArgumentTest& test) {
  scmp_arg_cmp comparison{test.argument, SCMP_CMP_MASKED_EQ, test.mask, test.value};
  if (test.kind == ArgumentTest::Kind::not_equal)
    comparison = {test.argument, SCMP_CMP_NE, test.value, 0};
  if (test.kind == ArgumentTest::Kind::at_least)
    comparison = {test.argument, SCMP_CMP_GE, test.value, 0};
  const bool is_conditional = test.kind != ArgumentTest::Kind::always;
  check_libseccomp(::seccomp_rule_add_array(filter, action, number, is_conditional ? 1 : 0,
                                            is_conditional ? &comparison : nullptr));
}

std::string compiled(Modes modes) {
  const std::unique_ptr<void, void (*)(void*)> rules(::seccomp_init(SCMP_ACT_ALLOW),
                                                     ::seccomp_release);
  if (!rules) check_libseccomp(-ENOMEM);
  check_libseccomp(::seccomp_attr_set(rules.get(), SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_NOTIFY));
  constexpr std::uint32_t kBinarySearch = 2;
  ::seccomp_attr_set(rules.get(), SCMP_FLTATR_CTL_OPTIMIZE, kBinarySearch);
  std::vector<bool> is_listed(kSyscallNumbers);
  std::vector<bool> is_trapped(kSyscallNumbers);
  for (const SyscallRule& rule : syscall_rules()) {
    const int number = cpu::syscall_number(rule.name);
    if (number < 0 || (rule.modes & modes) == 0) continue;
    const auto index = static_cast<std::size_t>(number);
    is_listed.at(index) = true;
    if (rule.handler != Handler::none) {
      add_rule(rules.get(), SCMP_ACT_NOTIFY, number, rule.test);
      is_trapped[index] = true;
    } else if (rule.policy != Policy::passed && !is_trapped[index]) {
      add_rule(rules.get(), SCMP_ACT_ERRNO(static_cast<std::uint32_t>(rule.error)), number, {});
    }
  }
  for (std::size_t number = 0; (modes & kScheduled) != 0 && number < kSyscallNumbers; ++number) {
    if (!is_listed[number])
      add_rule(rules.get(), SCMP_ACT_ERRNO(ENOSYS), static_cast<int>(number), {});
  }
  return exported(rules.get());
}

// A message of one byte, with room for one descriptor.
struct FdMessage {
  FdMessage() noexcept {
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
  }

  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
  char byte = 0;
  iovec part{&byte, 1};
  msghdr message{};
};

}  // namespace

std::string syscall_name(int number) {
  if (number == cpu::syscall_number(kVdsoSyscall)) return "clock_gettime";
  const std::unique_ptr<char, void (*)(void*)> name(
      ::seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, number), std::free);
  return name ? name.get() : "number " + std::to_string(number);
}

Filter::Filter(Modes modes) : by_number_(kSyscallNumbers), architecture_(::seccomp_arch_native()) {
  for (const SyscallRule& rule : syscall_rules()) {
    if (rule.handler == Handler::none || (rule.modes & modes) == 0) continue;
    if (const int number = cpu::syscall_number(rule.name); number >= 0)
      by_number_.at(static_cast<std::size_t>(number)).push_back(&rule);
  }
  const std::string program =
      memoized("filter " + std::to_string(modes), [&] { return compiled(modes); });
  program_.resize(program.size() / sizeof(sock_filter));
  std::memcpy(program_.data(), program.data(), program.size());

  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends);
  sender_ = proxy::Descriptor(ends[0], "socketpair");
  receiver_ = proxy::Descriptor(ends[1], "socketpair");
}

bool Filter::enter() const noexcept {
  // If the supervisor dies now, this copy must not keep the listener alive in the socket.
  ::close(receiver_.get());
  const sock_fprog program{static_cast<unsigned short>(program_.size()),
                           const_cast<sock_filter*>(program_.data())};
  const auto install = [&program] {
    // Without the second flag, a signal would restart a call that the supervisor has performed.
    return static_cast<int>(::syscall(
        SYS_seccomp, SECCOMP_SET_MODE_FILTER,
        SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &program));
  };
  int listener = install();
  // Only a process without CAP_SYS_ADMIN needs no_new_privs, which disables setuid programs.
  if (listener < 0 && errno == EACCES && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0)
    listener = install();
  if (listener < 0) return false;

  FdMessage parcel;
  auto* header = reinterpret_cast<cmsghdr*>(parcel.control);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof listener);
  std::memcpy(CMSG_DATA(header), &listener, sizeof listener);
  const bool is_sent = ::syscall(SYS_sendmsg, sender_.get(), &parcel.message, MSG_NOSIGNAL, 0, 0,
                                 kFilterBypass) == 1;
  const int error = errno;
  ::syscall(SYS_close, listener, 0, 0, 0, 0, kFilterBypass);
  ::syscall(SYS_getpid, 0, 0, 0, 0, 0, 0);  // the register would keep the mark for later calls
  errno = error;
  return is_sent;
}

std::optional<proxy::Descriptor> Filter::take_listener() {
  FdMessage parcel;
  if (::recvmsg(receiver_.get(), &parcel.message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) != 1)
    return std::nullopt;
  const cmsghdr* header = CMSG_FIRSTHDR(&parcel.message);
  if (header == nullptr)
    throw std::system_error(EMFILE, std::generic_category(), "receive a seccomp listener");
  int listener = -1;
  std::memcpy(&listener, CMSG_DATA(header), sizeof listener);
  return proxy::Descriptor(listener, "receive a seccomp listener");
}

void Filter::stop_receiving() {
  ::shutdown(receiver_.get(), SHUT_RD);
  char byte = 0;
  while (::recv(receiver_.get(), &byte, 1, MSG_DONTWAIT) == 1) {
  }
}

const SyscallRule* Filter::rule_of(const seccomp_data& call) const {
  const auto number = static_cast<std::size_t>(call.nr);
  constexpr std::size_t kX32 = 0x4000'0000;
  if (call.arch != architecture_ || (call.nr > 0 && number >= kX32)) return &kForeignCall;
  if (number >= by_number_.size()) return nullptr;
  for (const SyscallRule* rule : by_number_[number]) {
    if (rule->test.holds(call)) return rule;
  }
  return nullptr;
}

}  // namespace supervisor
