# SPDX-License-Identifier: Apache-2.0
# `squall run` with many runs, as its user sees it.
squall_test(suite_test LIBRARIES engine SOURCES suite_test.cpp)
target_compile_definitions(suite_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(suite_test squall)

squall_python_tests()

if(NOT SQUALL_SANITIZE)
  squall_command_test(suite.overloaded TIER all LOAD alone
    ${CMAKE_CURRENT_SOURCE_DIR}/overloaded.sh ${CMAKE_BINARY_DIR})
endif()
