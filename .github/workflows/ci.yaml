# Runs the jobs of .ci/run in parallel. This file passes actionlint, but has not run on GitHub yet.
name: CI
on:
  push: { branches: [main] }
  pull_request:
  # Runs the searches every week, with a fresh seed.
  schedule: [{ cron: '17 3 * * 0' }]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
defaults:
  run: { shell: bash }

jobs:
  linux:
    name: ${{ matrix.job }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: node:20.20.2-bookworm
      # Fault injection needs namespaces and /dev/fuse, and killed servers must be reaped.
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(contains('schedule workflow_dispatch', github.event_name) && '["search"]' || '["unit", "check", "scenarios", "real", "product", "nodes"]') }}
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-version: 2.9.0-0
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory '*'
      - run: npm install --global npm@11.19.1
      - run: bash .ci/run ${{ matrix.job }}

  smoke:
    name: smoke on ${{ matrix.os }} (untested)
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    # linlab has run on these systems only by emulation. Remove this line once both jobs have passed.
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-node@v4
        with: { node-version: 20.20.2 }
      - run: npm install --global npm@11.19.1
      - run: bash .ci/run smoke
