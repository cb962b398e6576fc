# SPDX-License-Identifier: Apache-2.0
# Today's programs with the fixtures of each release; see README.md.
squall_python_tests()
