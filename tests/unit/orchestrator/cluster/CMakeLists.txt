# SPDX-License-Identifier: Apache-2.0
# The tests of tests/integration use the driver, too.
squall_test_objects(cluster_driver LIBRARIES commands SOURCES driver.cpp orphans.cpp)
squall_test(unit_cluster LIBRARIES commands cluster_driver
  SOURCES child_process_test.cpp simulated_cluster_test.cpp)
