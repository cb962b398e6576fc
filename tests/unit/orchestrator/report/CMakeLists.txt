# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
squall_test(unit_report LIBRARIES report run_folder SOURCES ${sources})
