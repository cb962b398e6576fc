# SPDX-License-Identifier: Apache-2.0
# Random scripts with the verbs of golden scripts, and the shrinker for failing ones.
add_library(raft_property STATIC
  batch.cpp random_script.cpp random_settings.cpp shrink.cpp trial.cpp)
squall_use_pch(standard_pch raft_property)
squall_optimize(-Og raft_property)
target_link_libraries(raft_property PUBLIC raft_kit)
target_compile_definitions(raft_property PRIVATE
  SQUALL_FOUND_SCRIPTS="${CMAKE_CURRENT_BINARY_DIR}")

squall_test(raft_property_test LIBRARIES raft_property
  SOURCES million_steps_test.cpp property_test.cpp)
