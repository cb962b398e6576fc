# SPDX-License-Identifier: Apache-2.0
# Runs .ci/run on each push and pull request, and once a week all parts of the tests and the other machines.
name: ci
on:
  push:
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
permissions:
  contents: read
concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # Servers need namespaces and mounts, and disk faults need ptrace. An init reaps orphans.
      options: --privileged --init
    timeout-minutes: 90
    env:
      XDG_CACHE_HOME: /cache  # of ccache and of the lint
      CCACHE_MAXSIZE: 2G
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd

      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the linters, the slice and the compatibility tests read earlier commits

      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - name: Install GCC, CMake and Node.js
        run: .ci/toolchain /opt/toolchain && echo /opt/toolchain/bin >>"$GITHUB_PATH"

      - uses: actions/cache@v4
        with:
          path: |
            /cache/ccache
            /cache/squall/lint
          key: cache-${{ github.sha }}
          restore-keys: cache-

      - name: Test and lint
        run: |
          git config --global --add safe.directory "$PWD"
          .ci/run

  parts:
    if: github.event_name == 'schedule'
    uses: ./.github/workflows/parts.yml
    with:
      commit: ${{ github.sha }}

  # The README's two commands, as a user runs them. Warnings are no errors here.
  other-machines:
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, image: "debian:13", options: --init --privileged}
          - {runner: ubuntu-24.04, image: "debian:testing", options: --init --privileged}
          - {runner: ubuntu-24.04, image: "debian:12", options: --init}
          - {runner: ubuntu-24.04-arm, image: "debian:13", options: --init --privileged}
    runs-on: ${{ matrix.runner }}
    container:
      image: ${{ matrix.image }}
      options: ${{ matrix.options }}
    timeout-minutes: 90
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git

      - uses: actions/checkout@v4
        with:
          fetch-depth: 0

      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - name: Install GCC, CMake and Node.js
        run: .ci/toolchain /opt/toolchain && echo /opt/toolchain/bin >>"$GITHUB_PATH"

      - name: Build, run and test
        run: |
          git config --global --add safe.directory "$PWD"
          ./squall run scenarios/first_light.yaml
          ./squall test
