// SPDX-License-Identifier: Apache-2.0
#include "node/process/machine_lacks.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <initializer_list>
#include <sstream>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>
#include <unistd.h>

namespace node {
namespace {

using Container = Surroundings::Container;

constexpr std::pair kOldestKernel(5, 19);  // it has SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV

int number_in_setting(const char* path, int otherwise) {
  int number = 0;
  return std::ifstream(path) >> number ? number : otherwise;
}

// The root of a chroot is usually no mount point, and then the list of mounts lacks it.
bool runs_in_chroot() {
  std::ifstream mounts("/proc/self/mounts");
  for (std::string mount; std::getline(mounts, mount);) {
    if (mount.contains(" / ")) return false;
  }
  return true;
}

Container container_of_this_process() {
  if (::access("/run/.containerenv", F_OK) == 0) return Container::podman;
  if (::access("/.dockerenv", F_OK) == 0) return Container::docker;
  const bool is_announced = ::access("/run/systemd/container", F_OK) == 0 ||
                            std::getenv("KUBERNETES_SERVICE_HOST") != nullptr;
  // WSL announces itself as a container too, but withholds nothing.
  return is_announced && ::access("/run/WSL", F_OK) != 0 ? Container::other : Container::none;
}

bool lacks_any(const MissingRequirements& lacks, std::initializer_list<Facility> facilities) {
  return std::ranges::any_of(lacks, [&](const MissingRequirement& lack) {
    return std::ranges::contains(facilities, lack.facility);
  });
}

bool is_kernel_too_old(const MissingRequirements& lacks, const Surroundings& around) {
  return lacks_any(lacks, {Facility::seccomp}) && kernel_version(around.kernel) < kOldestKernel;
}

// A container withholds capabilities, syscalls and mounts by four separate means, and each hides
// the next. Only this flag lifts them all, also for a user other than root.
std::string container_remedy(const Surroundings& around) {
  const bool needs_root = !around.is_root && (around.apparmor_restricts_user_namespaces ||
                                              around.forbids_user_namespaces);
  if (around.container == Container::other) return "make the container privileged";
  return fmt::format("start the container with `{} run --privileged{}`",
                     around.container == Container::podman ? "podman" : "docker",
                     needs_root ? " --user root" : "");
}

// Empty if no permission is missing.
std::string permission_remedy(const MissingRequirements& lacks, const Surroundings& around) {
  using enum Facility;
  const bool needs_namespaces = lacks_any(lacks, {namespaces, mounts});
  const bool is_refused = needs_namespaces || lacks_any(lacks, {filtered_syscalls, ptrace}) ||
                          (lacks_any(lacks, {seccomp}) && !is_kernel_too_old(lacks, around));
  if (!is_refused) return {};
  if (around.container != Container::none) return container_remedy(around);
  if (around.is_in_chroot && needs_namespaces && !around.is_root)
    return "run squall as root, since a chroot allows no user namespace";
  std::vector<std::string_view> settings;
  if (needs_namespaces && around.apparmor_restricts_user_namespaces)
    settings.emplace_back("kernel.apparmor_restrict_unprivileged_userns=0");
  if (needs_namespaces && around.forbids_user_namespaces)
    settings.emplace_back("kernel.unprivileged_userns_clone=1");
  if (lacks_any(lacks, {ptrace}) && around.restricts_ptrace)
    settings.emplace_back("kernel.yama.ptrace_scope=1");
  if (!settings.empty()) return fmt::format("run `sudo sysctl {}`", fmt::join(settings, " "));
  if (!around.is_root && !lacks_any(lacks, {seccomp, filtered_syscalls}))
    return "run squall as root";
  return "run squall outside the sandbox that withholds this, or give it all capabilities and "
         "no seccomp filter";
}

std::vector<std::string> remedies_for(const MissingRequirements& lacks,
                                      const Surroundings& around) {
  using enum Facility;
  const std::string_view place = around.container == Container::none ? "" : " on the host";
  std::vector<std::string> remedies;
  if (is_kernel_too_old(lacks, around)) {
    remedies.push_back(fmt::format("upgrade Linux{} from {} to {}.{} or later", place,
                                   around.kernel, kOldestKernel.first, kOldestKernel.second));
  }
  // A namespace needs a packet socket right after its device.
  if (lacks_any(lacks, {veth, packet_sockets}))
    remedies.push_back(fmt::format("run `sudo modprobe -a veth af_packet`{}", place));
  if (lacks_any(lacks, {spare_namespaces})) {
    remedies.push_back(fmt::format(
        "run `sudo sysctl user.max_user_namespaces=10000 user.max_net_namespaces=10000`{}", place));
  }
  if (std::string remedy = permission_remedy(lacks, around); !remedy.empty())
    remedies.push_back(std::move(remedy));
  if (lacks_any(lacks, {clock_patch}))
    remedies.emplace_back("run it in real time, without --simulate and clock faults");
  return remedies;
}

}  // namespace

MissingRequirement lack_of(Facility facility, std::string_view attempt, int error) {
  return {facility, fmt::format("{} ({})", attempt, std::generic_category().message(error))};
}

std::pair<int, int> kernel_version(std::string_view release) {
  std::pair version(0, 0);
  char dot = 0;
  std::istringstream(std::string(release)) >> version.first >> dot >> version.second;
  return version;
}

Surroundings Surroundings::of_this_process() {
  utsname system{};
  ::uname(&system);
  return {.container = container_of_this_process(),
          .kernel = system.release,
          .is_root = ::geteuid() == 0,
          .is_in_chroot = runs_in_chroot(),
          .apparmor_restricts_user_namespaces =
              number_in_setting("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", 0) == 1,
          .forbids_user_namespaces =
              number_in_setting("/proc/sys/kernel/unprivileged_userns_clone", 1) == 0,
          .restricts_ptrace = number_in_setting("/proc/sys/kernel/yama/ptrace_scope", 0) > 1};
}

std::string explain_lacks(const MissingRequirements& lacks, const Surroundings& around) {
  if (lacks.empty()) return {};
  std::string attempts;
  for (const MissingRequirement& lack : lacks)
    attempts += (attempts.empty() ? "" : &lack == &lacks.back() ? ", or " : ", ") + lack.text;
  return fmt::format("on this machine squall cannot {}; {}", attempts,
                     fmt::join(remedies_for(lacks, around), ", and "));
}

std::string explain_lacks(const MissingRequirements& lacks) {
  return lacks.empty() ? "" : explain_lacks(lacks, Surroundings::of_this_process());
}

}  // namespace node
