name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      tier:
        description: The tier of tests
        type: choice
        options: [full, nightly]

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    env:
      TIER: ${{ inputs.tier || (github.event_name == 'schedule' && 'nightly') || 'full' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          names=$(.ci/run list "$TIER" | jq --raw-input --null-input --compact-output '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.part }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # .ci/install installs Debian's packages, and tests create namespaces and mount file systems.
    container:
      image: debian:12
      options: --init --privileged --shm-size=1g --volume /tmp
    env:
      LANG: C.UTF-8
      PART: ${{ matrix.part }}
    steps:
      - name: Install what the bare image lacks
        run: |
          apt-get -qq update
          apt-get -qq install -y --no-install-recommends build-essential bzip2 ca-certificates git procps systemd unzip
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests of upgrades build earlier commits
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run "$PART"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ matrix.part }}
          include-hidden-files: true
          path: |
            .ci/results/*.log
            **/target/*-reports

  # One check for the protection of a branch, whatever the parts are.
  test:
    if: always()
    needs: part
    runs-on: ubuntu-24.04
    steps:
      - run: test "${{ needs.part.result }}" = success
