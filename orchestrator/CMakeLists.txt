# SPDX-License-Identifier: Apache-2.0
# One library per folder, each with the folders that it may know. Data flows
# scenario -> run -> cluster -> evidence -> replay -> checks -> report -> engine ->
# search, web, debugging -> commands.
function(squall_part name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "PCH" "HEADERS;PUBLIC;PRIVATE")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${name}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "/commands/([a-z_]*options|step)\\.cpp$|/supervisor/cpu/")
  if(NOT arg_PCH)
    set(arg_PCH standard_pch)
  endif()
  squall_library(${name} FOLDERS orchestrator/${name} ${arg_HEADERS} SOURCES ${sources}
    PUBLIC ${arg_PUBLIC} PRIVATE ${arg_PRIVATE} PCH ${arg_PCH})
endfunction()

# For a source that includes so little that a precompiled header would only slow it down.
set(small_source SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)

squall_part(text PUBLIC proxy_wire)
squall_part(json PRIVATE simdjson::simdjson)
squall_part(linearizability PUBLIC proxy_wire PRIVATE text)
squall_part(history PUBLIC linearizability PRIVATE text)
squall_part(evidence PUBLIC node_server node_output json proxy PRIVATE zstd Threads::Threads)
squall_part(catalog PUBLIC node_protocol)
squall_part(replay PUBLIC evidence catalog)
squall_part(policy PUBLIC replay)
squall_part(workloads PUBLIC policy history)
squall_part(scenario HEADERS node/wire/rpc/formats.h PUBLIC catalog proxy_faults
  PRIVATE proxy_diagnostics yaml-cpp::yaml-cpp)
squall_part(supervisor HEADERS orchestrator/evidence/harness_error.h PUBLIC node_server proxy_edge
  node_process PRIVATE raft_assert PkgConfig::SECCOMP zydis Threads::Threads)
set(cpu other)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  set(cpu x86_64)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  set(cpu arm64)
endif()
file(GLOB cpu_sources CONFIGURE_DEPENDS supervisor/cpu/${cpu}/*.cpp)
# The second is pure, so that any machine can test it.
target_sources(supervisor PRIVATE ${cpu_sources}
  ${CMAKE_CURRENT_SOURCE_DIR}/supervisor/cpu/arm64/instructions.cpp)

# For the libraries that know both scenarios and evidence: each unit would parse them for seconds.
set(model_headers <orchestrator/scenario/scenario.h> <orchestrator/evidence/run_events.h>
  <orchestrator/evidence/run_folder.h>)
# Nearly every large unit includes these too. Without a unity build, an edit of one of them would
# rebuild many sources that do not include it.
if(CMAKE_UNITY_BUILD)
  list(APPEND model_headers <orchestrator/evidence/events.h> <orchestrator/scenario/kinds/kinds.h>
    <proxy/control.h>)
endif()
squall_pch(model_pch HEADERS ${model_headers})
target_include_directories(model_pch PRIVATE ${CMAKE_SOURCE_DIR})

squall_part(cluster PCH model_pch PUBLIC scenario workloads node_hosts proxy
  PRIVATE supervisor Threads::Threads)
if(SQUALL_SANITIZE)
  target_compile_definitions(cluster PRIVATE SQUALL_SANITIZED)
endif()
squall_part(inspect PCH model_pch PUBLIC cluster supervisor)
squall_part(run PCH model_pch PUBLIC cluster)
squall_part(checks PUBLIC workloads PRIVATE scenario node_server)
squall_part(traces PCH model_pch PUBLIC checks json scenario PRIVATE text)
squall_part(report PCH model_pch PUBLIC checks run history text scenario PRIVATE json ZLIB::ZLIB)

# A survey consists of runs, and a run needs the survey of its kind, so they are one library.
squall_part(engine PCH model_pch HEADERS orchestrator/survey PUBLIC report
  PRIVATE cluster inspect supervisor node_client cereal::cereal PkgConfig::PROTOBUF Threads::Threads
    nlohmann_json::nlohmann_json)
file(GLOB survey CONFIGURE_DEPENDS survey/*.cpp)
target_sources(engine PRIVATE ${survey})

squall_part(debugging PCH model_pch PUBLIC engine inspect PRIVATE cluster)

squall_part(search PCH model_pch PUBLIC engine PRIVATE nlohmann_json::nlohmann_json)

# These embed files that often change, which then rebuild no large unit.
set_source_files_properties(report/html/page.cpp PROPERTIES ${small_source})
set_source_files_properties(scenario/built_in_page.cpp search/grammar/built_in_files.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

squall_part(web PCH model_pch PUBLIC engine)
target_link_libraries(web PRIVATE ${HTTPLIB_LINK_LIBRARIES} Threads::Threads)
# The limits on requests need the library's stream interface, which later versions change.
if(HTTPLIB_FOUND AND HTTPLIB_VERSION VERSION_LESS 0.19)
  list(APPEND HTTPLIB_CFLAGS -DSQUALL_HTTPLIB_STREAMS)
endif()
# The flags must be those that the library was compiled with: they change its classes.
set_source_files_properties(web/web_server.cpp web/limited_server.cpp
  TARGET_DIRECTORY web PROPERTIES
  COMPILE_OPTIONS "${HTTPLIB_CFLAGS}" SKIP_UNITY_BUILD_INCLUSION ON)

squall_part(commands PCH model_pch PUBLIC search web traces debugging)

# In the program and not in the library: a commit relinks one program.
set(built_from ${CMAKE_CURRENT_BINARY_DIR}/built_from.cpp)
add_custom_target(ask_for_the_commit BYPRODUCTS ${built_from} VERBATIM
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DOUT=${built_from}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/built_from.cmake)
# CLI11 is slow to compile, so all files that use it form one unit.
file(GLOB options CONFIGURE_DEPENDS commands/*options.cpp)
add_executable(squall main.cpp help_formatter.cpp ${options} ${built_from})
set_target_properties(squall PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
set_source_files_properties(${built_from} PROPERTIES ${small_source})
target_include_directories(squall PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(squall PRIVATE commands CLI11::CLI11)
# A simulation spends a tenth of its time in glibc's allocator. Sanitizers bring their own.
find_library(MIMALLOC_LIBRARY mimalloc)
if(MIMALLOC_LIBRARY AND NOT SQUALL_SANITIZE)
  target_link_libraries(squall PRIVATE ${MIMALLOC_LIBRARY})
  target_sources(squall PRIVATE throwing_new.cpp)
  set_source_files_properties(throwing_new.cpp PROPERTIES ${small_source})
endif()
target_compile_definitions(squall PRIVATE SQUALL_VERSION="${PROJECT_VERSION}")
add_dependencies(squall ask_for_the_commit squall-node squall-proxy squall-client squall-step)

add_library(step_command STATIC commands/step.cpp)
target_include_directories(step_command PUBLIC ${CMAKE_SOURCE_DIR})
target_link_libraries(step_command PUBLIC squall_options PRIVATE nlohmann_json::nlohmann_json)
add_executable(squall-step step_main.cpp)
target_link_libraries(squall-step PRIVATE step_command)
target_link_libraries(squall PRIVATE step_command)
# Loading the C++ library would take most of a step's time.
include(CheckLinkerFlag)
check_linker_flag(CXX -static-libstdc++ HAS_STATIC_LIBSTDCXX)
if(HAS_STATIC_LIBSTDCXX AND NOT SQUALL_SANITIZE)
  target_link_options(squall-step PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
endif()
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/lib/squall/for_tests)
file(CREATE_LINK ../../../bin/squall-step ${CMAKE_BINARY_DIR}/lib/squall/for_tests/squall SYMBOLIC)

squall_use_pch(model_pch squall)
squall_optimize("${SQUALL_COLD}" node_process node_output node_decoders node_client
  node_hosts node_loop text catalog policy workloads scenario supervisor inspect run traces report
  engine debugging search web commands squall step_command squall-step squall-client squall-node
  squall-proxy)
squall_optimize(-O1 history)

# squall looks for the shipped scenarios in ../share/squall, seen from its program.
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/squall)
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/scenarios ${CMAKE_BINARY_DIR}/share/squall/scenarios SYMBOLIC)
