# SPDX-License-Identifier: Apache-2.0
# The gallery of wrong Rafts: see docs/gallery/README.md.
set(gallery ${CMAKE_CURRENT_SOURCE_DIR}/gallery --build ${CMAKE_BINARY_DIR})

squall_command_test(gallery.check ${gallery} check)
# These two share their builds of the mutants.
squall_command_test(gallery.table PART gallery ${gallery} table --until-caught)
squall_command_test(gallery.prove PART gallery AFTER gallery.table ${gallery} prove)
squall_command_test(gallery.testbed PART gallery ${gallery} testbed)

# Harm that only one rule or one shape of the grammar shows.
set(rare second_chunk_dropped leftover_log_not_removed log_without_header_refused
  check_quorum_wants_everybody later_leaders_wait_for_heartbeats read_ids_repeat_after_a_restart)
list(TRANSFORM rare REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/unseen/tuning/\\0.patch")
squall_command_test(gallery.rare_harm TIER all
  ${CMAKE_CURRENT_SOURCE_DIR}/measure_soak.py
  find ${rare} --build ${CMAKE_BINARY_DIR} --seeds 5000 --jobs 2)
