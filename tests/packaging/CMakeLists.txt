# SPDX-License-Identifier: Apache-2.0
squall_command_test(packaging.manual TIER all
  ${CMAKE_CURRENT_SOURCE_DIR}/manual.sh $<TARGET_FILE:squall>)
squall_command_test(packaging.install ${CMAKE_CURRENT_SOURCE_DIR}/install.sh
  ${CMAKE_COMMAND} ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR}/installed)
squall_python_tests()

if(NOT SQUALL_SANITIZE)
  squall_command_test(packaging.deb TIER all LOAD busy
    ${CMAKE_CURRENT_SOURCE_DIR}/deb.sh ${CMAKE_BINARY_DIR})
  squall_command_test(packaging.clone TIER all
    ${CMAKE_CURRENT_SOURCE_DIR}/clone.sh ${CMAKE_SOURCE_DIR}
    $<$<BOOL:${CMAKE_COMPILE_WARNING_AS_ERROR}>:-DCMAKE_COMPILE_WARNING_AS_ERROR=ON>)
endif()
