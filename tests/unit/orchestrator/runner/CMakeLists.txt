# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(confirm|long_run)_test\\.cpp$")
# Of the shipped scenarios, those of `faults`, `snapshots` and some smaller folders stay in `suite`.
set(long "*availability_*yaml" "*blackbox_*yaml" "*guide_*yaml"
  "*lab_*yaml" "*network_*yaml" "*production_*yaml"
  Determinism.separate_processes_write_the_same_bytes)
list(JOIN long ":" long)
squall_test(unit_runner LABEL quick OPTIMIZED SLOW "Determinism*:Checks/AnyOrder*:EveryCheck.*"
  LONG ${long}
  LIBRARIES commands SOURCES ${sources})
target_compile_definitions(unit_runner PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(unit_runner squall)
squall_test(confirm_test LABEL suite PROCESSES LIBRARIES commands SOURCES confirm_test.cpp)
target_compile_definitions(confirm_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_dependencies(confirm_test squall-node squall-proxy)
squall_test(long_run_test LABEL all LIBRARIES commands SOURCES long_run_test.cpp)
target_compile_definitions(long_run_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(long_run_test squall)
