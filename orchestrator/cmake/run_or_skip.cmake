# SPDX-License-Identifier: Apache-2.0
# cmake -P run_or_skip.cmake -- SQUALL run ...
# Exits with the code for a skipped test if GoogleTest has skipped the test, or if a built-in
# scenario has not reached its situation. That is no failure in a suite, and no pass either.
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
  string(JSON folder ERROR_VARIABLE absent GET "${line}" folder)
  if(verdict STREQUAL "unknown" AND EXISTS "${folder}/result.json")
    file(READ "${folder}/result.json" result)
    string(JSON outcome ERROR_VARIABLE absent GET "${result}" tests 0 outcome)
    # GoogleTest also skips the tests of a suite whose setup has failed.
    file(STRINGS "${folder}/faults.jsonl" trouble
      REGEX "\"what\":\"(failed|unfinished|step_failed|step_refused)\"")
    if(outcome STREQUAL "skipped" AND NOT trouble)
      set(skipped TRUE)
    endif()
  endif()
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
