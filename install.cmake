# SPDX-License-Identifier: Apache-2.0
# `cmake --install build` installs the programs, their man page and completions, the
# scenarios and the docs. `cpack --config build/CPackConfig.cmake` makes a Debian package of them.
include(GNUInstallDirs)
set(generated ${PROJECT_BINARY_DIR}/packaging)
file(MAKE_DIRECTORY ${generated})

# squall starts the other programs from its own folder.
install(TARGETS squall squall-node squall-proxy squall-client squall-step
  RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/scenarios DESTINATION ${CMAKE_INSTALL_DATADIR}/squall)
install(FILES ${PROJECT_SOURCE_DIR}/orchestrator/report/logs/lnav.json
  ${PROJECT_SOURCE_DIR}/docs/scenario.schema.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/squall)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/campaigns DESTINATION ${CMAKE_INSTALL_DATADIR}/squall
  USE_SOURCE_PERMISSIONS)
install(DIRECTORY ${PROJECT_BINARY_DIR}/lib/squall DESTINATION lib)
# conda-forge's compiler adds its own folder to each program's search path for libraries. On another
# machine, anybody may own that folder.
install(CODE "set(bin ${CMAKE_INSTALL_BINDIR})\nset(search_path [[${CMAKE_INSTALL_RPATH}]])")
install(CODE [[
  cmake_path(ABSOLUTE_PATH bin BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}")
  file(GLOB kinds "$ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/lib/squall/kinds/*.so")
  foreach(program squall squall-node squall-proxy squall-client squall-step)
    file(RPATH_SET FILE "$ENV{DESTDIR}${bin}/${program}" NEW_RPATH "${search_path}")
  endforeach()
  foreach(kind IN LISTS kinds)
    file(RPATH_REMOVE FILE "${kind}")
  endforeach()]])
install(FILES ${PROJECT_SOURCE_DIR}/node/kind/squall_kind.h
  ${PROJECT_SOURCE_DIR}/node/kind/squall_step.h TYPE INCLUDE)
include(CMakePackageConfigHelpers)
set(package ${CMAKE_INSTALL_DATADIR}/cmake/squall)
set(package_sources ${PROJECT_SOURCE_DIR}/orchestrator/cmake)
configure_package_config_file(${package_sources}/squallConfig.cmake.in
  ${generated}/squallConfig.cmake INSTALL_DESTINATION ${package}
  PATH_VARS CMAKE_INSTALL_BINDIR CMAKE_INSTALL_INCLUDEDIR)
write_basic_package_version_file(${generated}/squallConfigVersion.cmake
  COMPATIBILITY AnyNewerVersion ARCH_INDEPENDENT)
install(FILES ${generated}/squallConfig.cmake ${generated}/squallConfigVersion.cmake
  ${package_sources}/add_tests.cmake ${package_sources}/discover.cmake
  ${package_sources}/run_or_skip.cmake DESTINATION ${package})
install(FILES ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/CONTRIBUTING.md
  ${PROJECT_SOURCE_DIR}/CHANGELOG.md
  DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
# The manual links to these notes, which live beside their code.
foreach(folder raft orchestrator/linearizability scenarios/lab tests/benchmark
    tests/benchmark/linearizability tests/compatibility tests/unit/orchestrator/falsifier)
  install(FILES ${PROJECT_SOURCE_DIR}/${folder}/README.md
    DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder})
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/tests/golden/bugs.md
  DESTINATION ${CMAKE_INSTALL_DOCDIR}/tests/golden)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright)

install(CODE "
  foreach(page man completion-bash completion-zsh)
    execute_process(COMMAND $<TARGET_FILE:squall> --\${page}
      OUTPUT_FILE ${generated}/\${page} COMMAND_ERROR_IS_FATAL ANY)
  endforeach()")
install(FILES ${generated}/man DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 RENAME squall.1)
install(FILES ${generated}/completion-bash
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME squall)
install(FILES ${generated}/completion-zsh
  DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions RENAME _squall)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VENDOR "the squall developers")
set(CPACK_PACKAGE_CONTACT "the squall developers <squall@localhost>")
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS python3)  # for the drivers of servers
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
  "squall starts a Raft cluster, breaks it as a scenario says, and decides from the logs whether it
 stayed correct.")
include(CPack)
