# SPDX-License-Identifier: Apache-2.0
# Benchmarks. The tier `all` builds and tries them; tests/benchmark/run runs them.
set(CMAKE_UNITY_BUILD OFF)

# The comparison with etcd needs gRPC: libgrpc++-dev libprotobuf-dev protobuf-compiler-grpc.
find_package(gRPC CONFIG QUIET)
find_package(Protobuf QUIET)
set(etcd etcd_absent.cpp)
if(TARGET gRPC::grpc++_unsecure AND TARGET gRPC::grpc_cpp_plugin AND TARGET protobuf::protoc)
  set(etcd etcd.cpp)
  set(generated etcd.pb.cc etcd.pb.h etcd.grpc.pb.cc etcd.grpc.pb.h)
  list(TRANSFORM generated PREPEND ${CMAKE_CURRENT_BINARY_DIR}/)
  add_custom_command(OUTPUT ${generated}
    COMMAND protobuf::protoc --proto_path=${CMAKE_CURRENT_SOURCE_DIR}
      --cpp_out=${CMAKE_CURRENT_BINARY_DIR} --grpc_out=${CMAKE_CURRENT_BINARY_DIR}
      --plugin=protoc-gen-grpc=$<TARGET_FILE:gRPC::grpc_cpp_plugin> etcd.proto
    DEPENDS etcd.proto VERBATIM)
  add_library(etcd_api STATIC ${generated})
  target_include_directories(etcd_api SYSTEM PUBLIC ${CMAKE_BINARY_DIR})
  target_link_libraries(etcd_api PUBLIC gRPC::grpc++_unsecure protobuf::libprotobuf)
endif()

# All benchmark programs share these sources.
add_library(benchmark_tables OBJECT load.cpp machine.cpp table.cpp)
target_link_libraries(benchmark_tables PRIVATE evidence proxy_edge)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(etcd|etcd_absent|load|machine|table)\\.cpp$")
add_executable(benchmark ${sources} ${etcd})
target_link_libraries(benchmark PRIVATE
  commands benchmark_tables cppzmq CLI11::CLI11 $<TARGET_NAME_IF_EXISTS:etcd_api>)
add_dependencies(benchmark squall-node squall-proxy)

# A short run on processes. It tests the program, not the speed.
squall_command_test(benchmark.programs TIER all LOAD busy $<TARGET_FILE:benchmark>
  --repetitions 1 --warm-up 0.1 --seconds 0.5
  --payloads 64 --pairs 1 --proxy-seconds 0.05 --without-delays --idle-seconds 60 --loaded-seconds 1
  --seeds 2 --minutes 2
  --scenarios ${CMAKE_SOURCE_DIR}/scenarios --folder ${CMAKE_CURRENT_BINARY_DIR})

add_subdirectory(core)
add_subdirectory(linearizability)

only_for_tier_all(benchmark core_benchmark linearizability_benchmark)
squall_use_pch(standard_pch benchmark_tables core_benchmark linearizability_benchmark)
if(NOT TARGET etcd_api)  # gRPC adds -pthread, which invalidates the precompiled header
  squall_use_pch(standard_pch benchmark)
endif()
