# SPDX-License-Identifier: Apache-2.0
# The gallery of wrong Rafts: see docs/gallery/README.md.
set(gallery ${CMAKE_CURRENT_SOURCE_DIR}/gallery --build ${CMAKE_BINARY_DIR})

add_test(NAME gallery.check COMMAND ${gallery} check)
set_tests_properties(gallery.check PROPERTIES LABELS quick TIMEOUT 300)

add_test(NAME gallery.figure_8 COMMAND ${gallery} table old_term_committed_by_counting)
set_tests_properties(gallery.figure_8 PROPERTIES LABELS suite TIMEOUT 600 RESOURCE_LOCK gallery)

foreach(command table prove testbed)
  add_test(NAME gallery.${command} CONFIGURATIONS all COMMAND ${gallery} ${command})
  set_tests_properties(gallery.${command} PROPERTIES LABELS all TIMEOUT 1800 RUN_SERIAL ON)
endforeach()

# Harm that only one rule or one shape of the grammar shows.
set(rare second_chunk_dropped leftover_log_not_removed log_without_header_refused
  check_quorum_wants_everybody later_leaders_wait_for_heartbeats read_ids_repeat_after_a_restart)
list(TRANSFORM rare REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/unseen/tuning/\\0.patch")
add_test(NAME gallery.rare_harm CONFIGURATIONS all
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/measure_soak.py
  find ${rare} --build ${CMAKE_BINARY_DIR} --seeds 5000 --jobs 2)
set_tests_properties(gallery.rare_harm PROPERTIES LABELS all TIMEOUT 1800 RUN_SERIAL ON)
