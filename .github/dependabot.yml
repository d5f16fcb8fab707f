version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
        # The coordinator overrides parts of Ratis, so each update needs the checks in log/raft/package-info.java.
        exclude-patterns: ["org.apache.ratis:*"]
    ignore:
      # Several modules stay on one line of Spring Boot in order to test it.
      - dependency-name: org.springframework.*
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
  - package-ecosystem: docker
    directories: [/coordinator, /sample-bank/bank, /sample-bank/transfer]
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
