# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(confirm|long_run)_test\\.cpp$")
squall_test(unit_runner OPTIMIZED
  LIBRARIES commands SOURCES ${sources})
target_compile_definitions(unit_runner PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(unit_runner squall)
squall_test(confirm_test LIBRARIES commands SOURCES confirm_test.cpp)
target_compile_definitions(confirm_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(confirm_test squall-node squall-proxy)
squall_test(long_run_test LIBRARIES commands SOURCES long_run_test.cpp)
target_compile_definitions(long_run_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(long_run_test squall)
