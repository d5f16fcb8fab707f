name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [coordinator, starter, verification, chaos, lra, newcomer]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/run installs Debian's packages, and its fault tests create network namespaces and loop devices.
    container:
      image: debian:12
      options: --init --privileged
    env:
      DEBIAN_FRONTEND: noninteractive
      LANG: C.UTF-8
      MAVEN_VERSION: 3.10.3
    steps:
      # The runner mounts its Docker socket into the job's container. With it, the tests would start their databases with
      # Testcontainers, which only the tests in .ci/containers are known to work with.
      - run: umount /var/run/docker.sock && rm /var/run/docker.sock
      - run: apt-get update -q && apt-get install -y -q ca-certificates curl git procps
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory '*'
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        shell: bash
        run: |
          curl -fsS "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$MAVEN_VERSION/apache-maven-$MAVEN_VERSION-bin.tar.gz" | tar -xz -C /opt
          echo "/opt/apache-maven-$MAVEN_VERSION/bin" >>"$GITHUB_PATH"
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run ${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ matrix.part }}
          path: |
            **/target/*-reports
            **/target/*-logs
