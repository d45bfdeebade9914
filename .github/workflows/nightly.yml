name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  groups:
    uses: ./.github/workflows/groups.yml

  search:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: simulator
            command: bin/lockstep-sim --night 2h
          - name: fuzzers
            command: bin/lockstep-fuzz 3600
          - name: faults
            command: bin/lockstep-faults --minutes 60 --seconds 30 --seed "$GITHUB_RUN_NUMBER"
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - run: ${{ matrix.command }}
      # The simulator prints the command that repeats a failure. The fuzzers write files.
      - if: failure() && matrix.name == 'fuzzers'
        uses: actions/upload-artifact@v7
        with:
          name: fuzz-findings
          path: |
            system-tests/target/fuzz
            !system-tests/target/fuzz/*.jar
      - if: failure() && matrix.name == 'faults'
        uses: actions/upload-artifact@v7
        with:
          name: fault-histories
          path: system-tests/target/faults
