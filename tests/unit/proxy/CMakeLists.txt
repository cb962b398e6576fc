# SPDX-License-Identifier: Apache-2.0
squall_test(unit_proxy
  LIBRARIES proxy nlohmann_json::nlohmann_json
  SOURCES arguments_test.cpp control_test.cpp crc32c_test.cpp delay_queue_test.cpp
    envelope_test.cpp faults_test.cpp json_test.cpp log_line_test.cpp network_log_test.cpp
    network_property_test.cpp
    network_test.cpp numbers_test.cpp random_test.cpp result_test.cpp rules_test.cpp
    selection_test.cpp traffic_test.cpp utf8_test.cpp)
squall_test(proxy_relay_test LOAD waits
  LIBRARIES proxy cppzmq nlohmann_json::nlohmann_json Threads::Threads
  SOURCES relay_fixture.cpp relay_test.cpp relay_faults_test.cpp relay_peers_test.cpp
    program_test.cpp)
target_compile_definitions(proxy_relay_test PRIVATE
  SQUALL_PROXY="$<TARGET_FILE:squall-proxy>")
add_dependencies(proxy_relay_test squall-proxy)
