# SPDX-License-Identifier: Apache-2.0
# squall's own uses are drawn, and judged without an expected output.
squall_python_tests()
