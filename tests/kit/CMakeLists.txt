# SPDX-License-Identifier: Apache-2.0
# A cluster of Raft objects driven by scripts, and its invariants: golden, property and fuzz tests
# share it.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(raft_kit STATIC ${sources})
squall_use_pch(standard_pch raft_kit)
squall_optimize(-Og raft_kit)
target_link_libraries(raft_kit PUBLIC raft squall_options fmt::fmt GTest::gmock)
