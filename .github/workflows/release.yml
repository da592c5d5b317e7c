name: Release check

# Runs each part of `npm run check:release` on a machine of its own.
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: release-check
  cancel-in-progress: false

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      # The list names each part at the start of a line, and indents what it runs.
      - id: list
        shell: bash
        run: |
          parts=$(npm run --silent check:release -- --list | grep -v '^ ' | jq --compact-output --raw-input --null-input '[inputs]')
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    needs: list
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As in ci.yml.
    container:
      image: node:24-bookworm
      options: --init --shm-size 1g
      volumes:
        - /usr/local/lib/android:/unused/android
    steps:
      # This part installs every released version. The runner promises only 14 GB, so its Android SDK makes room.
      - if: matrix.part == 'compat'
        run: rm -rf /unused/android/*
      # Some parts build older versions from the history.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # The container's user does not own the clone.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Geth is built from its source.
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          cache: false
      - run: bash .ci/run release "$PART"
        env:
          PART: ${{ matrix.part }}
