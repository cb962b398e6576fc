# SPDX-License-Identifier: Apache-2.0
# Today's programs with the fixtures of each release; see README.md.
foreach(name runs_test.Whole runs_test.OtherKindsAndDisks runs_test.Workloads
    runs_test.Damaged nodes_test interface_test.CommandLine interface_test.Kinds)
  add_test(NAME compatibility.${name} COMMAND python3 -B -m unittest ${name}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(compatibility.${name} PROPERTIES LABELS suite TIMEOUT 300
    ENVIRONMENT "SQUALL=$<TARGET_FILE:squall>;CXX=${CMAKE_CXX_COMPILER};PYTHONPATH=../kinds")
endforeach()
squall_script_test(compatibility interface_test Servers all RUN_SERIAL ON)
