# SPDX-License-Identifier: Apache-2.0
# Random scenarios over the whole language, for the reader, the writer and simulated runs.
squall_test_objects(random_scenarios OPTIMIZED LIBRARIES commands SOURCES random_scenario.cpp)

# The same test twice: 500 scenarios in the quick tier, 20,000 in the tier `all`.
foreach(test random_runs_test many_random_runs_test)
  set(label quick)
  set(runs 500)
  if(test STREQUAL "many_random_runs_test")
    set(label all)
    set(runs 20000)
  endif()
  squall_test(${test} LABEL ${label} OPTIMIZED LIBRARIES commands random_scenarios
    SOURCES random_run.cpp random_runs_test.cpp)
  target_compile_definitions(${test} PRIVATE SQUALL_RANDOM_RUNS=${runs})
endforeach()

# The meaning of each word, and the lab's suites against the lab's numbers, simulated.
squall_test(language_test LABEL quick LIBRARIES commands
  SOURCES lab_test.cpp words_test.cpp workload_model_test.cpp)
target_compile_definitions(language_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
