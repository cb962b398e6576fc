# SPDX-License-Identifier: Apache-2.0
# Solutions of the MIT lab, and other programs in virtual time.
squall_python_tests()
