# SPDX-License-Identifier: Apache-2.0
# squall_add_tests(PREFIX KIND kind [SERVER target] {SCENARIOS path... | GTEST target}
#                  [OPTIONS option...])
# Registers one test for each scenario, or for each test of a GoogleTest program. Only the built
# programs know those, so ctest finds them, with discover.cmake. docs/your-tests.md is the guide.
cmake_policy(VERSION 4.4)

function(squall_add_tests prefix)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "KIND;SERVER;GTEST" "SCENARIOS;OPTIONS")
  if(arg_UNPARSED_ARGUMENTS OR arg_KEYWORDS_MISSING_VALUES OR NOT arg_KIND
      OR (arg_GTEST AND arg_SCENARIOS) OR NOT (arg_GTEST OR arg_SCENARIOS))
    message(FATAL_ERROR "usage: squall_add_tests(PREFIX KIND kind [SERVER target] "
      "{SCENARIOS path... | GTEST target} [OPTIONS option...])")
  endif()
  foreach(role SERVER GTEST)
    set(${role} "")
    if(arg_${role})
      set(${role} "$<TARGET_FILE:${arg_${role}}>")
    endif()
  endforeach()

  # The tests run in the build folder. These are relative to the source folder if they exist there.
  set(paths "")
  foreach(path IN LISTS arg_SCENARIOS)
    if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${path}")
      cmake_path(ABSOLUTE_PATH path NORMALIZE)
    elseif(NOT path MATCHES "^(builtin:|/)")
      message(FATAL_ERROR "squall_add_tests: there is no ${path} in ${CMAKE_CURRENT_SOURCE_DIR}. "
        "The name of a built-in scenario begins with builtin:")
    endif()
    list(APPEND paths "${path}")
  endforeach()
  string(REGEX REPLACE ":.*" "" kind_file "${arg_KIND}")
  if(NOT IS_ABSOLUTE "${kind_file}" AND EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${kind_file}"
      AND NOT IS_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}/${kind_file}")
    set(arg_KIND "${CMAKE_CURRENT_SOURCE_DIR}/${arg_KIND}")
  endif()

  string(MAKE_C_IDENTIFIER "squall_${prefix}" stem)
  set(stem "${CMAKE_CURRENT_BINARY_DIR}/${stem}")
  file(GENERATE OUTPUT "${stem}-$<CONFIG>.cmake" CONTENT "
include([==[${CMAKE_CURRENT_FUNCTION_LIST_DIR}/discover.cmake]==])
squall_discover(PREFIX [==[${prefix}]==] CMAKE [==[${CMAKE_COMMAND}]==]
  SQUALL [==[$<TARGET_FILE:squall::squall>]==] FOLDER [==[${CMAKE_CURRENT_BINARY_DIR}]==]
  KIND [==[${arg_KIND}]==] SERVER [==[${SERVER}]==] GTEST [==[${GTEST}]==]
  SCENARIOS [==[${paths}]==] OPTIONS [==[${arg_OPTIONS}]==])
")
  get_property(has_several GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
  set(configuration "${CMAKE_BUILD_TYPE}")
  if(has_several)
    set(configuration "\${CTEST_CONFIGURATION_TYPE}")
  endif()
  file(WRITE "${stem}.cmake" "include(\"${stem}-${configuration}.cmake\")\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${stem}.cmake")
endfunction()
