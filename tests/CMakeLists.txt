# SPDX-License-Identifier: Apache-2.0
# CONTRIBUTING.md describes the tiers, and how to add a test.
include(tiers/tiers.cmake)

set(SQUALL_TEST_OPTIMIZATION -O0)
math(EXPR CMAKE_UNITY_BUILD_BATCH_SIZE "(${SQUALL_UNIT_SIZE} * 4 + 6) / 7")  # tests are heavier

# Tests may include any header.
include_directories(${CMAKE_SOURCE_DIR})

# Test sources are mostly GoogleTest's templates: optimizing them costs more than it gains.
# OPTIMIZED is for sources that compute much themselves.
function(compile_test name optimized)
  get_target_property(libraries ${name} LINK_LIBRARIES)
  list(FILTER libraries INCLUDE REGEX
    "^(scenario|cluster|run|checks|report|engine|search|commands)$")
  if(optimized)
    squall_optimize(-Og ${name})
    set(pch standard_pch)
  else()
    target_compile_options(${name} PRIVATE ${SQUALL_TEST_OPTIMIZATION} ${SQUALL_OUTLINED_CHECKS})
    if(libraries)
      set(pch orchestrator_test_pch)
    else()
      set(pch test_pch)
    endif()
  endif()
  squall_use_pch(${pch} ${name})
endfunction()

# Adds a GoogleTest program, and each of its cases as a test:
#   squall_test(NAME [OPTIMIZED] [TIER tier] [LOAD load] LIBRARIES ... SOURCES ...)
function(squall_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "OPTIMIZED" "TIER;LOAD" "LIBRARIES;SOURCES")
  if(NOT arg_SOURCES OR arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "squall_test(${name}): SOURCES are needed, "
      "and nothing is meant by '${arg_UNPARSED_ARGUMENTS}'")
  endif()
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE
    squall_options ${arg_LIBRARIES} GTest::gmock test_main)
  compile_test(${name} ${arg_OPTIMIZED})
  squall_gtest_cases(${name} "${arg_TIER}" "${arg_LOAD}")
endfunction()

# Adds sources that several test programs share; each links NAME.
#   squall_test_objects(NAME [OPTIMIZED] LIBRARIES ... SOURCES ...)
function(squall_test_objects name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "OPTIMIZED" "" "LIBRARIES;SOURCES")
  add_library(${name} OBJECT ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE squall_options ${arg_LIBRARIES} GTest::gmock)
  compile_test(${name} ${arg_OPTIMIZED})
endfunction()

# The second defines the shared rules, so only a program that links their library can use it.
set(gtest LIBRARIES GTest::gmock HEADERS <gmock/gmock.h> <gtest/gtest.h>)
squall_pch(test_pch ${gtest})
squall_pch(orchestrator_test_pch ${gtest} <orchestrator/checks/check.h>
  <orchestrator/engine/suite/suite.h> <orchestrator/run/runner.h>)
foreach(pch test_pch orchestrator_test_pch)
  target_compile_options(${pch} PRIVATE ${SQUALL_TEST_OPTIMIZATION})
endforeach()

add_library(test_main STATIC tiers/test_main.cpp)
target_link_libraries(test_main PRIVATE squall_options GTest::gmock)

# Replaces operator new to count allocations.
add_library(allocation_meter OBJECT unit/node/allocation_meter.cpp)
target_link_libraries(allocation_meter PRIVATE squall_options)

add_subdirectory(compatibility)
add_subdirectory(disks)
add_subdirectory(faults)
add_subdirectory(fuzz)
add_subdirectory(golden)
add_subdirectory(history)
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
  add_subdirectory(tiers)
  add_subdirectory(uses)
endif()

hand_tests_to_ctest()
