# Every night: all tests on real brokers, `warren drill` there and back under load among them, whose report is
# kept, and those of the real Pulumi engine. It runs on the lab, so that a fault costs nobody a message.
# Both run with RabbitMQ's own archive of each release that is a default image.
# Beside them, the clouds' resources go through their real providers, without an account, and the default
# image runs on kind. The guards also run with the newest SDK of Pulumi, before users meet it.
name: nightly

on:
  schedule:
    - cron: "41 1 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: nightly
  cancel-in-progress: false

jobs:
  lab:
    name: tests on the lab, RabbitMQ ${{ matrix.rabbitmq }}
    strategy:
      fail-fast: false
      matrix:
        rabbitmq: [4.3.9, 4.4.2]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: read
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
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25
      - name: Install the frameworks' PHP, and the keys of the images' packages
        run: |
          sudo apt-get update
          sudo apt-get install --yes debian-archive-keyring php-cli php-amqp php-symfony-amqp-messenger \
            php-symfony-event-dispatcher
      - name: Download RabbitMQ
        run: |
          gh release download "v$RELEASE" --repo rabbitmq/rabbitmq-server \
            --pattern "rabbitmq-server-generic-unix-$RELEASE.tar.xz" --output "$RUNNER_TEMP/rabbitmq.tar.xz"
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE: ${{ matrix.rabbitmq }}
      - name: Test
        run: >-
          sudo env "PATH=$PATH" PULUMI_SKIP_UPDATE_CHECK=true "WARREN_DRILL_REPORT=$WARREN_DRILL_REPORT"
          "WARREN_RABBITMQ=$RUNNER_TEMP/rabbitmq.tar.xz" 'WARREN_REQUIRE=root|pulumi|frameworks'
          make --keep-going test-brokers test-lab-shared test-lab-own
        env:
          WARREN_DRILL_REPORT: ${{ github.workspace }}/drill.html
      - name: End the lab
        if: always()
        run: sudo env "PATH=$PATH" .venv/bin/python -m lab down
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: drill-${{ matrix.rabbitmq }}
          path: drill.html
          if-no-files-found: error

  engine:
    name: tests with Pulumi's CLI, RabbitMQ ${{ matrix.rabbitmq }}
    strategy:
      fail-fast: false
      matrix:
        rabbitmq: [4.3.9, 4.4.2]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    permissions:
      contents: read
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
        uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0
        with:
          pulumi-version: 3.280.0
      - name: Install two of the clients
        run: sudo apt-get update && sudo apt-get install --yes php-cli php-amqplib amqp-tools
      - run: make venv
      - name: Download RabbitMQ
        run: |
          gh release download "v$RELEASE" --repo rabbitmq/rabbitmq-server \
            --pattern "rabbitmq-server-generic-unix-$RELEASE.tar.xz" --output "$RUNNER_TEMP/rabbitmq.tar.xz"
        env:
          GH_TOKEN: ${{ github.token }}
          RELEASE: ${{ matrix.rabbitmq }}
      - run: >-
          sudo env "PATH=$PATH" "WARREN_RABBITMQ=$RUNNER_TEMP/rabbitmq.tar.xz" 'WARREN_REQUIRE=root|pulumi'
          .venv/bin/python -m pytest tests/pulumi -m engine

  newest-sdk:
    name: the guards with Pulumi's newest SDK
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
          python-version: "3.15"
      - run: make test-newest-sdk

  kind:
    name: the default image on kind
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
      - name: Start two clusters with load balancers
        run: |
          go install sigs.k8s.io/kind@v0.33.0
          go install sigs.k8s.io/cloud-provider-kind@v0.7.0
          for region in east west; do
            kind create cluster --name "$region" --wait 5m
            kubectl label nodes --all node.kubernetes.io/exclude-from-external-load-balancers-
            kubectl config rename-context "kind-$region" "$region"
          done
          cloud-provider-kind > "$RUNNER_TEMP/load-balancers.log" 2>&1 &
      - run: make venv
      - run: WARREN_KIND="$HOME/.kube/config" WARREN_REQUIRE=. .venv/bin/python -m pytest tests/kind

  clouds:
    name: the clouds' providers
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
          python-version: "3.15"
      - name: Test
        # Ubuntu lets only root create a network namespace.
        run: sudo env "PATH=$PATH" make test-clouds
