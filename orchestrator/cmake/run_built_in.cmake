# SPDX-License-Identifier: Apache-2.0
# cmake -P run_built_in.cmake -- SQUALL run ...
# A built-in scenario may never reach its situation on a correct server. That is no failure in a
# suite, and no pass either, so it exits with the code for a skipped test.
cmake_policy(VERSION 4.4)

set(command "")
math(EXPR last "${CMAKE_ARGC} - 1")
foreach(i RANGE 4 ${last})
  list(APPEND command "${CMAKE_ARGV${i}}")
endforeach()
execute_process(COMMAND ${command} --json RESULT_VARIABLE code OUTPUT_VARIABLE lines)

# With --repeat there are several results.
set(is_skipped FALSE)
set(has_other_doubt FALSE)
while(lines MATCHES "^([^\n]*)\n(.*)$")
  set(line "${CMAKE_MATCH_1}")
  set(lines "${CMAKE_MATCH_2}")
  string(JSON event ERROR_VARIABLE absent GET "${line}" event)
  if(NOT event STREQUAL "result")
    continue()
  endif()
  string(JSON verdict ERROR_VARIABLE absent GET "${line}" verdict)
  string(JSON not_reached ERROR_VARIABLE absent GET "${line}" not_reached)
  string(JSON skipped ERROR_VARIABLE absent GET "${line}" skipped)
  if(not_reached OR skipped)
    set(is_skipped TRUE)
  elseif(NOT verdict STREQUAL "pass")
    set(has_other_doubt TRUE)
  endif()
endwhile()

if(is_skipped AND NOT has_other_doubt AND code MATCHES "^[025]$")
  cmake_language(EXIT 77)
elseif(NOT code EQUAL 0)
  cmake_language(EXIT 1)
endif()
