# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(unit_scenario
  LIBRARIES commands fmt::fmt allocation_meter
  random_scenarios
  SOURCES ${sources})
target_compile_definitions(unit_scenario PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
