# SPDX-License-Identifier: Apache-2.0
# One program per fuzz target. Normal builds replay its corpus. With SQUALL_FUZZ and
# clang (preset fuzz), the programs are linked with libFuzzer and search for new inputs.
# Commit an input that fails to corpus/<target>/ together with the fix, so that every build replays
# it:
#   cmake --preset fuzz && cmake --build --preset fuzz
#   build/fuzz/bin/fuzz_step -max_total_time=600 build/fuzz/found/step tests/fuzz/corpus/step
add_library(fuzz_replay STATIC replay.cpp)
target_link_libraries(fuzz_replay PUBLIC squall_options)

add_custom_target(fuzz)

# fuzz_target(NAME MAX_LENGTH bytes [LIBRARIES ...] [SOURCES ...])
function(fuzz_target name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "MAX_LENGTH" "LIBRARIES;SOURCES")
  set(program fuzz_${name})
  set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  add_executable(${program} ${name}.cpp ${arg_SOURCES})
  target_link_libraries(${program} PRIVATE ${arg_LIBRARIES} allocation_meter)
  squall_use_pch(standard_pch ${program})
  add_dependencies(fuzz ${program})
  if(SQUALL_FUZZ)
    target_link_options(${program} PRIVATE -fsanitize=fuzzer)
    set(found ${CMAKE_BINARY_DIR}/found/${name})
    file(MAKE_DIRECTORY ${found})
    squall_command_test(fuzz.corpus.${name} TIER quick $<TARGET_FILE:${program}> -runs=0 ${corpus})
    squall_command_test(fuzz.search.${name} TIER all $<TARGET_FILE:${program}> -seed={seed}
      -max_total_time=20 -max_len=${arg_MAX_LENGTH} -timeout=200 -entropic=0
      -artifact_prefix=${found}- -print_final_stats=1 ${found} ${corpus})
  else()
    target_link_libraries(${program} PRIVATE fuzz_replay)
    squall_optimize(-Og ${program})
    squall_command_test(fuzz.corpus.${name} TIER quick $<TARGET_FILE:${program}> ${corpus})
  endif()
endfunction()

fuzz_target(command MAX_LENGTH 512 LIBRARIES node_server)
fuzz_target(decoders MAX_LENGTH 4096 LIBRARIES node_decoders)
fuzz_target(envelope MAX_LENGTH 256 LIBRARIES node_server)
fuzz_target(history MAX_LENGTH 2048 LIBRARIES history)
fuzz_target(message_codec MAX_LENGTH 1024 LIBRARIES node_server)
fuzz_target(network_control MAX_LENGTH 1024 LIBRARIES proxy)
fuzz_target(protocol MAX_LENGTH 1024 LIBRARIES node_server)
fuzz_target(rpc MAX_LENGTH 4096 LIBRARIES node_client)
fuzz_target(snapshot_file MAX_LENGTH 512 LIBRARIES node_server)
fuzz_target(store MAX_LENGTH 1024 LIBRARIES node_server)
fuzz_target(wal MAX_LENGTH 2048 LIBRARIES node_server)
fuzz_target(cluster MAX_LENGTH 512 LIBRARIES raft_property)
fuzz_target(step MAX_LENGTH 1024 LIBRARIES raft_kit SOURCES arbitrary.cpp)
