# SPDX-License-Identifier: Apache-2.0
# Node kinds are tested from outside, with the programs and libraries in this folder.
function(figure2_kind name)
  add_library(figure2_${name} MODULE figure2.cpp)
  target_link_libraries(figure2_${name} PRIVATE squall_options)
  target_compile_definitions(figure2_${name} PRIVATE ${ARGN})
  target_compile_options(figure2_${name} PRIVATE ${SQUALL_TEST_OPTIMIZATION})
  set_target_properties(figure2_${name} PROPERTIES PREFIX "")
endfunction()

if(SQUALL_SANITIZE)  # a kind that crashes leaves its memory behind
  squall_python_tests(files_test traces_test surroundings_test libraries_test.WrongServers)
else()
  figure2_kind(log)
  figure2_kind(server SERVER)
  figure2_kind(slow SERVER SLOWNESS=13)
  squall_python_tests()
endif()
