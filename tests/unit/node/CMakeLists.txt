# SPDX-License-Identifier: Apache-2.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/allocation_meter\\.cpp$")
squall_test(unit_node LIBRARIES node_loop node_client allocation_meter SOURCES ${sources})
