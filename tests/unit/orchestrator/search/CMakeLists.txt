# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
# Only a program that links all libraries has all rules.
list(APPEND sources ../policy/rules_page_test.cpp)
squall_test(unit_search LIBRARIES search scenario_texts SOURCES ${sources})
target_compile_definitions(unit_search PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
