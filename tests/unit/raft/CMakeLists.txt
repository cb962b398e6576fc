# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
# The disk is the one of the golden scripts.
squall_test(raft_test LIBRARIES raft
  SOURCES ${sources} ${CMAKE_SOURCE_DIR}/tests/kit/disk.cpp)
