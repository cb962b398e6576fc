// SPDX-License-Identifier: Apache-2.0
#include "node/process/machine_lacks.h"

#include <cerrno>

#include <gmock/gmock.h>

namespace node {
namespace {

using testing::AllOf, testing::HasSubstr, testing::Not;

std::string advice_on(std::initializer_list<Facility> facilities, const Surroundings& around) {
  MissingRequirements lacks;
  for (const Facility facility : facilities)
    lacks.push_back(lack_of(facility, "do thing " + std::to_string(lacks.size()), EPERM));
  return explain_lacks(lacks, around);
}

TEST(MachineLacks, a_container_gets_one_flag_for_all_that_it_withholds) {
  using enum Facility;
  EXPECT_EQ(advice_on({}, {}), "");
  EXPECT_THAT(advice_on({namespaces, filtered_syscalls, ptrace},
                        {Surroundings::Container::docker, "6.1.0", true}),
              AllOf(HasSubstr("thing 0"), HasSubstr("thing 1"), HasSubstr("thing 2"),
                    testing::EndsWith("`docker run --privileged`")));
  EXPECT_THAT(advice_on({mounts}, {.container = Surroundings::Container::podman,
                                   .apparmor_restricts_user_namespaces = true}),
              AllOf(HasSubstr("`podman run --privileged --user root`"), Not(HasSubstr("sysctl"))));
}

TEST(MachineLacks, one_command_changes_all_settings) {
  EXPECT_THAT(advice_on({Facility::namespaces, Facility::ptrace},
                        {.apparmor_restricts_user_namespaces = true, .restricts_ptrace = true}),
              HasSubstr("`sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 "
                        "kernel.yama.ptrace_scope=1`"));
}

TEST(MachineLacks, no_permission_is_advised_for_an_old_kernel_or_another_processor) {
  const Surroundings old{Surroundings::Container::docker, "5.15.0-91-generic", true};
  EXPECT_THAT(advice_on({Facility::seccomp}, old),
              AllOf(HasSubstr("5.19"), Not(HasSubstr("--privileged"))));
  EXPECT_THAT(advice_on({Facility::namespaces, Facility::seccomp}, old),
              AllOf(HasSubstr("5.19"), HasSubstr("--privileged")));
  EXPECT_THAT(advice_on({Facility::seccomp}, {Surroundings::Container::docker, "6.1.0", true}),
              AllOf(Not(HasSubstr("5.19")), HasSubstr("--privileged")));
  EXPECT_THAT(advice_on({Facility::clock_patch}, old),
              AllOf(HasSubstr("--simulate"), Not(HasSubstr("--privileged"))));
}

}  // namespace
}  // namespace node
