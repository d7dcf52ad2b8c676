# Every night: is what is there still what is written? A run that fails says where it is not.
name: drift

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  drift:
    permissions:
      contents: read
      id-token: write # to sign in to the clouds by OIDC
    strategy:
      fail-fast: false
      matrix:
        stack: [prod]
    concurrency:
      group: drift-${{ matrix.stack }}
      cancel-in-progress: false
    uses: ./.github/workflows/pulumi.yaml
    secrets:
      KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_TEXT }}
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    with:
      stack: ${{ matrix.stack }}
      environment: ${{ matrix.stack }}-read
      command: drift
