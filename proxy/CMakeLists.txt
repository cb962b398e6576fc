# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS wire/*.cpp)
squall_library(proxy_wire FOLDERS proxy/wire SOURCES ${sources}
  PRIVATE nlohmann_json::nlohmann_json PkgConfig::ISAL PkgConfig::UTF8PROC)

# The parser of scenarios needs these two libraries, but no ZeroMQ.
squall_library(proxy_diagnostics FOLDERS proxy/edge/diagnostics.h SOURCES edge/diagnostics.cpp
  PUBLIC proxy_wire PRIVATE spdlog::spdlog)
squall_library(proxy_faults FOLDERS proxy/effect.h proxy/faults.h proxy/random.h proxy/selection.h
  proxy/sums.h
  SOURCES faults.cpp selection.cpp sums.cpp PUBLIC proxy_wire raft_random)

file(GLOB sources CONFIGURE_DEPENDS edge/*.cpp)
list(FILTER sources EXCLUDE REGEX "/diagnostics\\.cpp$")
squall_library(proxy_edge FOLDERS proxy/edge SOURCES ${sources} PUBLIC proxy_diagnostics cppzmq)
# Each node of each run starts a squall-client, which would load many libraries for this file.
set_source_files_properties(edge/sockets.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(main|faults|selection|sums)\\.cpp$")
squall_library(proxy FOLDERS proxy SOURCES ${sources}
  PUBLIC proxy_faults proxy_edge PRIVATE nlohmann_json::nlohmann_json)

add_executable(squall-proxy main.cpp)
target_link_libraries(squall-proxy PRIVATE proxy)
squall_use_pch(standard_pch squall-proxy)
