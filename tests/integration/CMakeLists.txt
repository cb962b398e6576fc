# SPDX-License-Identifier: Apache-2.0
squall_test(process_cluster_test TIER all LOAD waits
  LIBRARIES cluster cluster_driver SOURCES process_cluster_test.cpp)
squall_test(malformed_frames_test TIER all LOAD waits
  LIBRARIES cluster cluster_driver cppzmq SOURCES malformed_frames_test.cpp)

# A squall-node and a test program in which failing_recovery.cpp replaces node::recover().
set(recover "_ZN4node7recoverERNS_9DirectoryERKNS_5OwnerE")
set(failing ${CMAKE_CURRENT_BINARY_DIR}/failing)
add_executable(failing_node ${PROJECT_SOURCE_DIR}/node/main.cpp failing_recovery.cpp)
target_link_libraries(failing_node PRIVATE squall_options node_loop spdlog::spdlog)
set_target_properties(failing_node PROPERTIES OUTPUT_NAME squall-node)
squall_test(failing_nodes_test TIER all LOAD waits
  LIBRARIES commands cluster_driver SOURCES failing_nodes_test.cpp failing_recovery.cpp)
foreach(target failing_node failing_nodes_test)
  target_link_options(${target} PRIVATE "LINKER:--wrap=${recover}")
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${failing})
endforeach()
add_custom_command(TARGET failing_node POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E create_symlink $<TARGET_FILE:squall-proxy> ${failing}/squall-proxy)
only_for_tier_all(failing_node)  # failing_nodes_test builds it if needed
add_dependencies(failing_node squall-proxy)
add_dependencies(failing_nodes_test failing_node)

foreach(test process_cluster_test malformed_frames_test)
  target_compile_definitions(${test} PRIVATE SQUALL_BINARIES="$<TARGET_FILE_DIR:squall-node>")
  add_dependencies(${test} squall-node squall-proxy)
endforeach()
