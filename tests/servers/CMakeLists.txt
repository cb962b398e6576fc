# SPDX-License-Identifier: Apache-2.0
# Unmodified servers: the guide, bad input, the shipped kinds, and servers with planted bugs.
squall_python_tests()

# These programs get no sanitizer, since they run under squall.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  add_executable(linux_behaviours linux/behaviours.cpp linux/clocks.cpp linux/processes.cpp
    linux/streams.cpp)
  add_executable(planted_flaws planted_flaws.cpp)
  foreach(program linux_behaviours planted_flaws)
    target_link_libraries(${program} PRIVATE Threads::Threads)
    target_compile_options(${program} PRIVATE -Og)
    set_target_properties(${program} PROPERTIES
      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  endforeach()
endif()
# squall's own Raft as an unmodified server, correct and with a mutant of the gallery.
add_subdirectory(raft_server)
