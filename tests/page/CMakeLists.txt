# SPDX-License-Identifier: Apache-2.0
squall_python_tests()

if(NOT SQUALL_SANITIZE)
  squall_command_test(page.browser TIER all LOAD busy
    ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_BINARY_DIR})
endif()
