# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
squall_test(unit_workload_checks LIBRARIES engine SOURCES ${sources})
