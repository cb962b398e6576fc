# SPDX-License-Identifier: Apache-2.0
# Node kinds are tested from outside, with the programs and libraries in this folder.
find_program(PYTHON python3 HINTS /usr/bin)
if(NOT PYTHON)
  set(PYTHON python3)  # `./squall test` may install it after the first build
endif()

function(kinds_test name label)
  set(only)
  if(label STREQUAL "all")
    set(only CONFIGURATIONS all)
  endif()
  add_test(NAME kinds.${name} ${only} COMMAND ${PYTHON} -B -m unittest ${name}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(kinds.${name} PROPERTIES LABELS ${label} TIMEOUT 900 ${ARGN}
    ENVIRONMENT "SQUALL=$<TARGET_FILE:squall>;CXX=${CMAKE_CXX_COMPILER}")
endfunction()

kinds_test(files_test quick)
kinds_test(traces_test quick)
kinds_test(histories_test quick)
kinds_test(libraries_test.WrongServers quick)
if(NOT SQUALL_SANITIZE)  # a kind that crashes leaves its memory behind
  kinds_test(libraries_test.Simulated quick)
  kinds_test(libraries_test.OnProcesses all RUN_SERIAL ON)
  kinds_test(programs_test.Contract suite RUN_SERIAL ON)
  kinds_test(programs_test.WrongRafts suite RUN_SERIAL ON)
  kinds_test(programs_test.Silence all)
  kinds_test(shipped_test.OwnRaft suite)
  kinds_test(shipped_test.Libraft suite)
  kinds_test(shipped_test.OnProcesses suite RUN_SERIAL ON)
  kinds_test(shipped_test.InPython all RUN_SERIAL ON)
endif()
