# SPDX-License-Identifier: Apache-2.0
# A project that tests its own server with squall. ../your-tests.md explains it.
cmake_minimum_required(VERSION 4.4)
project(store LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
enable_testing()

find_package(squall REQUIRED)
find_package(GTest REQUIRED)

option(LOSE_WRITES "Plant a bug: the server replicates nothing" OFF)
add_executable(server server.cpp)
target_compile_definitions(server PRIVATE $<$<BOOL:${LOSE_WRITES}>:LOSE_WRITES>)

add_executable(store_test store_test.cpp)
target_link_libraries(store_test PRIVATE squall::step GTest::gtest_main)

squall_add_tests(simulated KIND store.yaml SERVER server GTEST store_test OPTIONS --simulate)
squall_add_tests(processes KIND store.yaml SERVER server GTEST store_test)
squall_add_tests(scenario KIND store.yaml SERVER server SCENARIOS scenarios OPTIONS --simulate)
squall_add_tests(suite KIND store.yaml SERVER server SCENARIOS builtin:availability
  OPTIONS --simulate)
