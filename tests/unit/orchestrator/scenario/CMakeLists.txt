# SPDX-License-Identifier: Apache-2.0
squall_test_objects(scenario_texts LIBRARIES scenario SOURCES texts.cpp)
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
squall_test(unit_scenario LIBRARIES scenario allocation_meter random_scenarios scenario_texts
  SOURCES ${sources})
target_compile_definitions(scenario_texts PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_compile_definitions(unit_scenario PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
