# SPDX-License-Identifier: Apache-2.0
add_test(NAME packaging.manual
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual.sh $<TARGET_FILE:squall>)
add_test(NAME packaging.install COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install.sh
  ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR}/installed)
set_tests_properties(packaging.manual packaging.install PROPERTIES LABELS quick TIMEOUT 60)
squall_script_test(packaging packages_test Packages quick)

if(NOT SQUALL_SANITIZE)
  add_test(NAME packaging.deb CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/deb.sh ${CMAKE_BINARY_DIR})
  set_tests_properties(packaging.deb PROPERTIES
    LABELS all RUN_SERIAL ON SKIP_RETURN_CODE 77 TIMEOUT 300)
  add_test(NAME packaging.clone CONFIGURATIONS all
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clone.sh ${CMAKE_SOURCE_DIR})
  set_tests_properties(packaging.clone PROPERTIES
    LABELS all RUN_SERIAL ON SKIP_RETURN_CODE 77 TIMEOUT 1800)
endif()
