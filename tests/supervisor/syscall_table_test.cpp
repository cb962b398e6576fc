// SPDX-License-Identifier: Apache-2.0
// The syscall table against libseccomp's list, the filter that it gives, and its reference page.
#include "orchestrator/supervisor/syscall_table.h"

#include <cstdlib>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <sstream>

#include <gmock/gmock.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/supervisor/filter.h"

namespace supervisor {
namespace {

using testing::IsEmpty;

constexpr int kNumbers = 512;

std::set<std::string> names_of_libseccomp(int below = kNumbers) {
  std::set<std::string> names;
  for (int number = 0; number < below; ++number) {
    const std::unique_ptr<char, void (*)(void*)> name(
        ::seccomp_syscall_resolve_num_arch(SCMP_ARCH_X86_64, number), std::free);
    if (name) names.insert(name.get());
  }
  return names;
}

// The filter refuses later ones as an older kernel would, so a new libseccomp needs no change.
TEST(SyscallTable, classifies_each_syscall_that_libseccomp_knows) {
  constexpr int kFirstAfterTable = 472;
  std::set<std::string> unclassified = names_of_libseccomp(kFirstAfterTable);
  ASSERT_GT(unclassified.size(), 350U);
  for (const SyscallRule& rule : syscall_rules()) {
    if ((rule.modes & kScheduled) != 0) unclassified.erase(rule.name);
  }
  EXPECT_THAT(unclassified, IsEmpty());
}

// A misspelt name would trap nothing.
TEST(SyscallTable, traps_only_known_syscalls_and_hides_no_rule_behind_another) {
  const std::set<std::string> known = names_of_libseccomp();
  std::map<std::string, Modes> decided;
  for (const SyscallRule& rule : syscall_rules()) {
    EXPECT_TRUE(rule.handler == Handler::none || known.contains(rule.name)) << rule.name;
    EXPECT_EQ(decided[rule.name] & rule.modes, 0) << rule.name;
    if (rule.test.kind == ArgumentTest::Kind::always) decided[rule.name] |= rule.modes;
    EXPECT_EQ(rule.policy == Policy::refused, rule.error != 0) << rule.name;
    EXPECT_TRUE(rule.policy != Policy::may_block || rule.handler != Handler::none) << rule.name;
  }
}

TEST(SyscallTable, the_filter_passes_and_refuses_as_listed) {
  const Filter filter(kScheduled);
  void* const shared =
      ::mmap(nullptr, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  volatile bool& is_right = *static_cast<bool*>(shared);
  const pid_t child = ::fork();
  if (child == 0) {
    ::prctl(PR_SET_DUMPABLE, 0);
    const auto fails_with = [](int error, long number) {
      return ::syscall(number, 0, 0, 0) == -1 && errno == error;
    };
    constexpr long kUnlisted = kNumbers - 1;
    is_right = filter.enter() && ::syscall(SYS_getppid) > 0 &&
               fails_with(ENOSYS, SYS_userfaultfd) && fails_with(EPERM, SYS_syslog) &&
               fails_with(ENOSYS, kUnlisted);
    // Any exit would be trapped, and nobody answers.
    __builtin_trap();
  }
  ::waitpid(child, nullptr, 0);
  EXPECT_TRUE(is_right);
  ::munmap(shared, 1);
}

// SQUALL_REWRITE=1 writes the page.
TEST(SyscallTable, the_reference_lists_it) {
  const std::string path = SQUALL_SOURCE_DIR "/docs/reference/syscalls.md";
  std::stringstream page;
  page << std::ifstream(path).rdbuf();
  const std::string wanted =
      page.str().substr(0, page.str().find("\n## ") + 1) + syscall_reference();
  if (std::getenv("SQUALL_REWRITE") != nullptr) {
    std::ofstream(path) << wanted;
  } else {
    EXPECT_EQ(page.str(), wanted);
  }
}

}  // namespace
}  // namespace supervisor
