# SPDX-License-Identifier: Apache-2.0
squall_test(raft_golden_test LIBRARIES raft_kit SOURCES golden_test.cpp)
target_compile_definitions(raft_golden_test PRIVATE
  SQUALL_GOLDEN_SCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}")

squall_command_test(golden.logs ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
  $<TARGET_FILE:squall> ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.md
  ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.yaml)
squall_command_test(golden.commands ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
  $<TARGET_FILE:squall> ${CMAKE_SOURCE_DIR}/docs/reference/commands.md
  ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.yaml)

squall_python_tests()

foreach(page reading-a-run scenarios)
  squall_command_test(golden.${page} ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
    $<TARGET_FILE:squall> ${CMAKE_SOURCE_DIR}/docs/${page}.md)
endforeach()
