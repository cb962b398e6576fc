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
  add_test(NAME kinds.${name} ${only} COMMAND ${PYTHON} -B run_cases.py ${name}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(kinds.${name} PROPERTIES LABELS ${label} TIMEOUT 900 ${ARGN}
    SKIP_RETURN_CODE 77
    ENVIRONMENT "SQUALL=$<TARGET_FILE:squall>;CXX=${CMAKE_CXX_COMPILER}")
endfunction()

function(figure2_kind name)
  add_library(figure2_${name} MODULE figure2.cpp)
  target_link_libraries(figure2_${name} PRIVATE squall_options)
  target_compile_definitions(figure2_${name} PRIVATE ${ARGN})
  target_compile_options(figure2_${name} PRIVATE ${SQUALL_TEST_OPTIMIZATION})
  set_target_properties(figure2_${name} PROPERTIES PREFIX "")
endfunction()

kinds_test(files_test quick)
kinds_test(traces_test quick)
kinds_test(histories_test quick)
kinds_test(surroundings_test suite ${MOSTLY_WAITS})
kinds_test(libraries_test.WrongServers quick)
if(NOT SQUALL_SANITIZE)  # a kind that crashes leaves its memory behind
  figure2_kind(log)
  figure2_kind(server SERVER)
  figure2_kind(slow SERVER SLOWNESS=13)
  kinds_test(blackbox_test.Simulated suite)
  kinds_test(blackbox_test.OnProcesses all)
  kinds_test(fairness_test.OwnRaft quick)
  kinds_test(fairness_test.Scripts quick)
  kinds_test(fairness_test.Habits suite ${MOSTLY_WAITS})
  kinds_test(fairness_test.Figure2Libraries all)
  kinds_test(fairness_test.Figure2Programs all RUN_SERIAL ON)
  kinds_test(libraries_test.Simulated quick)
  kinds_test(libraries_test.OnProcesses all RUN_SERIAL ON)
  kinds_test(programs_test.Contract suite ${MOSTLY_WAITS})
  kinds_test(programs_test.WrongRafts suite ${MOSTLY_WAITS})
  kinds_test(programs_test.Silence all)
  kinds_test(shipped_test.OwnRaft suite)
  kinds_test(shipped_test.Libraft suite)
  kinds_test(shipped_test.OnProcesses suite ${MOSTLY_WAITS})
  kinds_test(shipped_test.InPython all RUN_SERIAL ON)
endif()
