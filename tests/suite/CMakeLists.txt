# SPDX-License-Identifier: Apache-2.0
# `squall run` with many runs, as its user sees it.
squall_test(suite_test LABEL quick LIBRARIES commands SOURCES suite_test.cpp)
target_compile_definitions(suite_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(suite_test squall)

if(NOT SQUALL_SANITIZE)
  add_test(NAME suite.overloaded CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/overloaded.sh ${CMAKE_BINARY_DIR})
  set_tests_properties(suite.overloaded PROPERTIES LABELS all TIMEOUT 900 RUN_SERIAL ON)
endif()
