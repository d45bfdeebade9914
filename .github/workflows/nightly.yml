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

  # Builds the files as the workflow for a release does, so the bill has the same Java and Go.
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: buildpack-deps:bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - name: Install setuptools, Node and Go
        run: |
          micromamba create -q -y -p /opt/python --override-channels -c conda-forge python=3.10 'setuptools>=70.1'
          micromamba create -q -y -p /opt/lockstep-tests/node-26 --override-channels -c conda-forge nodejs=26
          micromamba create -q -y -p /opt/lockstep-tests/go-1.26 --override-channels -c conda-forge go-nocgo=1.26
      - name: Build the bill of materials
        run: |
          PYTHON=/opt/python/bin/python3 make release
          cp dist/lockstep-*.cdx.json bill.cdx.json
      - name: Scan it with Grype
        uses: anchore/scan-action@v7.4.0
        with:
          sbom: bill.cdx.json
          output-format: table
          severity-cutoff: medium
          fail-build: true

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
      - uses: ./.github/actions/maven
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
