# SPDX-License-Identifier: Apache-2.0
# `squall run` with many runs, as its user sees it.
squall_test(suite_test LABEL quick LIBRARIES commands SOURCES suite_test.cpp)
target_compile_definitions(suite_test PRIVATE SQUALL_BINARY="$<TARGET_FILE:squall>")
add_dependencies(suite_test squall)
