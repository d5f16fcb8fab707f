# Runs one part of a script in .ci, for the other workflows.
name: Run

on:
  workflow_call:
    inputs:
      script: {type: string, required: true}
      part: {type: string, required: true}
      minutes: {type: number, required: true}

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.minutes }}
    # The scripts install Debian's packages, and their fault tests create network namespaces and loop devices.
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
      - run: apt-get update -q && apt-get install -y -q bzip2 ca-certificates curl git procps python3
      - uses: actions/checkout@v5
        with:
          # ReleasedVersionsIT builds the latest release.
          fetch-depth: 0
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
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/${{ inputs.script }} ${{ inputs.part }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-${{ inputs.part }}
          path: |
            **/target/*-reports
            **/target/*-logs
            target/release
