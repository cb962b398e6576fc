# SPDX-License-Identifier: Apache-2.0
# Builds the Debian package for a tag such as v0.2.0, and attaches it to that tag's release.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  package:
    strategy:
      matrix:
        # A package depends on the shared libraries of the system that built it.
        include:
          - {image: "debian:12", system: debian12}
          - {image: "debian:13", system: debian13}
          - {image: "ubuntu:24.04", system: ubuntu24.04}
    runs-on: ubuntu-24.04
    container: ${{ matrix.image }}
    timeout-minutes: 45
    env:
      SYSTEM: ${{ matrix.system }}
    steps:
      # Without git the checkout has no commit, which `squall --version` prints.
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git

      - uses: actions/checkout@v4

      - name: Build, and compare the version with the tag
        run: |
          git config --global --add safe.directory "$PWD"
          ./squall --version | grep -wF "${GITHUB_REF_NAME#v}"

      - name: Make the package
        run: |
          cpack --config build/CPackConfig.cmake -B package
          mv package/*.deb "squall_${GITHUB_REF_NAME#v}_${SYSTEM}_$(dpkg --print-architecture).deb"

      - name: Install it, and run a scenario
        run: apt-get install -y ./*.deb && cd /tmp && squall run --simulate first_light

      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.system }}
          path: "*.deb"

  publish:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true

      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes ./*.deb
