# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(unit_commands LIBRARIES commands run_folder scenario_texts SOURCES ${sources})
target_compile_definitions(unit_commands PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(unit_commands squall-node squall-proxy)
