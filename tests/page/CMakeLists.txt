# SPDX-License-Identifier: Apache-2.0
foreach(part Exports Report Serve Play)
  add_test(NAME page.${part}
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py $<TARGET_FILE:squall> ${part})
  set_tests_properties(page.${part} PROPERTIES LABELS quick TIMEOUT 300)
endforeach()
set_tests_properties(page.Play PROPERTIES LABELS suite RUN_SERIAL ON)

if(NOT SQUALL_SANITIZE)
  add_test(NAME page.browser CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_BINARY_DIR})
  set_tests_properties(page.browser PROPERTIES LABELS all TIMEOUT 1200 RUN_SERIAL ON)
endif()
