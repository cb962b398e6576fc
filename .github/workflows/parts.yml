# SPDX-License-Identifier: Apache-2.0
# Runs each part of the tier `all` on one commit, side by side.
name: parts
on:
  workflow_call:
    inputs:
      commit:
        type: string
        required: true
permissions:
  contents: read
jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        part: [default, "1", "2", "3", "4", "5", gallery, asan, asan_on_processes, asan_units, tsan, fuzz]
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd

      - uses: actions/checkout@v4
        with:
          ref: ${{ inputs.commit }}
          fetch-depth: 0

      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - name: Install GCC, CMake and Node.js
        run: .ci/toolchain /opt/toolchain && echo /opt/toolchain/bin >>"$GITHUB_PATH"

      - name: Test
        run: |
          git config --global --add safe.directory "$PWD"
          ./squall test --part ${{ matrix.part }}
