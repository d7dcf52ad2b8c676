# Everything that can be tested without a cloud: `make test` with its lab, and a plain `pytest`.
# On main it runs beside up.yaml, which does not wait for it.
name: ci

on:
  pull_request:
  push:
    branches: [main]

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.12"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: warren/observe/load/go/go.mod # the lab alone does with an older Go
          cache: false
      # The lab makes network namespaces and control groups, which only root may.
      - run: sudo env "PATH=$PATH" CI=true bash .ci/run

  pytest:
    name: pytest on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.12"
      - name: Test without root, in a new environment
        run: |
          python -m venv .venv
          source .venv/bin/activate
          pip install -r requirements.txt && pytest
