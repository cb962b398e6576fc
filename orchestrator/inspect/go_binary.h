// SPDX-License-Identifier: Apache-2.0
// The tables that Go's runtime keeps for its own tracebacks. Stripped binaries have them too. They
// are read from the memory of a process, in the layout of Go 1.18 and later.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace inspect {

// Empty unless all bytes can be read.
std::string read_memory(pid_t process, std::uint64_t address, std::uint64_t bytes);
std::vector<std::uint64_t> read_words(pid_t process, std::uint64_t address, std::uint64_t count);

class GoBinary {
 public:
  // nullopt if the process runs no such program.
  static std::optional<GoBinary> of(pid_t process);

  struct Call {
    std::string function;
    std::string file;
    std::int32_t line = 0;
  };
  struct Frame {
    std::vector<Call> calls{};  // the inlined ones first
    std::uint64_t bytes = 0;    // that the function has taken from the stack
    bool is_outermost = false;
  };
  // nullopt outside Go's code.
  std::optional<Frame> frame_at(std::uint64_t pc, bool is_return_address) const;

  // The words of the runtime's and the program's variables that have pointers and start as zero.
  std::vector<std::uint64_t> bss() const;

 private:
  GoBinary(pid_t process, std::vector<std::uint64_t> module, bool is_before_1_20);

  struct Function {
    std::uint64_t entry = 0;
    std::size_t record = 0;  // in `functions_`
  };
  std::optional<Function> function_at(std::uint64_t pc) const;
  std::uint32_t field(const Function& function, std::size_t offset) const;
  // Looks `pc` up in the table at this offset of `pc_tables_`. -1 if it has no value.
  std::int32_t value_at(const Function& function, std::uint32_t table, std::uint64_t pc) const;
  Call call_at(const Function& function, std::uint32_t name, std::uint64_t pc) const;
  std::vector<Call> calls_at(const Function& function, std::uint64_t pc) const;

  pid_t process_;
  std::vector<std::uint64_t> module_;  // runtime.moduledata
  bool is_before_1_20_;
  std::uint64_t pc_unit_;  // of the tables: the size of the shortest instruction
  std::string names_;
  std::string units_;
  std::string files_;
  std::string pc_tables_;
  std::string functions_;
  std::vector<std::uint64_t> index_;  // an offset in the text and one in `functions_`, in each
};

}  // namespace inspect
