// SPDX-License-Identifier: Apache-2.0
// The instructions that the test programs need by name.
#pragma once

#include <cstdint>

#ifdef __x86_64__
inline void relax() {
  __builtin_ia32_pause();
}

inline std::uint64_t read_counter() {
  return __builtin_ia32_rdtsc();
}

inline std::uint64_t read_counter_in_order() {
  unsigned cpu = 0;
  return __builtin_ia32_rdtscp(&cpu);
}

// No register shows the count.
inline void count_in_memory(volatile int& count) {
  asm volatile("incl %0; cmp %%eax, %%eax" : "+m"(count) : : "cc");
}
#else
inline void relax() {
  asm volatile("yield");
}

inline std::uint64_t read_counter() {
  std::uint64_t ticks = 0;
  asm volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
}

// By way of the link register, which a trampoline needs too.
inline std::uint64_t read_counter_in_order() {
  std::uint64_t ticks = 0;
  asm volatile("isb; mrs x30, cntvct_el0; mov %0, x30" : "=r"(ticks) : : "x30");
  return ticks;
}

inline void count_in_memory(volatile int& count) {
  asm volatile("ldr w9, %0; add w9, w9, #1; str w9, %0; mov w9, #0" : "+m"(count) : : "x9");
}
#endif
