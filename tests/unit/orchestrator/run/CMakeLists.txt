# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(unit_run LIBRARIES run checks SOURCES ${sources})
