# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_library(raft FOLDERS raft SOURCES ${sources})

# The random generator alone, for the proxy, which may not know the algorithm.
set(view ${CMAKE_BINARY_DIR}/include/raft_random)
file(MAKE_DIRECTORY ${view}/raft)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR}/random.h ${view}/raft/random.h SYMBOLIC)
add_library(raft_random INTERFACE)
target_include_directories(raft_random INTERFACE ${view})

# The assertions alone, for the disk model and the supervisor.
set(view ${CMAKE_BINARY_DIR}/include/raft_assert)
file(MAKE_DIRECTORY ${view}/raft)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR}/assert.h ${view}/raft/assert.h SYMBOLIC)
add_library(raft_assert INTERFACE)
target_include_directories(raft_assert INTERFACE ${view})
target_link_libraries(raft_assert INTERFACE $<LINK_ONLY:raft>)
