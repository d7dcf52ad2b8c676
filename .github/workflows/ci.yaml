# Everything that can be tested without a cloud: `make test-all`, a plain `pytest`, and the README's program.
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
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        target: [test, test-programs, test-tools, test-brokers-quick, test-walk, test-journey] # together, test-all
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # an earlier release's own code is run
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: warren/observe/load/go/go.mod
          cache: false
      - name: Install the Pulumi CLI
        if: matrix.target == 'test-journey'
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - name: Install the keys of the images' packages
        run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring
      # Brokers need root file systems, network namespaces and control groups, which only root may make.
      - run: sudo env "PATH=$PATH" CI=true 'WARREN_REQUIRE=root|\bgo\b|real Pulumi' make "$TARGET"
        env:
          TARGET: ${{ matrix.target }}

  pytest:
    name: pytest on ${{ matrix.system }}, Python ${{ matrix.python }}, ${{ matrix.sdk }} SDK
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: ubuntu-24.04, python: "3.15", sdk: lowest-direct }
          - { system: ubuntu-24.04, python: "3.x", sdk: highest }
          - { system: macos-15, python: "3.15", sdk: pinned }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: ${{ matrix.python }}
      - run: python -m venv .venv && .venv/bin/pip install -r requirements.txt
      - name: Take another of the allowed versions of Pulumi's SDK
        if: matrix.sdk != 'pinned'
        env:
          RESOLUTION: ${{ matrix.sdk }}
        run: |
          .venv/bin/pip install "$(grep --only-matching 'uv==[0-9.]*' pyproject.toml)"
          .venv/bin/uv pip install --no-config --upgrade-package pulumi --resolution "$RESOLUTION" \
            "$(grep --only-matching 'pulumi>=[^"]*' pyproject.toml)"
      - name: Test without root
        run: source .venv/bin/activate && pytest

  readme:
    name: the README with Pulumi's CLI
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: warren/observe/load/go/go.mod
          cache: false
      - name: Install the Pulumi CLI
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - run: make venv
      - run: sudo env "PATH=$PATH" WARREN_REQUIRE=. .venv/bin/python -m pytest tests/pulumi/test_journey.py tests/pulumi/test_readme.py
