// SPDX-License-Identifier: Apache-2.0
// All that the supervisor needs to know about the processor. The build takes one of the folders
// beside this file, and no other code asks which.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <linux/seccomp.h>
#include <sys/types.h>

namespace supervisor {

class Caller;
class ProcessCode;

using Arguments = std::array<std::uint64_t, 6>;

namespace cpu {

// Otherwise only syscall_number() may be called, and squall has no simulator and no clock faults.
bool is_supported();

// ---- Syscalls.

// For a name of the syscall table. Negative if this processor has no such call.
int syscall_number(const char* name);
std::uint64_t syscall_instruction_bytes();
// The offset of the first syscall instruction.
std::optional<std::size_t> find_syscall_instruction(std::string_view code);

// ---- The registers of a thread that ptrace has stopped. These functions throw Unreachable.

struct Registers {
  std::array<std::uint64_t, 35> words{};
};
Registers read_registers(pid_t thread);
void write_registers(pid_t thread, const Registers& registers);
std::string read_vector_registers(pid_t thread);
// Undoes what a syscall has done to them.
void restore_vector_registers(pid_t thread, const std::string& bytes);

struct Position {
  std::uint64_t sp = 0;
  std::uint64_t pc = 0;
  std::uint64_t link = 0;  // the return address, where a register has it; 0 if unknown
};
Position position_in(const Registers& registers);
void set_stack_pointer(Registers& registers, std::uint64_t sp);

// The call that a syscall instruction would make with these registers.
seccomp_data call_in(const Registers& registers);
// Without the call that the kernel might restart.
Registers outside_call(Registers registers);
// Just before the instruction of `call`, and just after it.
Registers before_call(Registers registers, const seccomp_data& call);
Registers after_call(Registers registers, const seccomp_data& call, std::int64_t result);
std::int64_t result_in(const Registers& registers);
// Whether the thread was stopped in a syscall, which it will make again.
bool is_entering_syscall(const Caller& caller, const Registers& registers);
// The pc that a debugger sees in a thread that it has stopped in this call.
std::uint64_t pc_in_stopped_call(const seccomp_data& call);

// The next instruction of a thread that may be spinning.
struct Step {
  std::uint64_t hash = 0;                  // of the registers that the program can see
  std::optional<std::uint64_t> operand{};  // the address of memory that no register will show
  bool is_syscall = false;
};
// `code` is at the pc. Nothing if a single step would change what the program does.
std::optional<Step> next_step(const Registers& registers, std::string_view code);

// ---- Signals.

// Whether a signal has ended this call only because it waited for seccomp. `may_have_waited`: the
// kernel does not show whether the call had begun a wait of its own.
using IsSpurious = std::function<bool(const seccomp_data& call, bool may_have_waited)>;
// Lets a thread go on from its signal-delivery stop. It restarts a call that only the supervisor or
// the tracer has made fail with EINTR. Returns the wait status of any later stop that it has seen.
std::optional<int> deliver_signal(pid_t thread, int signal, const IsSpurious& is_spurious);

// ---- The clock.

// It begins with a word for the address at which the process keeps that of the ClockPage.
struct VdsoCode {
  struct Function {
    std::string_view name;  // in the kernel's vDSO
    std::uint64_t offset = 0;
    bool is_for_virtual_time = false;
  };
  std::string_view bytes;
  std::uint64_t clock_function = 0;  // its offset; see CounterPatch
  std::vector<Function> functions;
};
const VdsoCode& vdso_code();
// To overwrite the start of a function.
std::string function_jump(std::uint64_t from, std::uint64_t to);

// Instructions that read the cycle counter, and those that must move with them.
struct CounterSite {
  std::uint64_t offset = 0;  // in the file
  std::string code;
};
std::string_view counter_name();
// Nothing if one of them cannot be replaced.
std::optional<std::vector<CounterSite>> find_counter_sites(std::string_view elf);
std::uint64_t jump_reach();  // in bytes

struct CounterPatch {
  std::uint64_t address = 0;         // of the new code
  std::uint64_t file_address = 0;    // of the offset 0
  std::uint64_t clock_function = 0;  // of the VdsoCode in the process
  bool is_in_virtual_time = false;   // the counter then ticks once per nanosecond
};
struct Trampolines {
  std::string code;
  std::vector<std::string> jumps;  // for the start of each site
};
// The size of the code depends on the sites alone.
Trampolines trampolines_for(std::span<const CounterSite> sites, const CounterPatch& patch);

// ---- A new program in virtual time. These functions throw Unreachable and PatchRefused.

// Call it at the end of the exec.
void prepare_program(pid_t thread);
// For an entry of the auxiliary vector: its value without the features that squall cannot repeat.
std::uint64_t visible_features(std::uint64_t type, std::uint64_t value);
// Makes this library's std::random_device use getrandom.
void hide_random_instructions(const Caller& caller, std::string_view libstdcxx);
// Returns whether the program is in Go. `vdso_code_at` is the address of the VdsoCode.
bool patch_go_runtime(const ProcessCode& code, std::uint64_t vdso_code_at);

// ---- Stacks.

struct GoFrame {
  Position at;
  std::uint64_t bytes = 0;      // by Go's table
  bool is_interrupted = false;  // a signal handler has faked its last call
};
using ReadWord = std::function<std::optional<std::uint64_t>(std::uint64_t address)>;
std::optional<Position> caller_of(const GoFrame& frame, const ReadWord& read_word);

}  // namespace cpu
}  // namespace supervisor
