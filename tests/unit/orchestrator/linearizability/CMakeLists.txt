# SPDX-License-Identifier: Apache-2.0
squall_test_objects(random_histories OPTIMIZED LIBRARIES history
  SOURCES brute_force.cpp fuzz.cpp histories.cpp random_etcd_report.cpp random_history.cpp
    reading.cpp)
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
squall_test(unit_linearizability
  LIBRARIES history raft random_histories SOURCES ${sources})
