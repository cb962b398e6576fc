# SPDX-License-Identifier: Apache-2.0
# Runs .ci/run on each push and pull request, and all tiers once a week.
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
    timeout-minutes: ${{ github.event_name == 'schedule' && 300 || 90 }}
    env:
      CCACHE_DIR: /ccache
      CCACHE_MAXSIZE: 2G
    steps:
      - name: Install what .ci/run presumes
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git g++ cmake zstd

      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the linters and the compatibility tests read earlier commits

      - uses: actions/cache@v4
        with:
          path: /ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-

      - name: Test and lint
        run: |
          git config --global --add safe.directory "$PWD"
          .ci/run

      - name: Run all tiers
        if: github.event_name == 'schedule'
        run: ./squall test --all
