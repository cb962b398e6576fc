# SPDX-License-Identifier: Apache-2.0
# Disk faults as a user sees them: verdicts, sweeps, and the real file code of nodes.
squall_script_test(disks disks_test Verdicts quick)
if(NOT SQUALL_SANITIZE)
  squall_script_test(disks disks_test Sweeps suite)
  squall_script_test(disks disks_test Programs suite ${MOSTLY_WAITS})
  squall_script_test(disks disks_test Servers suite ${MOSTLY_WAITS})
  squall_script_test(disks disks_test Mutants all RUN_SERIAL ON)
endif()
