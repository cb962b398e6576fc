// SPDX-License-Identifier: Apache-2.0
// A supervised thread that ptrace has stopped for a moment. Seccomp can only answer a call or pass
// it on; this can make other calls in the thread's name, and see their results. No thread stays
// traced, so a debugger or a leak checker can attach in between.
#pragma once

#include <array>
#include <cstdint>
#include <memory>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/cpu/cpu.h"

namespace supervisor {

Arguments arguments_of(const seccomp_data& call);

// The functions throw Unreachable. Only the thread that has made it may use it.
class Tracee {
 public:
  // These return null if the thread has another tracer.
  // The request is over, and the kernel has not begun its call. `filter` is null if no call of
  // call() will be trapped.
  static std::unique_ptr<Tracee> of_held(const Request& request, const Filter* filter);
  static std::unique_ptr<Tracee> of_running(pid_t tid);

  explicit Tracee(pid_t tid) : tid_(tid) {}
  // The thread goes on with the registers that it has.
  ~Tracee();
  Tracee(const Tracee&) = delete;
  Tracee& operator=(const Tracee&) = delete;

  pid_t tid() const { return tid_; }
  cpu::Registers registers() const { return cpu::read_registers(tid_); }
  void set_registers(const cpu::Registers& registers) const {
    cpu::write_registers(tid_, registers);
  }

  // ---- For a thread that was held.

  // Returns the result, or a negative errno value. The call must not block. No signal interrupts
  // it.
  std::int64_t call(int number, const Arguments& arguments);
  // After an exec, the held call's instruction is gone. Later calls use the one at this address.
  void call_from(std::uint64_t instruction);
  // Copies up to kScratchBytes into the thread's memory, until finish(). Returns their address.
  static constexpr std::size_t kScratchBytes = 128;
  std::uint64_t scratch(const void* bytes, std::size_t size);
  // Whether a signal is pending that the thread does not block.
  bool has_signal() const;
  // The held call ends with this result, which may ask for a restart.
  void finish(std::int64_t result);

  // ---- For any thread.

  // Executes one instruction. Returns false if a signal came instead, which ends this object's use.
  bool step();

 private:
  int await_stop() const;  // returns what waitid() has in si_status
  void set_mask(std::uint64_t blocked);
  void restore_mask();

  pid_t tid_;
  Listener* listener_ = nullptr;
  const Filter* filter_ = nullptr;
  seccomp_data held_call_{};
  cpu::Registers held_{};
  std::optional<std::uint64_t> own_mask_;  // while it has another
  std::optional<std::array<char, kScratchBytes>> under_scratch_;
  bool has_left_first_stop_ = false;
  int signal_ = 0;  // that it gets when it goes on
};

}  // namespace supervisor
