# SPDX-License-Identifier: Apache-2.0
# Three tiers, each a ctest label:
#   quick   unit, golden and property tests
#   suite   scenarios simulated, and a sample on processes; eight minutes with quick
#   all     sanitizers, sweeps, long properties; eighty minutes at most with the others
# `ctest` runs quick and suite; `ctest -C all` runs everything; `ctest -L quick` one tier.

set(SQUALL_TEST_OPTIMIZATION -O0)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 24)

# Test sources are mostly GoogleTest's templates: optimizing them costs more than it gains.
# OPTIMIZED is for sources that compute much themselves.
function(compile_test name optimized)
  # The precompiled headers define the shared rules.
  target_link_libraries(${name} PRIVATE $<LINK_ONLY:policy>)
  if(optimized)
    squall_optimize(-Og ${name})
    squall_use_pch(model_pch ${name})
  else()
    target_compile_options(${name} PRIVATE ${SQUALL_TEST_OPTIMIZATION})
    squall_use_pch(test_pch ${name})
  endif()
endfunction()

# `./squall test` builds the target suite_programs: every target but those that are named here.
function(only_for_tier_all)
  set_target_properties(${ARGN} PROPERTIES SQUALL_ONLY_FOR_TIER_ALL ON)
endfunction()

function(add_to_suite_programs folder)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  foreach(target ${targets})
    get_target_property(type ${target} TYPE)
    get_target_property(left_out ${target} SQUALL_ONLY_FOR_TIER_ALL)
    if(type MATCHES "EXECUTABLE|MODULE_LIBRARY" AND NOT left_out)
      add_dependencies(suite_programs ${target})
    endif()
  endforeach()
  get_directory_property(folders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(below ${folders})
    add_to_suite_programs(${below})
  endforeach()
endfunction()

# The properties of a test that runs light clusters in real time. Such tests mostly wait, so they
# start first: on few cores they then run beside each other, and seldom beside a CPU-bound test.
set(MOSTLY_WAITS COST 5000)

# These run, on many random inputs, code that other tests cover too. Under the address sanitizer
# they belong to the tier `suite`.
set(repetitive_cases Writer.random* Writer.generated* *RandomRuns*/1 *RandomRuns*/2 *RandomRuns*/3
  *every_valid_scenario* Generator.* LongLogTest.* Fuzz.* Forgetting.*random* ShippedGrammars.*
  *shipped_ones*)

# Adds one GoogleTest program:
#   squall_test(NAME LABEL quick|suite|all [PROCESSES] [OPTIMIZED] [SLOW filter] [LONG filter]
#     LIBRARIES ... SOURCES ...)
# Each GoogleTest case is a ctest case of that label; a program of the tier `all` is one ctest case.
# PROCESSES says that the cases start clusters: see MOSTLY_WAITS. Under a sanitizer they run alone.
# The cases that match the GoogleTest filter SLOW belong to the tier `suite`. Those of them that
# also match LONG belong to the tier `all`.
function(squall_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "PROCESSES;OPTIMIZED" "LABEL;SLOW;LONG"
    "LIBRARIES;SOURCES")
  if(NOT arg_LABEL MATCHES "^(quick|suite|all)$" OR NOT arg_SOURCES OR arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "squall_test(${name}): LABEL quick|suite|all and SOURCES are needed, "
      "and nothing is meant by '${arg_UNPARSED_ARGUMENTS}'")
  endif()
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE
    squall_options ${arg_LIBRARIES} GTest::gmock GTest::gtest_main)
  compile_test(${name} ${arg_OPTIMIZED})

  set(timeout 300)
  if(SQUALL_SANITIZE OR arg_LABEL STREQUAL "all")
    set(timeout 1800)
  endif()
  set(properties TIMEOUT ${timeout})
  if(arg_PROCESSES AND SQUALL_SANITIZE)
    list(APPEND properties RUN_SERIAL ON)
  elseif(arg_PROCESSES)
    list(APPEND properties ${MOSTLY_WAITS})
  endif()
  if(arg_LABEL STREQUAL "all")
    only_for_tier_all(${name})
    add_test(NAME ${name} CONFIGURATIONS all COMMAND ${name})
    # The cost makes it start first, so that the short tests fill the other core.
    set_tests_properties(${name} PROPERTIES ${properties} LABELS all COST 1000)
    return()
  endif()
  set(discovery DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60 PROPERTIES ${properties})
  if(SQUALL_SANITIZE MATCHES "address" AND arg_LABEL STREQUAL "quick")
    # Such a program needs half a second to start, which is longer than most of its cases take.
    list(JOIN repetitive_cases ":" repetitive)
    string(APPEND arg_SLOW ":${repetitive}")
    add_test(NAME ${name} COMMAND ${name} "--gtest_filter=*-${arg_SLOW}" --gtest_brief=1)
    set_tests_properties(${name} PROPERTIES ${properties} LABELS quick COST 1000)
  else()
    gtest_discover_tests(${name} TEST_FILTER "*-${arg_SLOW}" ${discovery} LABELS ${arg_LABEL})
  endif()
  if(arg_SLOW)
    gtest_discover_tests(${name} TEST_FILTER "${arg_SLOW}-${arg_LONG}" ${discovery} LABELS suite)
  endif()
  if(arg_LONG)
    add_test(NAME ${name}.long CONFIGURATIONS all
      COMMAND ${name} "--gtest_filter=${arg_LONG}" --gtest_brief=1)
    set_tests_properties(${name}.long PROPERTIES LABELS all TIMEOUT 1800 COST 1000)
  endif()
endfunction()

# Adds one class of a Python file in the current folder that builds on tests/kinds/kit.py:
#   squall_script_test(NAME MODULE CLASS LABEL [property value]...)
function(squall_script_test name module class label)
  set(only)
  if(label STREQUAL "all")
    set(only CONFIGURATIONS all)
  endif()
  add_test(NAME ${name}.${class} ${only}
    COMMAND /usr/bin/python3 -B ${CMAKE_SOURCE_DIR}/tests/kinds/run_cases.py ${module}.${class}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${name}.${class} PROPERTIES LABELS ${label} TIMEOUT 900 ${ARGN}
    SKIP_RETURN_CODE 77
    ENVIRONMENT "SQUALL=$<TARGET_FILE:squall>;PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/kinds")
endfunction()

# Tests may include any header.
include_directories(${CMAKE_SOURCE_DIR})

# Adds sources that several test programs share; each links NAME.
#   squall_test_objects(NAME [OPTIMIZED] LIBRARIES ... SOURCES ...)
function(squall_test_objects name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "OPTIMIZED" "" "LIBRARIES;SOURCES")
  add_library(${name} OBJECT ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE squall_options ${arg_LIBRARIES} GTest::gmock)
  compile_test(${name} ${arg_OPTIMIZED})
endfunction()

squall_pch(test_pch LIBRARIES GTest::gmock GTest::gtest_main
  HEADERS <gmock/gmock.h> <gtest/gtest.h> <orchestrator/engine/suite/suite.h>)
target_compile_options(test_pch PRIVATE ${SQUALL_TEST_OPTIMIZATION})

# Replaces operator new to count allocations.
add_library(allocation_meter OBJECT unit/node/allocation_meter.cpp)
target_link_libraries(allocation_meter PRIVATE squall_options)

add_subdirectory(compatibility)
add_subdirectory(disks)
add_subdirectory(faults)
add_subdirectory(fuzz)
add_subdirectory(golden)
add_subdirectory(kinds)
add_subdirectory(kit)
add_subdirectory(integration)
add_subdirectory(language)
add_subdirectory(packaging)
add_subdirectory(page)
add_subdirectory(property)
add_subdirectory(scenarios)
add_subdirectory(suite)
add_subdirectory(supervisor)
add_subdirectory(unit)
if(NOT SQUALL_SANITIZE)
  add_subdirectory(benchmark)
  add_subdirectory(debugging)
  add_subdirectory(format)
  add_subdirectory(lab)
  add_subdirectory(mutants)
  add_subdirectory(sanitizers)
  add_subdirectory(servers)
endif()

add_custom_target(suite_programs)
add_to_suite_programs(${CMAKE_SOURCE_DIR})
