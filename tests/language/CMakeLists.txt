# SPDX-License-Identifier: Apache-2.0
# Random scenarios over the whole language, for the reader, the writer and simulated runs.
squall_test_objects(random_scenarios OPTIMIZED LIBRARIES commands SOURCES random_scenario.cpp)

squall_test(random_runs_test LABEL quick OPTIMIZED LIBRARIES commands random_scenarios
  SOURCES random_run.cpp random_runs_test.cpp)
add_test(NAME many_random_runs_test CONFIGURATIONS all COMMAND random_runs_test)
set_tests_properties(many_random_runs_test PROPERTIES LABELS all TIMEOUT 1800 COST 1000
  ENVIRONMENT SQUALL_SEEDS=501-3000)

# The meaning of each word, simulated.
squall_test(language_test LABEL quick LIBRARIES commands
  SOURCES words_test.cpp workload_model_test.cpp)

add_test(NAME language.on_processes COMMAND squall
  run ${CMAKE_CURRENT_SOURCE_DIR}/on_processes.yaml
  --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)
set_tests_properties(language.on_processes PROPERTIES LABELS suite RUN_SERIAL ON)

add_test(NAME language.schema COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/schema_test.py)
set_tests_properties(language.schema PROPERTIES LABELS suite)

# The scenarios of the lab against the lab's numbers, and in the profile that they do not name.
add_test(NAME lab.default_profile COMMAND squall run --simulate ${PROJECT_SOURCE_DIR}/scenarios/lab
  --set profile=default --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)
set_tests_properties(lab.default_profile PROPERTIES LABELS suite)
squall_test(lab_test LABEL suite LIBRARIES commands SOURCES lab_test.cpp)
target_compile_definitions(lab_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
