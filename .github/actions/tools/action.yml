name: Install the build tools
description: Installs Maven, JDK 25 and micromamba in a container of Debian 12.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get update -q
        apt-get install -q -y --no-install-recommends maven
        # The checkout belongs to the runner's user, and the steps run as root.
        git config --system --add safe.directory "$GITHUB_WORKSPACE"
        # The cache of setup-java is under $HOME. Maven uses root's home, which is another folder in a container job.
        mkdir -p "$HOME/.m2"
        ln -s "$HOME/.m2" /root/.m2
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
        cache: maven
    - uses: ./.github/actions/maven
    # Some tests start the launcher without JAVA_HOME.
    - shell: bash
      run: ln -s "$JAVA_HOME" /usr/lib/jvm/temurin-25
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        generate-run-shell: false
