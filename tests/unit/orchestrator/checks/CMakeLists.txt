# SPDX-License-Identifier: Apache-2.0
# The tests of the reports write run folders, too.
squall_test_objects(run_folder LIBRARIES checks SOURCES node_script.cpp run_folder.cpp)
# The libraries below the checks share this program, which saves two links.
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp ../policy/*_test.cpp ../replay/*_test.cpp)
list(FILTER sources EXCLUDE REGEX "/rules_page_test\\.cpp$")
squall_test(unit_checks LIBRARIES checks run_folder SOURCES live_cluster.cpp
  ${sources})
