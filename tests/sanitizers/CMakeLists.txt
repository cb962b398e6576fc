# SPDX-License-Identifier: Apache-2.0
# Each builds the preset of its name in a build directory of its own, and tests it.
set(run ${CMAKE_CURRENT_SOURCE_DIR}/run.sh)
foreach(part asan asan_units tsan fuzz)
  squall_command_test(sanitizers.${part} PART ${part} ${run} ${part} ${CMAKE_BINARY_DIR})
endforeach()
foreach(preset asan tsan)
  squall_command_test(sanitizers.${preset}_on_processes PART ${preset} LOAD alone
    AFTER sanitizers.${preset} ${run} ${preset}_on_processes ${CMAKE_BINARY_DIR})
endforeach()
