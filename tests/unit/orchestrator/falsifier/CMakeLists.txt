# SPDX-License-Identifier: Apache-2.0
squall_test(falsifier_test TIER all LIBRARIES commands nlohmann_json::nlohmann_json
  SOURCES logs.cpp alterations.cpp falsifier_test.cpp)
target_compile_definitions(falsifier_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
