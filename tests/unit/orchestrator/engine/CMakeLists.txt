# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(unit_engine LIBRARIES search SOURCES ${sources})
target_compile_definitions(unit_engine PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(unit_engine squall)
