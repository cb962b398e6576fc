# SPDX-License-Identifier: Apache-2.0
# `squall run` with many runs, as its user sees it.
squall_test(suite_test LABEL quick LIBRARIES commands SOURCES suite_test.cpp)
target_compile_definitions(suite_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(suite_test squall)

foreach(part Outputs Junit Workflow Inputs Limits Kinds)
  add_test(NAME files.${part}
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/files_test.py $<TARGET_FILE:squall> ${part})
  set_tests_properties(files.${part} PROPERTIES LABELS suite TIMEOUT 300)
endforeach()

if(NOT SQUALL_SANITIZE)
  add_test(NAME suite.overloaded CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/overloaded.sh ${CMAKE_BINARY_DIR})
  set_tests_properties(suite.overloaded PROPERTIES LABELS all TIMEOUT 900 RUN_SERIAL ON)
endif()
