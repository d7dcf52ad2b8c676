# Every week: what takes longer than a night's tests and seldom fails. `make soak` says what that is.
name: soak

on:
  schedule:
    - cron: "41 4 * * 0"
  workflow_dispatch:

permissions: {}

concurrency:
  group: soak
  cancel-in-progress: false

jobs:
  soak:
    name: soak
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # an earlier release's own code is run
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: | # the last is the default; checkov needs the first
            3.14
            3.15
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: warren/observe/load/go/go.mod
          cache: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25
      - name: Install the keys of the images' packages
        run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring
      - name: Soak
        run: sudo env "PATH=$PATH" WARREN_REQUIRE=root make soak
      - name: End the lab
        if: always()
        run: sudo env "PATH=$PATH" .venv/bin/python -m lab down
