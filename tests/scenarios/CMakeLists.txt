# SPDX-License-Identifier: Apache-2.0
# Every shipped scenario must pass, simulated and on processes. On processes they mostly wait, so
# several run at once. The tier `suite` runs only a sample on processes.
set(long_suites blackbox guide lab production)
set(sample first_light availability/leader_crashes_while_joint disk/power_loss disk/failed_sync
  faults/clock_drift faults/pause_the_leader faults/replace_a_disk faults/rolling_restart
  membership/grow_three_to_five network/crash_at_a_message network/minority network/votes_wait
  reads/lease_on_a_slow_clock sessions/retry_after_a_snapshot snapshots/lagging_follower
  transfer/transfer_to_partitioned_target)

function(scenario_test name label)
  cmake_parse_arguments(PARSE_ARGV 2 arg "PROCESSES" "" "COMMAND")
  set(tier)
  set(timeout 300)
  if(label STREQUAL "all")
    set(tier CONFIGURATIONS all)
    set(timeout 1800)
  endif()
  add_test(NAME ${name} ${tier} COMMAND $<TARGET_FILE:squall> ${arg_COMMAND}
    --keep failed --no-color --out ${CMAKE_CURRENT_BINARY_DIR}/runs)
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${timeout})
  if(arg_PROCESSES)
    set_tests_properties(${name} PROPERTIES RUN_SERIAL ON)
  endif()
endfunction()

file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/scenarios
  ${CMAKE_SOURCE_DIR}/scenarios/*.yaml)
list(FILTER files EXCLUDE REGEX "^(soak|servers)/")  # grammars, and those of tests/servers
list(FILTER files EXCLUDE REGEX "^blackbox/(set|transactions|locks|watch)_")  # they need a server
foreach(file ${files})
  string(REPLACE ".yaml" "" name ${file})
  set(path ${CMAKE_SOURCE_DIR}/scenarios/${file})
  string(REGEX REPLACE "/.*" "" suite ${file})
  if(suite IN_LIST long_suites)
    scenario_test(scenario.simulated.${name} suite COMMAND run --simulate ${path})
  else()
    scenario_test(scenario.simulated.${name} quick COMMAND run --simulate ${path})
    if(name IN_LIST sample)
      list(APPEND sample_paths ${path})
    else()
      list(APPEND short_paths ${path})
    endif()
  endif()
endforeach()
set(jobs 4)
if(SQUALL_SANITIZE)
  set(jobs 1)
endif()
scenario_test(scenario.processes.sample suite PROCESSES COMMAND run ${sample_paths} --jobs ${jobs})
scenario_test(scenario.processes.short all PROCESSES COMMAND run ${short_paths} --jobs ${jobs})
foreach(suite ${long_suites})
  file(GLOB_RECURSE paths ${CMAKE_SOURCE_DIR}/scenarios/${suite}/*.yaml)
  # Debian 12's etcd sometimes fails it, and rightly so. tests/servers runs it on the toy server.
  list(FILTER paths EXCLUDE REGEX "/locks_paused_leader\\.yaml$")
  scenario_test(scenario.processes.${suite} all PROCESSES COMMAND run ${paths} --jobs 4)
endforeach()

foreach(name deaf_candidate leader_wakes_and_steps_down)
  scenario_test(scenario.simulated.${name} quick
    COMMAND run --simulate ${CMAKE_CURRENT_SOURCE_DIR}/simulated/${name}.yaml)
endforeach()

scenario_test(soak.simulated quick COMMAND soak --simulate --seed 1 --seeds 20)
foreach(grammar gentle default brutal programs blackbox)
  scenario_test(soak.${grammar} suite
    COMMAND soak ${CMAKE_SOURCE_DIR}/scenarios/soak/${grammar}.yaml --simulate --seeds 21..50)
endforeach()
scenario_test(soak.processes suite PROCESSES COMMAND soak --seed 1 --seeds 3 --jobs 3)
add_test(NAME soak.campaigns COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/campaigns.sh $<TARGET_FILE:squall>)
set_tests_properties(soak.campaigns PROPERTIES LABELS suite TIMEOUT 300)
add_test(NAME soak.commands COMMAND python3 -B -m unittest soak_test
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(soak.commands PROPERTIES LABELS suite TIMEOUT 600
  ENVIRONMENT "SQUALL=$<TARGET_FILE:squall>;PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/kinds")
foreach(class Reports LeftOut Signatures RealTime Workflow)
  squall_script_test(ci ci_test ${class} suite)
endforeach()
squall_script_test(guesses guesses_test Hints quick)
squall_script_test(guesses guesses_test Servers suite)
squall_script_test(rules rules_test Ids quick)
foreach(class Crashes Known SlowSeeds Repetition Flags)
  squall_script_test(rules rules_test ${class} suite)
endforeach()
squall_script_test(ci ci_test WorkflowWithEtcd all RUN_SERIAL ON)
if(NOT SQUALL_SANITIZE)
  add_test(NAME soak.classics CONFIGURATIONS all COMMAND
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py find classics --build ${CMAKE_BINARY_DIR})
  add_test(NAME soak.shrinks_figure_8 CONFIGURATIONS all COMMAND
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py shrink old_term_committed_by_counting
    --without conformance --build ${CMAKE_BINARY_DIR})
  add_test(NAME soak.same_in_memory CONFIGURATIONS all COMMAND
    ${CMAKE_SOURCE_DIR}/tests/mutants/measure_soak.py same --seeds 6 --build ${CMAKE_BINARY_DIR})
  add_test(NAME soak.long CONFIGURATIONS all COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/watch_soak.py
    $<TARGET_FILE:squall> ${CMAKE_CURRENT_BINARY_DIR}/long --simulate --jobs 1 --for 1m --seed 1001)
  # Some states need a long history, such as many changes of members before a wipe.
  scenario_test(soak.long_seeds all COMMAND soak --simulate --length 60s --seeds 30 --no-shrink)
  scenario_test(soak.c_interface all COMMAND soak --simulate --kind squall-raft --seeds 1000)
  set_tests_properties(soak.classics soak.shrinks_figure_8 soak.same_in_memory soak.long
    PROPERTIES LABELS all TIMEOUT 1800)
  # It builds every mutant, one at a time. If it started last, the other core would wait for it.
  set_tests_properties(soak.same_in_memory PROPERTIES COST 2000)
endif()
