# SPDX-License-Identifier: Apache-2.0
# The readers of orchestrator/history, through `squall check-history`.
squall_python_tests()
