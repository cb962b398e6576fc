# SPDX-License-Identifier: Apache-2.0
# Solutions of the MIT lab, and other programs in virtual time.
squall_script_test(lab lockstep_test Lockstep suite)
squall_script_test(lab lab_test Solutions suite RESOURCE_LOCK go)
squall_script_test(lab lab_test Failures suite RESOURCE_LOCK go)
squall_script_test(lab grader_test Grader suite RESOURCE_LOCK go)
squall_script_test(lab grader_test Editions all RESOURCE_LOCK go)
squall_script_test(lab lab_test Thorough all RUN_SERIAL ON)
squall_script_test(lab_kv kv_test Services suite RESOURCE_LOCK go)
squall_script_test(lab_kv kv_test Thorough all RUN_SERIAL ON)
squall_script_test(lab limits_test Standstill suite)
squall_script_test(lab limits_test ProgramLimits all)
squall_script_test(lab limits_test ServerLimits all)
squall_script_test(lab limits_test LabLimits all RUN_SERIAL ON)
