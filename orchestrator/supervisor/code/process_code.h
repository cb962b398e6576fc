// SPDX-License-Identifier: Apache-2.0
// Patches the code of a supervised process. The process gets its own copy of each changed page, so
// no file and no other process sees the change.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/supervisor/caller.h"

namespace supervisor {

// This kernel or CPU does not allow it. what() says why.
class PatchRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

std::uint64_t page_bytes();

// How squall reaches a file that the caller has mapped.
std::string path_through_root(const Caller& caller, std::string_view path);
// Changes with the content of the mapped file.
std::string identity_of_file(const Caller& caller, const Mapping& mapping);

// The executable mappings of files.
std::vector<Mapping> code_mappings(const Caller& caller);

// An unmapped address for `size` bytes that jumps of up to `reach` bytes can reach from all of
// `mapping`, and back. `maps` is the text of /proc/PID/maps.
std::optional<std::uint64_t> free_address_near(std::string_view maps, const Mapping& mapping,
                                               std::uint64_t size, std::uint64_t reach);

// As an instruction has it.
template <class Value>
std::string bytes_of(Value value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

// The functions throw PatchRefused and Unreachable.
class ProcessCode {
 public:
  explicit ProcessCode(const Caller& caller);

  void write(std::uint64_t address, std::string_view bytes) const;
  // These search the first 2 MiB of the first executable mapping whose path contains `file`.
  std::vector<std::uint64_t> addresses_of(std::string_view file, std::string_view found) const;
  // Returns whether it has found the bytes.
  bool replace(std::string_view file, std::string_view found, std::string_view replacement) const;

 private:
  const Caller& caller_;
  proxy::Descriptor memory_;  // unlike process_vm_writev, it can write to code pages
  mutable std::optional<std::vector<Mapping>> mappings_;  // read at the first search
};

}  // namespace supervisor
