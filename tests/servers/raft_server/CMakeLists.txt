# SPDX-License-Identifier: Apache-2.0
# The two sources from outside are compiled again, because in a unity build their libraries would
# bring ZeroMQ and the hosts of other kinds with them.
add_executable(raft_server connection.cpp main.cpp peers.cpp service.cpp
  ${CMAKE_SOURCE_DIR}/node/disk_thread.cpp ${CMAKE_SOURCE_DIR}/proxy/edge/descriptor.cpp)
target_link_libraries(raft_server PRIVATE node_server Threads::Threads)
target_link_options(raft_server PRIVATE LINKER:--as-needed)
squall_optimize(-Og raft_server)
