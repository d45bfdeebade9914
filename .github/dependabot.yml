version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      - dependency-name: 'io.lockstep:*'
      # Later versions of these two need Maven 3.9.
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
      - dependency-name: org.codehaus.mojo:flatten-maven-plugin
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/tools]
    schedule:
      interval: monthly
