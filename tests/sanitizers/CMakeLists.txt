# SPDX-License-Identifier: Apache-2.0
# asan and tsan: builds the preset of that name in a build directory of its own, and tests it.
foreach(preset asan tsan)
  add_test(NAME ${preset} CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${preset} ${CMAKE_BINARY_DIR}/${preset}
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(${preset} PROPERTIES LABELS all RUN_SERIAL ON TIMEOUT 2400
    FIXTURES_REQUIRED instrumented COST -1)  # last, so that the build is ready
endforeach()

add_test(NAME build_ahead CONFIGURATIONS all
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_ahead.sh ${CMAKE_BINARY_DIR}
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(build_ahead PROPERTIES LABELS all FIXTURES_SETUP instrumented)
