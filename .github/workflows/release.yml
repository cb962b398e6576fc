# SPDX-License-Identifier: Apache-2.0
# Releases the version in CMakeLists.txt, if it has no tag yet and passes all tests.
name: release
on:
  workflow_run:
    workflows: [ci]
    types: [completed]
    branches: [main]
permissions:
  contents: read
concurrency: release
env:
  COMMIT: ${{ github.event.workflow_run.head_sha }}
jobs:
  version:
    # The branch of a pull request may be named main too.
    if: github.event.workflow_run.conclusion == 'success' && github.event.workflow_run.event == 'push'
    runs-on: ubuntu-24.04
    outputs:
      untagged: ${{ steps.find.outputs.untagged }}
    steps:
      - uses: actions/checkout@v4
        with:
          ref: ${{ env.COMMIT }}

      - name: Find a version without a tag
        id: find
        run: |
          version=$(grep -oP '^project\(squall VERSION \K[0-9.]+' CMakeLists.txt)
          tag=$(git ls-remote --tags origin "refs/tags/v$version")
          if [ -z "$tag" ]; then echo "untagged=$version" >>"$GITHUB_OUTPUT"; fi

  parts:
    needs: version
    if: needs.version.outputs.untagged != ''
    uses: ./.github/workflows/parts.yml
    with:
      commit: ${{ github.event.workflow_run.head_sha }}

  package:
    needs: version
    if: needs.version.outputs.untagged != ''
    strategy:
      matrix:
        # A package depends on the shared libraries of the system that built it.
        image: ["debian:12", "debian:13", "ubuntu:24.04"]
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.image }}
    timeout-minutes: 45
    env:
      IMAGE: ${{ matrix.image }}
      VERSION: ${{ needs.version.outputs.untagged }}
    steps:
      # Without git the checkout has no commit, which `squall --version` prints.
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git

      - uses: actions/checkout@v4
        with:
          ref: ${{ env.COMMIT }}

      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - name: Install GCC, CMake and Node.js
        run: .ci/toolchain /opt/toolchain && echo /opt/toolchain/bin >>"$GITHUB_PATH"

      - name: Build
        run: |
          git config --global --add safe.directory "$PWD"
          ./squall --version | grep -wF "$VERSION"

      - name: Make the package
        run: |
          cpack --config build/CPackConfig.cmake -B package
          system=$(echo "$IMAGE" | tr -d :)
          mv package/*.deb "squall_${VERSION}_${system}_$(dpkg --print-architecture).deb"

      - name: Install it, and run a scenario
        run: apt-get install -y ./*.deb && cd /tmp && squall run --simulate first_light

      - uses: actions/upload-artifact@v4
        with:
          name: package-${{ strategy.job-index }}
          path: "*.deb"

  publish:
    needs: [version, parts, package]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true

      - name: Tag the commit, and create its release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          VERSION: ${{ needs.version.outputs.untagged }}
        run: gh release create "v$VERSION" --target "$COMMIT" --generate-notes ./*.deb
