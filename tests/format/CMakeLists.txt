# SPDX-License-Identifier: Apache-2.0
squall_python_tests()

squall_command_test(format.unwind_tables ${CMAKE_CURRENT_SOURCE_DIR}/unwind_tables.sh
  $<TARGET_FILE:squall> $<TARGET_FILE:squall-node> $<TARGET_FILE:squall-proxy>
  $<TARGET_FILE:squall-client>)

# A target must not find a header of a folder that it may not know; `finds_header` shows that the
# same compiler call finds one that it may.
function(compile_include target header)  # further words wrap the compiler
  string(MAKE_C_IDENTIFIER ${target}_${header} name)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "#include \"${header}\"\n" @ONLY)
  set(folders $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
  squall_command_test(arrows.${name} TIER all ${ARGN} ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only
    "-I$<JOIN:${folders},\t-I>" ${source})
endfunction()
function(finds_header target header)
  compile_include(${target} ${header})
endfunction()
function(must_not_know target header)
  if(NOT EXISTS ${CMAKE_SOURCE_DIR}/${header})
    message(FATAL_ERROR "${header} does not exist: name another header of its folder")
  endif()
  compile_include(${target} ${header}
    sh -c [["$@" 2>&1 | grep -E "$0.*(No such file|file not found)"]] ${header})
endfunction()

finds_header(raft raft/types.h)
finds_header(checks orchestrator/evidence/events.h)
must_not_know(raft proxy/wire/envelope.h)
must_not_know(proxy raft/raft.h)
must_not_know(node_storage node/protocol/protocol.h)
must_not_know(node_server proxy/rules.h)
must_not_know(node_loop orchestrator/evidence/events.h)
must_not_know(linearizability orchestrator/evidence/events.h)
must_not_know(scenario orchestrator/cluster/cluster.h)
must_not_know(evidence orchestrator/replay/node_log.h)
must_not_know(supervisor orchestrator/evidence/events.h)
must_not_know(history orchestrator/checks/check.h)
must_not_know(cluster orchestrator/run/runner.h)
must_not_know(replay orchestrator/cluster/cluster.h)
must_not_know(checks orchestrator/report/result.h)
must_not_know(linearizability orchestrator/report/result.h)
must_not_know(report orchestrator/engine/suite/suite.h)
must_not_know(engine orchestrator/commands/run.h)
