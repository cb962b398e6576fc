# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS wire/*.cpp)
squall_library(proxy_wire FOLDERS proxy/wire SOURCES ${sources}
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::ISAL PkgConfig::UTF8PROC)

file(GLOB sources CONFIGURE_DEPENDS edge/*.cpp)
squall_library(proxy_edge FOLDERS proxy/edge SOURCES ${sources} PUBLIC proxy_wire cppzmq
  PRIVATE spdlog::spdlog)
# Each node of each run starts a squall-client, which would load 15 libraries for these two files.
set_source_files_properties(edge/diagnostics.cpp edge/sockets.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/main\\.cpp$")
squall_library(proxy FOLDERS proxy SOURCES ${sources}
  PUBLIC proxy_wire proxy_edge raft_random PRIVATE nlohmann_json::nlohmann_json)

add_executable(squall-proxy main.cpp)
target_link_libraries(squall-proxy PRIVATE proxy)
squall_use_pch(standard_pch squall-proxy)
