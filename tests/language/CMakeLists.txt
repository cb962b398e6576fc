# SPDX-License-Identifier: Apache-2.0
# Random scenarios over the whole language, for the reader, the writer and simulated runs.
squall_test_objects(random_scenarios OPTIMIZED LIBRARIES scenario SOURCES random_scenario.cpp)

squall_test(random_runs_test LIBRARIES search random_scenarios
  SOURCES random_run.cpp random_runs_test.cpp)

# The meaning of each word, simulated, and the scenarios of the lab against the lab's numbers.
squall_test(language_test LIBRARIES run checks
  SOURCES lab_test.cpp words_test.cpp workload_model_test.cpp)
target_compile_definitions(language_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

squall_command_test(language.on_processes LOAD busy $<TARGET_FILE:squall>
  run ${CMAKE_CURRENT_SOURCE_DIR}/on_processes.yaml
  --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)

squall_python_tests()

# The scenarios of the lab in the profile that they do not name.
squall_command_test(language.lab_with_default_profile TIER all $<TARGET_FILE:squall>
  run --simulate ${PROJECT_SOURCE_DIR}/scenarios/lab
  --set profile=default --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)
