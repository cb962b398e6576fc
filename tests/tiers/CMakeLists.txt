# SPDX-License-Identifier: Apache-2.0
squall_python_tests()

add_executable(outcomes outcomes.cpp)
target_link_libraries(outcomes PRIVATE squall_options fmt::fmt GTest::gmock test_main)
compile_test(outcomes OFF)

squall_command_test(tiers.an_empty_word_stays sh -c "test $# = 2" sh "" last)
