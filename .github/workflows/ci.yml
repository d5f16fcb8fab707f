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
    uses: ./.github/workflows/run.yml
    with:
      script: run
      part: ${{ matrix.part }}
      minutes: 90
