# SPDX-License-Identifier: Apache-2.0
# Requires GCC 16, and gives the programs its runtime libraries where the system's may be older.
set(compiler "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
separate_arguments(words UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1}")  # as with CXX="ccache g++"
set(SQUALL_GCC ${CMAKE_CXX_COMPILER} ${words})
set(gcc_version ${CMAKE_CXX_COMPILER_VERSION})
# The fuzzers need clang. It would take the system's standard library, and not that of g++.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 22)
  set(SQUALL_GCC g++)
  execute_process(COMMAND g++ -dumpversion OUTPUT_VARIABLE gcc_version
    OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(compiler "g++ ${gcc_version}")
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${gcc_folder}")
elseif(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(gcc_version 0)
endif()
if(gcc_version VERSION_LESS 16)
  message(FATAL_ERROR "squall needs GCC 16, and found ${compiler}: see docs/install.md#toolchain")
endif()

# Debian's own C++ libraries load libstdc++ too. If squall linked it statically, a process would
# have two runtimes, with streams and exceptions that pass between them. So the programs bring the
# newer one as a shared library, which serves both.
set(runtime ${CMAKE_BINARY_DIR}/lib/squall/runtime)
foreach(name libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${SQUALL_GCC} -print-file-name=${name} OUTPUT_VARIABLE library
    OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  file(REAL_PATH ${library} library)
  if(library MATCHES "^(/usr)?/lib(64|/[^/]+-linux-gnu)?/[^/]+$")  # a package can depend on it
    file(REMOVE ${runtime}/${name})
    continue()
  endif()
  # A running program may have the old copy mapped, so that is replaced and not overwritten.
  file(MAKE_DIRECTORY ${runtime})
  execute_process(COMMAND ${CMAKE_STRIP} --strip-debug ${library} -o ${runtime}/${name}.new
    COMMAND_ERROR_IS_FATAL ANY)
  file(RENAME ${runtime}/${name}.new ${runtime}/${name})
  set(CMAKE_INSTALL_RPATH $ORIGIN/../lib/squall/runtime)
endforeach()
if(CMAKE_INSTALL_RPATH)
  # CMake's own path for the build tree would end in a colon, which means the working directory.
  set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
  add_link_options(LINKER:--disable-new-dtags)  # it then wins over LD_LIBRARY_PATH
endif()
