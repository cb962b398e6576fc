# SPDX-License-Identifier: Apache-2.0
# Disk faults as a user sees them: verdicts, sweeps, and the real file code of nodes.
if(SQUALL_SANITIZE)
  squall_python_tests(disks_test.Verdicts)
else()
  squall_python_tests()
endif()
