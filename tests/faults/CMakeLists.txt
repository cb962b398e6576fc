# SPDX-License-Identifier: Apache-2.0
# Whole simulated runs that show the effect of each fault, and that the checks account for it.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(faults_test LIBRARIES run checks SOURCES ${sources})
target_compile_definitions(faults_test PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
