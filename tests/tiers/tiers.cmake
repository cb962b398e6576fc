# SPDX-License-Identifier: Apache-2.0
# Declares tests. Whenever ctest starts, ctest_file.py expands these declarations into single cases.
# CONTRIBUTING.md explains the tiers, loads and parts.

# Adds a line to declared.tsv, with the caller's arguments TIER, LOAD, PART and AFTER.
function(declare_tests kind name working_directory)
  cmake_path(RELATIVE_PATH CMAKE_CURRENT_SOURCE_DIR BASE_DIRECTORY ${CMAKE_SOURCE_DIR}
    OUTPUT_VARIABLE folder)
  list(JOIN ARGN "\t" words)
  string(JOIN "\t" line ${kind} ${name} ${working_directory} ${folder}
    "${arg_TIER}" "${arg_LOAD}" "${arg_PART}" "${arg_AFTER}" "${words}")
  set_property(GLOBAL APPEND_STRING PROPERTY SQUALL_DECLARED_TESTS "${line}\n")
endfunction()

# Adds a test that passes if its command exits with 0, and skips if it exits with 77 after a line
# "SKIPPED: the cause, and its remedy". In the tier `all`, the word {seed} is the commit's seed.
# PART puts it into a named part of that tier, and AFTER makes it wait for another test.
#   squall_command_test(NAME word... [TIER tier] [LOAD load] [PART part] [AFTER test])
function(squall_command_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TIER;LOAD;PART;AFTER" "")
  declare_tests(command ${name} ${CMAKE_CURRENT_BINARY_DIR} "${arg_UNPARSED_ARGUMENTS}")
endfunction()

# Adds each case of these Python modules or classes, by default of each *_test.py in this folder:
#   squall_python_tests([module[.Class]]...)
function(squall_python_tests)
  set(names ${ARGN})
  if(NOT names)
    file(GLOB names CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.py)
    list(TRANSFORM names REPLACE "\\.py$" "")
  endif()
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME folder)
  declare_tests(python ${folder} ${CMAKE_CURRENT_SOURCE_DIR} ${names})
endfunction()

# Adds each case of a GoogleTest program. The tier and load are those of its unmarked cases.
function(squall_gtest_cases program arg_TIER arg_LOAD)
  declare_tests(gtest ${program} ${CMAKE_CURRENT_BINARY_DIR} $<TARGET_FILE:${program}>)
  if(arg_TIER STREQUAL "all")
    only_for_tier_all(${program})
  endif()
endfunction()

# `./squall test` builds the target suite_programs: every program but those that are named here.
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

# Call this after the last declaration.
function(hand_tests_to_ctest)
  add_custom_target(suite_programs)
  add_to_suite_programs(${CMAKE_SOURCE_DIR})

  set(home ${CMAKE_BINARY_DIR}/tests/tiers)
  get_property(declared GLOBAL PROPERTY SQUALL_DECLARED_TESTS)
  file(GENERATE OUTPUT ${home}/declared.tsv CONTENT "${declared}")
  file(MAKE_DIRECTORY ${home})
  file(CREATE_LINK ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/run_tests.py ${home}/run_tests.py SYMBOLIC)
  file(CONFIGURE OUTPUT ${home}/tests.cmake @ONLY CONTENT [[
set(ENV{SQUALL} "@CMAKE_RUNTIME_OUTPUT_DIRECTORY@/squall")
set(ENV{CXX} "@CMAKE_CXX_COMPILER@")
execute_process(COMMAND /usr/bin/python3 -B "@CMAKE_CURRENT_FUNCTION_LIST_DIR@/ctest_file.py"
  "@CMAKE_BINARY_DIR@" "--configuration=${CTEST_CONFIGURATION_TYPE}"
  "--sanitizers=@SQUALL_SANITIZE@" OUTPUT_VARIABLE tests COMMAND_ERROR_IS_FATAL ANY)
cmake_language(EVAL CODE "${tests}")
]])
  set_directory_properties(PROPERTIES TEST_INCLUDE_FILES ${home}/tests.cmake)
endfunction()
