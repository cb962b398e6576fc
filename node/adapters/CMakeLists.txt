# SPDX-License-Identifier: Apache-2.0
# The shipped kinds. squall looks for them in ../lib/squall/kinds, seen from its program.
set(shipped ${CMAKE_BINARY_DIR}/lib/squall/kinds)
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.yaml *.py
  *.go *.mod *.proto *.sh)
foreach(file ${files})
  # Each system has a folder here, but its kind file and its driver are installed side by side.
  string(REGEX REPLACE "^[^/]+/([^/]+\\.(yaml|py|proto))$" "\\1" installed_as ${file})
  if(file MATCHES "^traces/")
    set(installed_as ${file})
  endif()
  if(NOT IS_SYMLINK ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    configure_file(${file} ${shipped}/${installed_as} COPYONLY)
  endif()
endforeach()

# The adapter reads fields of `struct raft` that later versions of the library hide.
file(GLOB installed CONFIGURE_DEPENDS /usr/include/raft.h)  # configures again once it is there
find_path(LIBRAFT_INCLUDE_DIR raft.h)
find_library(LIBRAFT_LIBRARY libraft.so.2)
if(LIBRAFT_INCLUDE_DIR AND LIBRAFT_LIBRARY)
  add_library(raft_kind MODULE libraft/libraft.cpp)
  target_include_directories(raft_kind PRIVATE ../kind)
  target_include_directories(raft_kind SYSTEM PRIVATE ${LIBRAFT_INCLUDE_DIR})
  target_link_libraries(raft_kind PRIVATE squall_options ${LIBRAFT_LIBRARY})
  set_target_properties(raft_kind PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${shipped})
  add_dependencies(squall-node raft_kind)
endif()
