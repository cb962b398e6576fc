# SPDX-License-Identifier: Apache-2.0
# One library per folder. Each may use the ones before it: encoding, disk, process and output;
# protocol and storage; server; the hosts of other kinds; the event loop of squall-node.
function(node_part folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "FOLDERS;PUBLIC;PRIVATE")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${folder}/*.cpp)
  cmake_path(GET folder FILENAME name)
  squall_library(node_${name} FOLDERS node/${folder} ${arg_FOLDERS} SOURCES ${sources}
    PUBLIC ${arg_PUBLIC} PRIVATE ${arg_PRIVATE})
endfunction()

node_part(encoding PUBLIC raft proxy_wire PRIVATE cereal::cereal nlohmann_json::nlohmann_json)
target_include_directories(node_encoding SYSTEM PUBLIC ${XXHASH_INCLUDE_DIR})
node_part(disk PUBLIC raft_random proxy_wire PRIVATE raft_assert)
node_part(process PUBLIC proxy_edge)
node_part(output PUBLIC raft proxy_wire PRIVATE nlohmann_json::nlohmann_json)
node_part(protocol PUBLIC node_encoding node_disk
  PRIVATE cereal::cereal nlohmann_json::nlohmann_json)
node_part(storage PUBLIC node_encoding node_disk proxy_edge)
node_part(server PUBLIC node_protocol node_storage PRIVATE nlohmann_json::nlohmann_json)
node_part(wire/decoders PUBLIC node_protocol PRIVATE wire_parsers http_parsing)
node_part(wire/rpc PUBLIC node_decoders
  PRIVATE wire_parsers PkgConfig::NGHTTP2 PkgConfig::PROTOBUF simdjson::simdjson)
node_part(client PUBLIC node_rpc node_process PRIVATE wire_parsers PkgConfig::NGHTTP2)
node_part(hosts FOLDERS node/kind node/wire/tap
  PUBLIC node_server node_process node_output node_rpc node_client
  PRIVATE Threads::Threads nlohmann_json::nlohmann_json PkgConfig::EXPAT PkgConfig::MNL)
file(GLOB tap CONFIGURE_DEPENDS wire/tap/*.cpp)
target_sources(node_hosts PRIVATE adapters/squall/squall_raft.cpp ${tap})

squall_library(node_loop FOLDERS node SOURCES disk_thread.cpp loop.cpp
  PUBLIC node_hosts proxy_edge PRIVATE Threads::Threads)

add_executable(squall-node main.cpp)
target_link_libraries(squall-node PRIVATE node_loop)
squall_use_pch(standard_pch squall-node)

add_executable(squall-client client_main.cpp)
target_link_libraries(squall-client PRIVATE node_client node_rpc node_decoders proxy_wire)
# Each start of a node starts one, and loading these libraries would take most of that time.
foreach(library protobuf nghttp2 http_parser utf8proc)
  find_library(STATIC_${library} lib${library}.a)
  target_link_libraries(squall-client PRIVATE $<$<BOOL:${STATIC_${library}}>:${STATIC_${library}}>)
endforeach()
# Otherwise they would take its templates from objects that need further libraries.
target_link_libraries(squall-client PRIVATE stdc++)
target_link_options(squall-client PRIVATE LINKER:--as-needed)
squall_use_pch(standard_pch squall-client)
# The loader's search for its libraries is part of a simulated run. Without the folder that the
# compiler may add, a seed from the package replays in a checkout. Sanitizers need that folder.
if(CMAKE_INSTALL_RPATH AND NOT SQUALL_SANITIZE)
  set(script ${CMAKE_CURRENT_BINARY_DIR}/client_search_path.cmake)
  file(GENERATE OUTPUT ${script} CONTENT
    "file(RPATH_SET FILE [[$<TARGET_FILE:squall-client>]] NEW_RPATH [[${CMAKE_INSTALL_RPATH}]])")
  add_custom_command(TARGET squall-client POST_BUILD COMMAND ${CMAKE_COMMAND} -P ${script} VERBATIM)
endif()

add_subdirectory(adapters)
