# SPDX-License-Identifier: Apache-2.0
# The tests of tests/integration use the driver, too.
squall_test_objects(cluster_driver LIBRARIES cluster SOURCES driver.cpp orphans.cpp)
squall_test(unit_cluster LIBRARIES cluster random_scenarios scenario_texts cluster_driver
  SOURCES child_process_test.cpp node_kind_test.cpp simulated_cluster_test.cpp)
