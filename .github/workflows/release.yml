name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yml

  groups:
    uses: ./.github/workflows/groups.yml

  build:
    needs: [check, groups]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: buildpack-deps:bookworm
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - name: Check the tag and the settings
        run: |
          source packaging/common.bash
          [ "$GITHUB_REF_NAME" = "v$(property revision)" ] || fail "the tag must be v and the revision of pom.xml"
          if has_placeholders; then fail "set release.url and release.email in pom.xml"; fi
          [ "$(image_repository)" = "ghcr.io/${GITHUB_REPOSITORY,,}" ] || fail "set release.url in pom.xml to the URL of this repository"
      - name: Check the time zone rules of the bundled Java
        run: |
          apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy tzdata
          packaging/check-zone-rules
      - name: Install setuptools
        run: micromamba create -q -y -p /opt/python --override-channels -c conda-forge python=3.10 'setuptools>=70.1'
      - name: Install Node
        run: micromamba create -q -y -p /opt/lockstep-tests/node-26 --override-channels -c conda-forge nodejs=26
      - name: Install Go
        run: micromamba create -q -y -p /opt/lockstep-tests/go-1.26 --override-channels -c conda-forge go-nocgo=1.26
      - name: Build, and sign if there is a key
        env:
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
        run: |
          env -u GPG_PRIVATE_KEY PYTHON=/opt/python/bin/python3 make release
          if [ -n "$GPG_PRIVATE_KEY" ]; then
            gpg --batch --import <<< "$GPG_PRIVATE_KEY"
            packaging/sign dist "$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" && !seen++ { print $10 }')"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: |
            dist
            !dist/maven

  # No registry has got a file yet, so a failure here costs only the tag.
  trial:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, steps: systemd}
          - {runner: ubuntu-24.04, steps: image compose chart}
          - {runner: ubuntu-24.04-arm, steps: image compose}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist
      - name: Install the files, and take a lock
        run: packaging/try-release dist ${{ matrix.steps }}

  draft:
    needs: trial
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist
      - name: Create a draft of the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          tar -xzf "dist/lockstep-cli-${GITHUB_REF_NAME#v}.tar.gz" --strip-components 1
          awk '/^## / { section++; next } section == 1' CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Lockstep ${GITHUB_REF_NAME#v}" --notes-file notes.md dist/*
