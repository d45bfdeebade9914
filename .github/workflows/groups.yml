name: Groups

# Runs every group of tests. The nightly workflow and the one for a release call it.
on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  group:
    name: ${{ matrix.group }}${{ matrix.python == 'newest' && ' (newest Python)' || '' }}
    strategy:
      fail-fast: false
      matrix:
        group: [verify, upgrade, server, clients, simulation, faults, client-faults, limits, production, etcd, zookeeper, model, platforms, go-node, ha, packaging, kubernetes]
        python: [oldest]
        include:
          - group: clients
            python: newest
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
      - run: .ci/run -Dtests.python=${{ matrix.python }} ${{ matrix.group }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.group }}-${{ matrix.python }}
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports
            system-tests/target/production
