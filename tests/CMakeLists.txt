# SPDX-License-Identifier: Apache-2.0
# Three tiers, each a ctest label:
#   quick   unit, golden, format and naming; a minute at most in all
#   suite   scenarios simulated, and a sample on processes; twelve minutes with quick
#   all     sanitizers, sweeps, long properties; eighty minutes at most with the others
# `ctest` runs quick and suite; `ctest -C all` runs everything; `ctest -L quick` one tier.

set(SQUALL_TEST_OPTIMIZATION -O0)
set(tests_unity ${CMAKE_UNITY_BUILD})
set(CMAKE_UNITY_BUILD OFF)  # gains nothing for small programs
set(CMAKE_UNITY_BUILD_BATCH_SIZE 16)

# Test sources are mostly GoogleTest's templates: optimising them costs more than it gains, and
# makes g++ 12 warn falsely of array bounds. OPTIMIZED is for sources that compute much themselves.
function(compile_test name optimized)
  set(pch squall_pch)
  if(NOT optimized)
    target_compile_options(${name} PRIVATE ${SQUALL_TEST_OPTIMIZATION})
    set(pch squall_test_pch)
  endif()
  if(SQUALL_PCH)
    target_precompile_headers(${name} REUSE_FROM ${pch})
  endif()
  get_target_property(sources ${name} SOURCES)
  list(LENGTH sources count)
  if(count GREATER 5)
    set_target_properties(${name} PROPERTIES UNITY_BUILD ${tests_unity})
  endif()
endfunction()

# These run, on many random inputs, code that other tests cover too. Under the address sanitizer
# they belong to the tier `suite`.
set(repetitive_cases Writer.random* Writer.generated* *RandomRuns*/1 *RandomRuns*/2 *RandomRuns*/3
  *every_valid_scenario* Generator.* LongLogTest.* Fuzz.* Forgetting.*random* ShippedGrammars.*
  *shipped_ones*)

# Adds one GoogleTest program:
#   squall_test(NAME LABEL quick|suite|all [PROCESSES] [OPTIMIZED] [SLOW filter] [LONG filter]
#     LIBRARIES ... SOURCES ...)
# Each GoogleTest case is a ctest case of that label; a program of the tier `all` is one ctest case.
# PROCESSES says that the cases start clusters: each then runs alone, so that none starves another.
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
  if(arg_PROCESSES)
    list(APPEND properties RUN_SERIAL ON)
  endif()
  if(arg_LABEL STREQUAL "all")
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
  add_test(NAME ${name}.${class} ${only} COMMAND /usr/bin/python3 -B -m unittest ${module}.${class}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${name}.${class} PROPERTIES LABELS ${label} TIMEOUT 900 ${ARGN}
    SKIP_REGULAR_EXPRESSION "OK \\(skipped="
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

if(SQUALL_PCH)
  add_library(squall_test_pch OBJECT ${CMAKE_BINARY_DIR}/squall_pch.cpp)
  target_link_libraries(squall_test_pch PRIVATE
    squall_options fmt::fmt GTest::gmock GTest::gtest_main)
  target_compile_options(squall_test_pch PRIVATE ${SQUALL_TEST_OPTIMIZATION})
  target_precompile_headers(squall_test_pch PRIVATE
    <algorithm> <array> <chrono> <compare> <cstdint> <deque> <filesystem> <fstream> <functional>
    <iterator> <map> <memory> <optional> <set> <span> <stdexcept> <string> <string_view>
    <unordered_map> <utility> <variant> <vector> <fmt/format.h> <gmock/gmock.h> <gtest/gtest.h>)
endif()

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
  add_subdirectory(format)
  add_subdirectory(lab)
  add_subdirectory(mutants)
  add_subdirectory(sanitizers)
  add_subdirectory(servers)
endif()
