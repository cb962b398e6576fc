# SPDX-License-Identifier: Apache-2.0
"""Like `python3 -m unittest NAME`, but exits with ctest's skip code if no case ran at all."""
import os
import sys
import unittest

ALL_SKIPPED = 77

sys.path.insert(0, os.getcwd())
suite = unittest.defaultTestLoader.loadTestsFromName(sys.argv[1])
cases = suite.countTestCases()
result = unittest.TextTestRunner(verbosity=2).run(suite)
if not result.wasSuccessful() or cases == 0:
    sys.exit(1)
# A skipped class counts as one skip and no run; a skipped subtest does not skip its case.
skipped = sum(type(case).__module__.split(".")[0] != "unittest" for case, _ in result.skipped)
sys.exit(ALL_SKIPPED if skipped == result.testsRun else 0)
