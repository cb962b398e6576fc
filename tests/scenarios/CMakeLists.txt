# SPDX-License-Identifier: Apache-2.0
# Every shipped scenario must pass, simulated and on processes. On processes they mostly wait, so
# several run at once. The tier `default` runs only a sample on processes.
set(long_suites blackbox guide lab production)
set(slow_to_simulate disk/full_segment)
# Two of each run on processes.
set(with_many_parts situations/absence snapshots/catch_up membership/changes membership/lost_change)
set(short_paths absence/leader_with_a_tail-killed-a_term-as_candidate-restarts
  absence/voter_at_its_vote-paused-a_write-under_load-stays
  catch_up/all_but_one-deposed-whole_log-idle-all_restart-trailing
  catch_up/a_log-killed-a_restart-as_candidate-crashes_at_its_ack-every_3
  changes/replace-from_a_snapshot-a_snapshot-changes_again
  changes/remove_leader-at_once-a_failover-serves
  lost_change/demote-a_change-within_the_tail-restarts
  lost_change/remove_both-a_write-before_it-waits)
set(sample first_light availability/leader_crashes_while_joint disk/power_loss disk/failed_sync
  faults/clock_drift faults/pause_the_leader faults/replace_a_disk faults/rolling_restart
  membership/grow_three_to_five network/crash_at_a_message network/minority network/votes_wait
  reads/lease_on_a_slow_clock sessions/retry_after_a_snapshot snapshots/lagging_follower
  transfer/transfer_to_partitioned_target)

function(scenario_test name)
  squall_command_test(${name} $<TARGET_FILE:squall> ${ARGN}
    --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)
endfunction()

file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/scenarios
  ${CMAKE_SOURCE_DIR}/scenarios/*.yaml)
list(FILTER files EXCLUDE REGEX "^(soak|servers)/")  # grammars, and those of tests/servers
list(FILTER files EXCLUDE REGEX "^blackbox/(set|transactions|locks|watch)_")  # they need a server
foreach(file ${files})
  string(REPLACE ".yaml" "" name ${file})
  set(path ${CMAKE_SOURCE_DIR}/scenarios/${file})
  string(REGEX REPLACE "/.*" "" suite ${file})
  set(tier default)
  if(name IN_LIST slow_to_simulate)
    set(tier all)
  endif()
  scenario_test(scenario.simulated.${name} TIER ${tier} run --simulate ${path})
  if(name IN_LIST sample)
    list(APPEND sample_paths ${path})
  elseif(NOT suite IN_LIST long_suites AND NOT name IN_LIST with_many_parts)
    list(APPEND short_paths ${path})
  endif()
endforeach()
set(jobs 4)
if(SQUALL_SANITIZE)
  set(jobs 1)
  # A sanitized node may need longer than the usual election timeout for each of its large values.
  set(large ${CMAKE_SOURCE_DIR}/scenarios/disk/sweep.yaml)
  list(REMOVE_ITEM short_paths ${large})
  scenario_test(scenario.processes.short_with_large_values TIER all LOAD busy
    run ${large} --set "cluster.election_timeout={min: 2s, max: 4s}")
endif()
scenario_test(scenario.processes.sample LOAD busy run ${sample_paths} --jobs ${jobs})
scenario_test(scenario.processes.short TIER all LOAD busy run ${short_paths} --jobs ${jobs})
foreach(suite ${long_suites})
  file(GLOB_RECURSE paths ${CMAKE_SOURCE_DIR}/scenarios/${suite}/*.yaml)
  # Debian 12's etcd sometimes fails it, and rightly so. tests/servers runs it on the toy server.
  list(FILTER paths EXCLUDE REGEX "/locks_paused_leader\\.yaml$")
  scenario_test(scenario.processes.${suite} TIER all LOAD busy run ${paths} --jobs 4)
endforeach()

foreach(name deaf_candidate leader_wakes_and_steps_down)
  scenario_test(scenario.simulated.${name}
    run --simulate ${CMAKE_CURRENT_SOURCE_DIR}/simulated/${name}.yaml)
endforeach()

scenario_test(soak.simulated soak --simulate --seed 1 --seeds 20)
foreach(grammar default programs blackbox)
  scenario_test(soak.${grammar}
    soak ${CMAKE_SOURCE_DIR}/scenarios/soak/${grammar}.yaml --simulate --seeds 21..50)
endforeach()
foreach(grammar gentle brutal)
  scenario_test(soak.${grammar} TIER all
    soak ${CMAKE_SOURCE_DIR}/scenarios/soak/${grammar}.yaml --simulate --seed {seed} --seeds 30)
endforeach()
scenario_test(soak.processes TIER all LOAD busy soak --seed {seed} --seeds 3 --jobs 3)
squall_command_test(soak.campaigns TIER all
  ${CMAKE_CURRENT_SOURCE_DIR}/campaigns.sh $<TARGET_FILE:squall>)
squall_python_tests()
if(NOT SQUALL_SANITIZE)
  squall_command_test(soak.classics TIER all
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py find classics --build ${CMAKE_BINARY_DIR})
  squall_command_test(soak.shrinks_figure_8 TIER all
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py shrink old_term_committed_by_counting
    --without conformance --build ${CMAKE_BINARY_DIR})
  squall_command_test(soak.same_in_memory TIER all
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py
    same classics --seeds 6 --build ${CMAKE_BINARY_DIR})
  squall_command_test(soak.long TIER all ${CMAKE_CURRENT_SOURCE_DIR}/watch_soak.py
    $<TARGET_FILE:squall> ${CMAKE_CURRENT_BINARY_DIR}/long
    --simulate --jobs 1 --for 1m --seed {seed})
  # Some states need a long history, such as many changes of members before a wipe.
  scenario_test(soak.long_seeds TIER all
    soak --simulate --length 60s --seed {seed} --seeds 30 --no-shrink)
  scenario_test(soak.c_interface TIER all
    soak --simulate --kind squall-raft --seed {seed} --seeds 1000)
endif()
