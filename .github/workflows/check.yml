name: Check

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    # Together, these would not end within the time limit on a slow machine.
    strategy:
      fail-fast: false
      matrix:
        groups: ['', server, clients simulation]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run needs root on Debian 12. Its tests create network namespaces and mount disk images.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --shm-size 1g --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: .ci/run ${{ matrix.groups }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ strategy.job-index }}
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports

  macos:
    runs-on: macos-15
    timeout-minutes: 30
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
      - run: packaging/try-readme

  # Builds with Java 25, and runs the nodes on the newest JDK.
  newest-java:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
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
      - run: mvn -B -DskipTests package
      - id: newest
        run: echo "version=$(curl -fsS https://api.adoptium.net/v3/info/available_releases | jq -e .most_recent_feature_release)" >> "$GITHUB_OUTPUT"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ steps.newest.outputs.version }}
      - run: packaging/try-readme > readme.log
      - name: Fail for a warning of the JVM or of a library
        run: |
          if grep -E 'VM warning|^WARNING' readme.log; then exit 1; fi
