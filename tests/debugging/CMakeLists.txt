# SPDX-License-Identifier: Apache-2.0
# `squall debug`, and the stacks that a failure saves.
add_executable(ticker ticker.cpp)
target_link_libraries(ticker PRIVATE Threads::Threads)
target_compile_options(ticker PRIVATE -O0 -g)
set_target_properties(ticker PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})

squall_python_tests()
