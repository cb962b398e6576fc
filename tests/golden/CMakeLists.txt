# SPDX-License-Identifier: Apache-2.0
squall_test(raft_golden_test LABEL quick LIBRARIES raft_kit SOURCES golden_test.cpp)
target_compile_definitions(raft_golden_test PRIVATE
  SQUALL_GOLDEN_SCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}")

add_test(NAME golden.logs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
  $<TARGET_FILE:squall> ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.md
  ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.yaml)
add_test(NAME golden.commands COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
  $<TARGET_FILE:squall> ${CMAKE_SOURCE_DIR}/docs/reference/commands.md
  ${CMAKE_CURRENT_SOURCE_DIR}/logs/story.yaml)
add_test(NAME golden.readme COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
  $<TARGET_FILE:squall> ${CMAKE_SOURCE_DIR}/README.md)
set_tests_properties(golden.logs golden.commands golden.readme PROPERTIES LABELS quick TIMEOUT 60)

squall_script_test(golden claims_test Claims quick)

foreach(page reading-a-run scenarios tutorial)
  add_test(NAME golden.${page} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/logs/console.sh
    $<TARGET_FILE:squall> ${CMAKE_SOURCE_DIR}/docs/${page}.md)
  set_tests_properties(golden.${page} PROPERTIES LABELS suite TIMEOUT 300 RESOURCE_LOCK gallery)
endforeach()
