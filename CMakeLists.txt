# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 4.4)
project(squall VERSION 0.6.0 DESCRIPTION "A cluster testbed for Raft" LANGUAGES CXX)
include(toolchain.cmake)

option(SQUALL_TESTS "build the tests" ON)
# A new compiler's warnings must not stop a user, whose own CI may build squall too.
option(CMAKE_COMPILE_WARNING_AS_ERROR "warnings are errors, as in squall's CI" OFF)
set(SQUALL_SANITIZE "" CACHE STRING "sanitizers to build with: address,undefined or thread")
option(SQUALL_PCH "precompile the heavy headers" ON)
option(CMAKE_UNITY_BUILD "compile several sources with one call: half the time for a new build" ON)
option(SQUALL_FUZZ "the fuzz targets search, with clang's libFuzzer" OFF)

# No build type defines NDEBUG: assertions stay on. The default has no debug information, which
# would cost a sixth of the build.
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release or RelWithDebInfo" FORCE)
endif()
set(CMAKE_CXX_FLAGS_DEBUG "-g -D_GLIBCXX_ASSERTIONS")
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # These passes cost much compile time, and gain the soak almost nothing.
  string(APPEND CMAKE_CXX_FLAGS_RELEASE " -fno-devirtualize-speculatively"
    " -fno-expensive-optimizations -fno-gcse -fno-ipa-icf -fno-ipa-modref"
    " -fno-rerun-cse-after-loop -fno-schedule-insns2 -fno-tree-pta -fno-tree-vectorize"
    " -fno-inline-functions-called-once")
endif()
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")
if(SQUALL_SANITIZE)  # optimising instrumented code takes longer than the tests gain from it
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-Og -g1")
endif()

# In a unity build the sources of a library share their anonymous namespaces: give each name in them
# one meaning per library. Each unit instantiates the same templates again, for five seconds or
# more, so large units make a new build faster, and small ones the build after an edit.
set(SQUALL_UNIT_SIZE 70 CACHE STRING "the most sources that one call of the compiler takes")
set(CMAKE_UNITY_BUILD_BATCH_SIZE ${SQUALL_UNIT_SIZE})
# g++ is faster if it collects no garbage below 1.25 GB, and if malloc takes memory in huge pages.
# Small units are for machines that cannot afford that: orchestrator/build_size.sh has the figures.
if(SQUALL_UNIT_SIZE GREATER 35)
  set(collector --param=ggc-min-heapsize=1310720)
  set(allocator GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864)
else()
  set(collector --param=ggc-min-heapsize=393216 --param=ggc-min-expand=30)
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# There are no modules, and a source that is scanned for them silently leaves the unity build.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Without this sloppiness, ccache refuses every unit that uses a precompiled header. The base
# directory and the prefix map let a clone in another folder hit the same cache, but not for unity
# sources, which contain absolute paths. The depend mode saves a run of the preprocessor, and only
# in that mode does ccache notice a change of an embedded file.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # The compiler may be a script, as that of .ci/toolchain is. ccache would then take it for one
  # whose precompiled headers depend on the times of files, and miss everything in a new checkout.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(compiler_for_ccache CCACHE_COMPILERTYPE=gcc "CCACHE_COMPILERCHECK=%compiler% -v")
  endif()
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_DEPEND=1
    ${compiler_for_ccache} ${allocator}
    CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
endif()
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)

# gold links in a fraction of the time of ld.bfd, g++'s default. lld is faster still, but it can
# make exceptions uncatchable: see tests/format/unwind_tables.sh.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold SQUALL_HAS_GOLD)
if(SQUALL_HAS_GOLD AND NOT SQUALL_FUZZ)  # gold warns of each local symbol of clang's sanitizers
  add_link_options(-fuse-ld=gold)
endif()

find_package(Threads REQUIRED)
find_package(cppzmq REQUIRED)
find_package(cereal REQUIRED)
find_package(yaml-cpp REQUIRED)
if(NOT TARGET yaml-cpp::yaml-cpp)  # before version 0.8
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()
find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(simdjson REQUIRED)
find_package(ZLIB REQUIRED)
find_package(PkgConfig REQUIRED)
find_path(HTTPLIB_HEADER_DIR httplib.h REQUIRED)
pkg_check_modules(HTTPLIB QUIET cpp-httplib)  # Debian compiles it; Fedora has the header alone
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET libseccomp)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(MNL REQUIRED IMPORTED_TARGET libmnl)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
pkg_check_modules(PROTOBUF REQUIRED IMPORTED_TARGET protobuf)
pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET libisal)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)
find_library(ZYDIS_LIBRARY Zydis REQUIRED)
add_library(zydis INTERFACE)
target_link_libraries(zydis INTERFACE ${ZYDIS_LIBRARY})
# http-parser is unmaintained. It remains for distributions without its successor, as Debian 12.
add_library(http_parsing INTERFACE)
pkg_check_modules(LLHTTP QUIET IMPORTED_TARGET libllhttp>=9.1)
if(LLHTTP_FOUND)
  target_link_libraries(http_parsing INTERFACE PkgConfig::LLHTTP)
  target_compile_definitions(http_parsing INTERFACE SQUALL_LLHTTP)
else()
  find_library(HTTP_PARSER_LIBRARY http_parser)
  if(NOT HTTP_PARSER_LIBRARY)
    message(FATAL_ERROR "squall needs llhttp 9.1 (libllhttp-dev), or else http-parser")
  endif()
  target_link_libraries(http_parsing INTERFACE ${HTTP_PARSER_LIBRARY})
endif()
find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_reader.hpp REQUIRED)
find_path(MSGPACK_INCLUDE_DIR msgpack.hpp REQUIRED)
add_library(wire_parsers INTERFACE)
target_include_directories(wire_parsers SYSTEM INTERFACE ${PROTOZERO_INCLUDE_DIR}
  ${MSGPACK_INCLUDE_DIR})
target_link_libraries(wire_parsers INTERFACE nlohmann_json::nlohmann_json)
if(SQUALL_SANITIZE)  # with -Og, g++ inlines msgpack's operator delete, but not its operator new
  target_compile_options(wire_parsers INTERFACE -Wno-mismatched-new-delete)
endif()
find_path(XXHASH_INCLUDE_DIR xxhash.h REQUIRED)
find_path(ZSTD_INCLUDE_DIR zstd.h REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
add_library(zstd INTERFACE)
target_include_directories(zstd SYSTEM INTERFACE ${ZSTD_INCLUDE_DIR})
target_link_libraries(zstd INTERFACE ${ZSTD_LIBRARY})

add_library(squall_options INTERFACE)
target_compile_options(squall_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  -Woverloaded-virtual
  # For #embed, which C23 has, but C++23 does not.
  $<IF:$<CXX_COMPILER_ID:GNU>,-Wno-c++26-extensions,-Wno-c23-extensions>
  # False in a unity build, where every source is included.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
  # These depend on the optimizer. They are false for std::string and std::optional at some
  # levels, and their passes are slow; the sanitizers find what they would.
  "$<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-maybe-uninitialized;-Wno-restrict>"
  "$<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow;-Wno-stringop-overread>"
  # Level 2 is false for the temporaries in the two branches of a conditional expression.
  $<$<CXX_COMPILER_ID:GNU>:-Wdangling-pointer=1>
  "$<$<CXX_COMPILER_ID:GNU>:${collector}>")
if(SQUALL_SANITIZE)
  target_compile_options(squall_options INTERFACE
    -fsanitize=${SQUALL_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(squall_options INTERFACE -fsanitize=${SQUALL_SANITIZE})
endif()
if(SQUALL_SANITIZE MATCHES "address.*undefined")
  # ASan reports the use of a null, stray or short pointer, so UBSan need not check each once more.
  target_compile_options(squall_options INTERFACE -fno-sanitize=null,object-size,pointer-overflow)
endif()
if(SQUALL_SANITIZE MATCHES "address" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # For cold code: ASan makes the same checks in calls, which compile much faster than inline code.
  set(SQUALL_OUTLINED_CHECKS --param=asan-instrumentation-with-call-threshold=0)
endif()
if(SQUALL_SANITIZE MATCHES "thread")
  target_sources(squall_options INTERFACE
    ${CMAKE_SOURCE_DIR}/tests/sanitizers/tsan_suppressions.cpp)
endif()
if(SQUALL_FUZZ)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "SQUALL_FUZZ needs clang, which has libFuzzer")
  endif()
  target_compile_options(squall_options INTERFACE -fsanitize=fuzzer-no-link
    -fsanitize-coverage-ignorelist=${CMAKE_SOURCE_DIR}/tests/fuzz/uninstrumented.txt)
  target_link_options(squall_options INTERFACE -fsanitize=fuzzer-no-link)
endif()

# Adds a precompiled header, which a target selects with squall_use_pch().
#   squall_pch(NAME LIBRARIES target... HEADERS header...)
function(squall_pch name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "LIBRARIES;HEADERS")
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/squall_pch.cpp CONTENT "")
  add_library(${name} OBJECT ${CMAKE_BINARY_DIR}/squall_pch.cpp)
  target_link_libraries(${name} PRIVATE squall_options fmt::fmt ${arg_LIBRARIES})
  if(SQUALL_PCH)
    target_precompile_headers(${name} PRIVATE
      <algorithm> <array> <chrono> <compare> <concepts> <cstdint> <deque> <expected> <filesystem>
      <fstream> <functional> <iterator> <limits> <map> <memory> <optional> <ranges> <set> <span>
      <stdexcept> <string> <string_view> <system_error> <tuple> <unordered_map> <utility> <variant>
      <vector> <fmt/format.h> ${arg_HEADERS})
  endif()
endfunction()

function(squall_use_pch pch)
  if(SQUALL_PCH)
    foreach(target ${ARGN})
      target_precompile_headers(${target} REUSE_FROM ${pch})
    endforeach()
  endif()
endfunction()

squall_pch(standard_pch)

# Adds the library of one folder:
#   squall_library(NAME FOLDERS folder... SOURCES file... [PUBLIC target...] [PRIVATE target...]
#     [PCH name])
# The compiler enforces the table in CONTRIBUTING.md: each folder has an include directory
# that holds nothing but a link to it, so a target sees only the headers of the folders that it
# links. A library can link only libraries added before it, so no two folders include each other.
function(squall_library name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "PCH" "FOLDERS;SOURCES;PUBLIC;PRIVATE")
  if(NOT arg_PCH)
    set(arg_PCH standard_pch)
  endif()
  foreach(linked ${arg_PUBLIC} ${arg_PRIVATE})
    if(NOT TARGET ${linked})
      message(FATAL_ERROR "${name} links ${linked}, which is not a library added before it")
    endif()
  endforeach()
  set(view ${CMAKE_BINARY_DIR}/include/${name})
  foreach(folder ${arg_FOLDERS})
    cmake_path(GET folder PARENT_PATH parent)
    file(MAKE_DIRECTORY ${view}/${parent})
    file(CREATE_LINK ${CMAKE_SOURCE_DIR}/${folder} ${view}/${folder} SYMBOLIC)
  endforeach()
  add_library(${name} STATIC ${arg_SOURCES})
  target_include_directories(${name} PUBLIC ${view})
  target_link_libraries(${name} PUBLIC squall_options fmt::fmt ${arg_PUBLIC} PRIVATE ${arg_PRIVATE})
  squall_use_pch(${arg_PCH} ${name})
endfunction()

# The flags for code that runs once per command or scenario, or mostly waits for the kernel. -O0 and
# -Og compile no faster, and the linker would pick their slow copies of shared templates for the hot
# code too. The libraries of the simulator and the checks need these passes.
set(SQUALL_COLD -O1)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND SQUALL_COLD -fno-cprop-registers -fno-dse -fno-forward-propagate -fno-if-conversion
    -fno-if-conversion2 -fno-ipa-reference -fno-move-loop-invariants -fno-thread-jumps
    -fno-tree-bit-ccp -fno-tree-dominator-opts -fno-tree-loop-optimize -fno-tree-reassoc
    -fno-tree-sink -fno-tree-slsr -fno-shrink-wrap -fno-tree-dse -fno-tree-fre)
endif()

# Lowers the optimization of a release build, to compile faster.
# g++ refuses the precompiled header of -O2 without the flag that -O2 implies on this CPU.
# Only -fno-expensive-optimizations keeps -O2 from implying -mvzeroupper as well.
function(squall_optimize flags)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    list(APPEND flags -munroll-only-small-loops)
  elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    list(APPEND flags -mearly-ra=all)
  endif()
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE "$<$<CONFIG:Release>:${flags}>"
      ${SQUALL_OUTLINED_CHECKS})
  endforeach()
endfunction()

add_subdirectory(raft)
add_subdirectory(proxy)
add_subdirectory(node)
add_subdirectory(orchestrator)
include(install.cmake)

if(SQUALL_TESTS)
  find_package(GTest REQUIRED)
  enable_testing()
  include(GoogleTest)
  add_subdirectory(tests)
endif()
