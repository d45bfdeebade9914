name: Publish

# The last part of a release: when a maintainer publishes the draft, this pushes the image and the chart.
on:
  release:
    types: [published]

permissions:
  contents: read
  packages: write

defaults:
  run:
    shell: bash

env:
  GH_TOKEN: ${{ github.token }}

jobs:
  # The build trains the class cache under load, so each architecture gets a machine of its own kind.
  image:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the image, take a lock in it, and push it
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
        run: |
          source packaging/common.bash
          version=$(property revision)
          image=$(image_repository):$version-$ARCHITECTURE
          gh release download "v$version" --pattern "lockstep-$version.tar.gz" --pattern SHA256SUMS
          sha256sum --check --ignore-missing SHA256SUMS
          tar -xzf "lockstep-$version.tar.gz"
          docker build --tag "$image" --file "lockstep-$version/examples/docker/Dockerfile" \
            --label "org.opencontainers.image.source=$(property release.url)" \
            --label "org.opencontainers.image.version=$version" "lockstep-$version"
          docker run --detach --name node --read-only "$image" \
            node --id n1 --data data --client 127.0.0.1:8400 --peer 127.0.0.1:8500 --cluster n1=127.0.0.1:8500
          docker exec node test -f /opt/lockstep/lockstep.aot
          docker exec node lockstep kv put color blue --timeout 2m
          docker exec node lockstep lock first -- true
          docker exec node lockstep-run lock first -- true
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker push "$image"

  chart:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Join the images under one tag, and push the chart
        run: |
          source packaging/common.bash
          version=$(property revision)
          image=$(image_repository):$version
          packaging/helm/pack --for-registry .
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm push "lockstep-chart-$version.tgz" "$(chart_repository)"
