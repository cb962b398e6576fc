# SPDX-License-Identifier: Apache-2.0
# Each builds the preset of its name in a build directory of its own, and tests it.
set(run ${CMAKE_CURRENT_SOURCE_DIR}/run.sh)
foreach(part asan asan_units tsan fuzz)
  squall_command_test(sanitizers.${part} PART ${part} ${run} ${part} ${CMAKE_BINARY_DIR})
endforeach()
squall_command_test(sanitizers.asan_on_processes PART asan_on_processes LOAD alone
  ${run} asan_on_processes ${CMAKE_BINARY_DIR})
squall_command_test(sanitizers.tsan_on_processes PART tsan LOAD alone AFTER sanitizers.tsan
  ${run} tsan_on_processes ${CMAKE_BINARY_DIR})
