# SPDX-License-Identifier: Apache-2.0
# Unmodified servers: the page for strangers, bad input, and the shipped kinds.
squall_script_test(servers own_server_test Page suite RUN_SERIAL ON)
squall_script_test(servers own_server_test BadInput suite)
foreach(class Children Ends Surroundings KindFiles)
  squall_script_test(servers processes_test ${class} suite)
endforeach()
squall_script_test(servers processes_test SlowEnds all RUN_SERIAL ON)
squall_script_test(servers shipped_test Etcd suite RUN_SERIAL ON)
foreach(class EtcdFindings Nats Ovsdb)
  squall_script_test(servers shipped_test ${class} all RUN_SERIAL ON)
endforeach()
squall_script_test(servers account_test Account suite RUN_SERIAL ON)
squall_script_test(servers nats_driver_test NatsDriver quick)
