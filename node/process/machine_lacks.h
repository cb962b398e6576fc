// SPDX-License-Identifier: Apache-2.0
// What a run needs and this machine does not give, and the one piece of advice that supplies all of
// it. The probes are beside the code that needs each facility.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node {

enum class Facility : std::uint8_t {
  namespaces,
  spare_namespaces,  // the kernel's limit on their number is reached
  veth,
  packet_sockets,
  mounts,
  filtered_syscalls,  // such as personality(), which Docker restricts
  seccomp,            // with user notification
  ptrace,
  clock_patch,  // squall cannot replace the clock on this processor, or in this kernel's vDSO
};

struct MissingRequirement {
  Facility facility;
  std::string text;  // "make a network namespace (Operation not permitted)"
};
using MissingRequirements = std::vector<MissingRequirement>;

// `attempt` continues "squall cannot ...".
MissingRequirement lack_of(Facility facility, std::string_view attempt, int error);

// Major and minor version of a release such as "6.12.9-1-amd64"; zeros if it has none.
std::pair<int, int> kernel_version(std::string_view release);

// The facts that choose the remedy.
struct Surroundings {
  enum class Container : std::uint8_t { none, docker, podman, other };
  Container container = Container::none;
  std::string kernel{};  // its release
  bool is_root = false;
  bool is_in_chroot = false;
  bool apparmor_restricts_user_namespaces = false;  // as on Ubuntu 24.04
  bool forbids_user_namespaces = false;             // by a switch of Debian's kernels
  bool restricts_ptrace = false;                    // Yama allows it only to root, or to nobody

  static Surroundings of_this_process();
};

// One line with all that is missing, and the remedy. Empty if nothing is.
std::string explain_lacks(const MissingRequirements& lacks, const Surroundings& around);
std::string explain_lacks(const MissingRequirements& lacks);

}  // namespace node
