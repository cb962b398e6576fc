# SPDX-License-Identifier: Apache-2.0
squall_python_tests()
